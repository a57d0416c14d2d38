// Runs requests to S3: with deadlines, with retries after random pauses, and fewer at once while
// the server asks for that. Owns the client and its connections.

import { readFileSync } from 'node:fs'
import { Agent } from 'node:https'
import { createSecureContext, getCACertificates } from 'node:tls'
import { backoffMs } from '@samsa/base/backoff'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import { setTimeout, systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { BucketError } from '../bucket.ts'
import { messageOf } from '../messages.ts'
import { Client } from './client.ts'
import { type Purpose, S3Error } from './errors.ts'
import type { S3Settings } from './settings.ts'

export const defaultTimes = {
  /** For connecting, and without a byte in either direction. */
  silenceMs: 20_000,
  /** For a whole attempt, with its credentials and its body: 100 MB at 0.4 MB/s. */
  attemptMs: 240_000,
  /** No attempt begins later than this after the first. */
  retryMs: 30_000,
  /** The limit of the first pause; it doubles. */
  pauseMs: 250,
}
export type Times = typeof defaultTimes

const attemptsMax = 4
const slowMs = 10_000
const slowRequestsMax = 4

type Send<Result> = (client: Client, signal: AbortSignal) => Promise<Result>

export class Requests {
  readonly #settings: S3Settings
  readonly #times: Times
  readonly #agent = new Agent({ keepAlive: true })
  readonly #client: Client
  readonly #slowLane = new LimitedTasks(slowRequestsMax)
  #slowUntilMs = 0
  #authorities = ''
  /** Their file is read again after a failure, as it may have been renewed. */
  #areAuthoritiesStale = true

  constructor(settings: S3Settings, times: Times) {
    this.#settings = settings
    this.#times = times
    this.#client = new Client(settings, this.#agent, times.silenceMs)
  }

  /** Rejects with an S3Error. A BucketError of `send` is not retried. */
  async run<Result>(purpose: Purpose, send: Send<Result>): Promise<Result> {
    const lastStartMs = performance.now() + this.#times.retryMs
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#attempt(send)
      } catch (cause) {
        const error = new S3Error(cause, purpose, this.#settings.location)
        const nowMs = performance.now()
        if (error.status === null) this.#areAuthoritiesStale = true
        if (error.status === 503 || error.status === 429) this.#slowUntilMs = nowMs + slowMs
        if (!error.isTransient || attempt === attemptsMax || nowMs > lastStartMs) throw error
      }
      const pauseMs = Math.random() * backoffMs(attempt - 1, [this.#times.pauseMs, Infinity])
      await new Promise<void>((resolve) => setTimeout(resolve, pauseMs))
    }
  }

  async #attempt<Result>(send: Send<Result>): Promise<Result> {
    if (this.#areAuthoritiesStale) this.#readAuthorities()
    const { attemptMs } = this.#times
    const controller = new AbortController()
    const start = () => send(this.#client, controller.signal)
    try {
      const isSlow = performance.now() < this.#slowUntilMs
      // Aborting the signal is not enough: it does not end a wait for credentials.
      const result = await withTimeout(
        isSlow ? this.#slowLane.run(start) : start(),
        attemptMs,
        systemTimers,
      )
      if (result !== timedOut) return result
      throw Object.assign(new Error(`not done after ${attemptMs} ms`), { name: 'TimeoutError' })
    } finally {
      // Also after a response: if that came early, the socket still sends from memory that the
      // caller is about to free. The connection of a complete request stays open.
      controller.abort()
    }
  }

  #readAuthorities(): void {
    const { caFile } = this.#settings
    if (caFile === null) return
    try {
      const text = readFileSync(caFile, 'utf8')
      if (!text.includes('CERTIFICATE-----')) throw new Error(`${caFile} has no PEM certificate`)
      if (text !== this.#authorities) {
        // Beside the usual ones, because requests to STS use this agent, too.
        const ca = [...getCACertificates(), text]
        this.#agent.options.secureContext = createSecureContext({ ca })
      }
      this.#authorities = text
      this.#areAuthoritiesStale = false
    } catch (cause) {
      throw new BucketError(`samsa.bucket.ca.file cannot be used: ${messageOf(cause)}`, { cause })
    }
  }
}
