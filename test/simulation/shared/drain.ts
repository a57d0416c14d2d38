// Runs all pending promise continuations. A simulation never waits for real I/O, so one turn of the
// event loop is enough and the order is deterministic.

export function drain(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
