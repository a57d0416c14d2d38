// The balance of a quota: fills at a rate, up to a maximum, and may become negative: a request is
// charged after it was served, and the debt is paid by waiting. Pure: times are passed in, in
// milliseconds of one clock.

export interface TokenBucketOptions {
  /** Units per second; with 0 or less a debt is never paid, and each wait is the longest. */
  readonly rate: number
  /** Largest saved balance, in seconds of the rate. */
  readonly savedSecondsMax: number
  /** Largest debt, in seconds of the rate, which limits how long a client waits. */
  readonly owedSecondsMax: number
}

const msPerSecond = 1000

export class TokenBucket {
  #options: TokenBucketOptions
  #balance: number
  #atMs: number

  /** Starts with `savedSeconds` of the rate. */
  constructor(options: TokenBucketOptions, nowMs: number, savedSeconds: number) {
    this.#options = options
    this.#balance = Math.max(0, options.rate) * savedSeconds
    this.#atMs = nowMs
  }

  get rate(): number {
    return this.#options.rate
  }

  /** Changes the rate and limits; the balance is kept as far as they allow. */
  change(options: TokenBucketOptions, nowMs: number): void {
    this.#settle(nowMs)
    this.#options = options
    this.#settle(nowMs)
  }

  spend(amount: number, nowMs: number): void {
    this.#settle(nowMs)
    const { rate, owedSecondsMax } = this.#options
    const owedMax = Math.max(0, rate) * owedSecondsMax
    this.#balance = Math.max(this.#balance - amount, -Math.max(owedMax, Number.MIN_VALUE))
  }

  /** Time until the debt is paid; 0 without a debt. */
  waitMs(nowMs: number): number {
    this.#settle(nowMs)
    if (this.#balance >= 0) return 0
    const { rate, owedSecondsMax } = this.#options
    const waitMaxMs = owedSecondsMax * msPerSecond
    if (rate <= 0) return waitMaxMs
    return Math.min(waitMaxMs, Math.ceil((-this.#balance / rate) * msPerSecond))
  }

  #settle(nowMs: number): void {
    const { rate, savedSecondsMax } = this.#options
    const seconds = Math.max(0, nowMs - this.#atMs) / msPerSecond
    this.#atMs = Math.max(this.#atMs, nowMs)
    const earned = this.#balance + seconds * Math.max(0, rate)
    this.#balance = Math.min(earned, Math.max(0, rate) * savedSecondsMax)
  }
}
