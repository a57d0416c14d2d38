// A call that this broker serves. Decodes its requests and passes each through the method's guard,
// encodes its responses, and delays both as the caller's quotas say: for quotas, a call counts as a
// connection. No request reaches a method in any other way.

import { EventEmitter } from 'node:events'
import { messageBytesMax } from '@samsa/proto/grpc/options'
import type { Unread } from '../../../network/unread.ts'
import { pause } from '../../../runtime/pause.ts'
import { Quota } from '../../shared/rules/quota.ts'
import { kafkaErrorOf, StorageError, statusOf, tooLarge } from '../failure.ts'
import { plainRequestBytesMax } from '../limits.ts'
import type { Services } from '../services.ts'
import type { Caller } from './caller.ts'
import type { MethodRules } from './rules.ts'
import type { Wire } from './wire.ts'

export interface CallOptions {
  readonly services: Pick<Services, 'quotas' | 'clock' | 'timers'>
  readonly caller: Caller
  /** Called for internal errors. */
  readonly onFault: (error: unknown) => void
}

export function requestBytesMax({ produces }: { readonly produces?: boolean }): number {
  return produces === true ? messageBytesMax : plainRequestBytesMax
}

/** Emits 'data' for each request, and 'end' when the caller has closed its side. */
export class Call<Request, Response> extends EventEmitter<{ data: [Request]; end: [] }> {
  readonly caller: Caller
  /** Aborts when the call has ended, by either side. */
  readonly signal: AbortSignal
  readonly quota: Quota
  readonly unread: Unread | undefined
  readonly #method: MethodRules<Request, Response>
  readonly #wire: Wire
  readonly #options: CallOptions
  #paused: PromiseWithResolvers<void> | null = null

  constructor(method: MethodRules<Request, Response>, wire: Wire, options: CallOptions) {
    super()
    this.caller = options.caller
    this.signal = wire.signal
    this.unread = wire.unread
    const { principal, clientId } = options.caller.identity
    this.quota = new Quota(options.services, { connection: this, principal, clientId })
    this.#method = method
    this.#wire = wire
    this.#options = options
    this.onClosed(() => {
      this.quota.leave()
      this.resume()
    })
  }

  /** `open` adds the method's listeners. Never rejects. */
  async run(open: (call: this) => void): Promise<void> {
    try {
      open(this)
      await this.#readRequests()
    } catch (error) {
      this.fail(error)
    }
  }

  /** `listener` is called when the call has ended, by either side. */
  onClosed(listener: () => void): void {
    if (this.signal.aborted) listener()
    else this.signal.addEventListener('abort', listener, { once: true })
  }

  /** No further request is read until `resume`. */
  pause(): void {
    if (!this.signal.aborted) this.#paused ??= Promise.withResolvers()
  }

  resume(): void {
    this.#paused?.resolve()
    this.#paused = null
  }

  /** `done` is called when the next response may follow, unless the call ends first. */
  write(response: Response, done: () => void = () => {}): void {
    if (this.signal.aborted) return
    const isFetched = this.#method.fetches?.(response) === true
    const message = this.#method.responseSerialize(response)
    const delayMs = isFetched ? this.quota.spend({ fetchBytes: message.length }) : 0
    if (delayMs === 0) return this.#wire.write(message, done)
    const delayed = this.wait(delayMs)
    this.#wire.write(message, () => void delayed.then(() => this.signal.aborted || done()))
  }

  /** Resolves when the next response may follow, which waits for a slow caller, or at the end. */
  send(response: Response): Promise<void> {
    const { signal } = this
    return new Promise((resolve) => {
      const done = () => {
        signal.removeEventListener('abort', done)
        resolve()
      }
      if (signal.aborted) return resolve()
      signal.addEventListener('abort', done, { once: true })
      this.write(response, done)
    })
  }

  /** Resolves early if the call ends. */
  wait(durationMs: number): Promise<void> {
    return pause(this.#options.services.timers, durationMs, this.signal)
  }

  end(): void {
    this.#wire.end(null)
  }

  fail(error: unknown): void {
    if (this.signal.aborted) return
    if (kafkaErrorOf(error) === 'UNKNOWN_SERVER_ERROR') this.#options.onFault(error)
    this.#wire.end(statusOf(error))
  }

  async #readRequests(): Promise<void> {
    const isDuplex = this.#method.kind === 'duplex'
    let owedMs = this.#enter()
    for (let isFirst = true; ; isFirst = false) {
      const bytes = await this.#wire.read(requestBytesMax(this.#method))
      if (this.signal.aborted) return
      if (bytes === null && isDuplex) return void this.emit('end')
      if (bytes === null) throw new StorageError('INVALID_REQUEST', 'the call has no request')
      const produceBytes = this.#method.produces === true ? bytes.length : 0
      const delayMs = Math.max(owedMs, this.quota.spend({ produceBytes }))
      if (delayMs > 0) await this.wait(delayMs)
      while (this.#paused !== null) await this.#paused.promise
      if (this.signal.aborted) return
      owedMs = this.#receive(bytes, isFirst)
      if (!isDuplex) break
    }
    // The next read frees the memory of the request, which a long stream must not keep.
    if (this.#method.kind === 'responses') await this.#wire.read(0)
  }

  /** The delay of a new call: it waits for what the caller's earlier calls owe. */
  #enter(): number {
    const fetchMs = this.#method.fetches === undefined ? 0 : this.quota.enter('fetchBytes')
    return Math.max(fetchMs, this.quota.enter('busyMs'))
  }

  /** Returns the delay for the processor time that it has taken. */
  #receive(bytes: Buffer, isFirst: boolean): number {
    const { monotonicMs } = this.#options.services.clock
    const beganMs = monotonicMs()
    const request = this.#decode(bytes)
    this.#method.guard(request, this.caller, isFirst)
    this.emit('data', request)
    return this.quota.spend({ busyMs: monotonicMs() - beganMs })
  }

  #decode(bytes: Buffer): Request {
    const bytesMax = requestBytesMax(this.#method)
    if (bytes.length > bytesMax) throw tooLarge(bytes.length, bytesMax)
    try {
      return this.#method.requestDeserialize(bytes)
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      throw new StorageError('INVALID_REQUEST', `the request cannot be read: ${reason}`)
    }
  }
}
