// The operator's clock and timers. Entry points pass in real ones; tests use a fake.

export interface Timers {
  /** Monotonic milliseconds. */
  readonly nowMs: () => number
  schedule(delayMs: number, action: () => void): { cancel(): void }
}
