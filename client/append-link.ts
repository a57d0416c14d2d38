// An AppendStream to one broker: sends appends, several in a message, and matches results by id.
// The first append opens the stream; when it breaks, all waiting appends are rejected and the next
// one opens a new stream.

import type { ClientDuplexStream } from '@grpc/grpc-js'
import { setInterval } from '@samsa/base/timers'
import { openBidiStream } from '@samsa/proto/grpc/calls'
import {
  type AppendRequestInit,
  type AppendResponse,
  AppendStreamRequest,
  type AppendStreamRequestInit,
  type AppendStreamResponse,
  Storage,
} from '@samsa/proto/grpc/gen/storage'
import { protobuf } from '@samsa/proto/grpc/protobuf'
import type { Connections } from './connections.ts'
import { ambiguous, errorOfCall, errorOfFailure, SamsaError } from './errors.ts'
import { messageBytesMax } from './limits.ts'

type Stream = ClientDuplexStream<AppendStreamRequestInit, AppendStreamResponse>

interface Waiting {
  readonly resolve: (appended: AppendResponse) => void
  readonly reject: (error: SamsaError) => void
  readonly sentMs: number
}

interface Outgoing {
  readonly id: number
  readonly append: AppendRequestInit
  readonly sizeBytes: number
}

/**
 * Encodes all messages of a stream in the same memory: grpc-js has copied one before it asks for
 * the next. V8 answers a flow of new buffers with full collections of the application's heap.
 */
function newSerializer(): (message: AppendStreamRequestInit) => Buffer {
  let writer = protobuf.Writer.create()
  return (message) => {
    const bytes = AppendStreamRequest.encode(message, writer.reset()).finish(true) as Buffer
    if (bytes.length > 2 * messageBytesMax) writer = protobuf.Writer.create()
    return bytes
  }
}

export class AppendLink {
  readonly #connections: Connections
  readonly #address: string
  readonly #timeoutMs: number
  #stream: Stream | null = null
  /** By id, in the order sent. */
  readonly #waiting = new Map<number, Waiting>()
  #outgoing: Outgoing[] = []
  #nextId = 1
  #isFlushing = false
  #isBlocked = false
  #timer: NodeJS.Timeout | null = null

  constructor(connections: Connections, address: string, timeoutMs: number) {
    this.#connections = connections
    this.#address = address
    this.#timeoutMs = timeoutMs
  }

  /** Rejects with a SamsaError. `sizeBytes` is the size of the batch. */
  append(append: AppendRequestInit, sizeBytes: number): Promise<AppendResponse> {
    const id = this.#nextId++
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject, sentMs: performance.now() })
      this.#outgoing.push({ id, append, sizeBytes })
      this.#timer ??= setInterval(() => this.#expire(), this.#timeoutMs / 4)
      this.#flushSoon()
    })
  }

  /** Rejects appends that are still waiting, so flush first. */
  close(): void {
    this.#stream?.end()
    this.#stream = null
    this.#fail(new SamsaError('NETWORK_EXCEPTION', 'the client is closed', { isAmbiguous: true }))
  }

  /** Sends all appends of the same event loop turn together. */
  #flushSoon(): void {
    if (this.#isFlushing || this.#isBlocked) return
    this.#isFlushing = true
    setImmediate(() => {
      this.#isFlushing = false
      this.#flush()
    })
  }

  #flush(): void {
    while (this.#outgoing.length > 0 && !this.#isBlocked) {
      let sizeBytes = 0
      let count = 0
      for (const next of this.#outgoing) {
        if (count > 0 && sizeBytes + next.sizeBytes > messageBytesMax) break
        sizeBytes += next.sizeBytes
        count++
      }
      const appends = this.#outgoing.splice(0, count)
      try {
        const stream = this.#open()
        this.#isBlocked = !stream.write({ appends })
      } catch (error) {
        return this.#fail(errorOfCall(error))
      }
    }
  }

  #open(): Stream {
    if (this.#stream !== null) return this.#stream
    const method = { ...Storage.appendStream, requestSerialize: newSerializer() }
    const stream: Stream = openBidiStream(this.#connections.to(this.#address), method)
    this.#stream = this.#connections.own(stream)
    stream.on('data', ({ results }: AppendStreamResponse) => this.#receive(results))
    stream.on('drain', () => {
      this.#isBlocked = false
      this.#flushSoon()
    })
    // Whatever ends the stream, the appends without a result may be in the log.
    stream.on('error', (error) => this.#broken(stream, ambiguous(errorOfCall(error))))
    stream.on('end', () => {
      const text = `${this.#address} has ended the stream`
      const error = { retriable: true, isAmbiguous: true }
      this.#broken(stream, new SamsaError('NETWORK_EXCEPTION', text, error))
    })
    return stream
  }

  #receive(results: AppendStreamResponse['results']): void {
    for (const result of results) {
      const waiting = this.#waiting.get(result.id)
      if (waiting === undefined) continue
      this.#waiting.delete(result.id)
      if (result.result === 'appended') waiting.resolve(result.appended)
      else if (result.result === 'error') waiting.reject(errorOfFailure(result.error))
    }
    this.#stopTimerIfIdle()
  }

  #broken(stream: Stream, error: SamsaError): void {
    if (stream !== this.#stream) return
    this.#stream = null
    this.#fail(error)
  }

  #fail(error: SamsaError): void {
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    this.#outgoing = []
    this.#isBlocked = false
    this.#stopTimerIfIdle()
    for (const { reject } of waiting) reject(error)
  }

  /**
   * Closes the stream when its oldest append has timed out; the later ones would wait behind it.
   */
  #expire(): void {
    const [oldest] = this.#waiting.values()
    if (oldest === undefined || performance.now() - oldest.sentMs < this.#timeoutMs) return
    const stream = this.#stream
    this.#stream = null
    stream?.cancel()
    const text = `no answer from ${this.#address} within ${this.#timeoutMs} ms`
    const error = { retriable: true, isAmbiguous: true }
    this.#fail(new SamsaError('REQUEST_TIMED_OUT', text, error))
  }

  #stopTimerIfIdle(): void {
    if (this.#waiting.size > 0 || this.#timer === null) return
    clearInterval(this.#timer)
    this.#timer = null
  }
}
