// One client connection: frames in, responses out in the order of the requests. Owns the socket,
// the receive chunk and the request queue; does not interpret frames. Kafka processes one request
// of a connection at a time; here Produce requests of one connection may overlap (their appends
// still start in order), others never do.

import type { Socket } from 'node:net'
import { setTimeout } from '@samsa/base/timers'
import type { Address } from '@samsa/proto/address'
import type { ByteBudget } from '../runtime/byte-budget.ts'
import type { ResponsePart } from '../runtime/file-range.ts'
import type { Chunk, ChunkPool } from './chunk-pool.ts'
import type { FrameBudgets, FrameSender } from './frame-budget.ts'
import { FrameError, FrameReader } from './frame-reader.ts'
import {
  bytesPerIterationMax,
  iterationMaxMs,
  muteMaxMs,
  pipelinedRequestsMax,
  receivedHeldMaxMs,
  requestsPerIterationMax,
  responseTakenMaxMs,
  unsentBytesMax,
} from './limits.ts'
import { sendBuffers, sendInPieces, sendParts } from './send-parts.ts'
import { descriptorOf, SocketReader } from './socket-reader.ts'
import type { Unread, UnreadBudget } from './unread.ts'

export interface IncomingRequest {
  /**
   * Without the size field. Valid until the response has been made. A copy, unless the request
   * overlaps others.
   */
  readonly frame: Buffer
  readonly connection: Connection
  readonly receivedAtMs: number
}

export interface OutgoingResponse {
  /**
   * Size field included; null when the request gets no response (Produce with acks=0). Ranges of
   * files only for a request that overlaps no other.
   */
  readonly chunks: readonly ResponsePart[] | null
  /** Called once the bytes have been passed to the operating system. */
  readonly release?: (() => void) | undefined
  /** KIP-219: the connection is not read for this long after the response. */
  readonly muteMs?: number
}

/** Processes the requests. A rejected promise closes the connection. */
export interface ConnectionService {
  /**
   * Whether this request may start while earlier overlapping requests are still being processed.
   */
  overlaps(frame: Buffer): boolean
  /**
   * How long to mute the connection before this request starts; 0 to start now. Called again
   * afterwards.
   */
  heldBackMs(frame: Buffer, connection: Connection): number
  serve(request: IncomingRequest): Promise<OutgoingResponse>
}

export interface ConnectionOptions {
  readonly listener: string
  /** Behind a load balancer, this is not the socket's address. */
  readonly remote: Address
  readonly principal: string
  readonly pool: ChunkPool
  readonly budget: ByteBudget
  readonly unread: UnreadBudget
  readonly frameBudgets: FrameBudgets
  readonly frameBytesMax: number
  readonly tlsWriteBytes: number
  readonly service: ConnectionService
  readonly monotonicMs: () => number
  readonly onClosed: (connection: Connection, cause: Error | null) => void
}

/**
 * Below this, the count of received bytes is far from the limit and not worth a reset in the next
 * event-loop iteration.
 */
const bytesCountedMin = bytesPerIterationMax / 16

/** A constant, because `abort()` without a reason creates an exception for each connection. */
const closedReason = 'the connection is closed'

const isBuffer = (part: ResponsePart): part is Buffer => Buffer.isBuffer(part)
const bytesOf = (buffers: readonly Buffer[]) => buffers.reduce((sum, one) => sum + one.length, 0)

interface QueuedRequest {
  readonly frame: Buffer
  readonly chunk: Chunk | null
  readonly overlaps: boolean
  readonly receivedAtMs: number
  /** Bytes reserved in the memory for large frames. */
  readonly frameBudgetBytes: number
}

interface Slot {
  readonly overlaps: boolean
  response: OutgoingResponse | null
}

export class Connection {
  readonly listener: string
  readonly remoteHost: string
  readonly remotePort: number
  /**
   * In Kafka's form, `User:alice`. Set after the TLS handshake, and by the request layer after a
   * SASL log-in.
   */
  principal: string
  /** Set by the request layer: whether the client logged in with a delegation token. */
  isByToken = false
  /** Set by the request layer: the client's software name and version. */
  client: { readonly name: string; readonly version: string } | null = null
  lastActiveMs: number
  readonly #options: ConnectionOptions
  readonly #socket: Socket
  readonly #socketReader: SocketReader
  readonly #reader: FrameReader
  readonly #abort = new AbortController()
  readonly #queued: QueuedRequest[] = []
  readonly #slots: Slot[] = []
  #paused = false
  #isSendDue = false
  /** Set while the connection is muted. `holdsReceived`: requests already received wait, too. */
  #mute: { timer: NodeJS.Timeout; holdsReceived: boolean; readonly untilMs: number } | null = null
  /** End of the last mute or wait for the byte budget: see FrameSender. */
  #heldBackUntilMs = 0
  #awaitsByteBudget = false
  /** Bytes reserved, or waited for, for the large frame that is arriving. */
  #arrivingBytes = 0
  #awaitsFrameBudget = false
  /** Created with the first large frame. */
  #sender: FrameSender | null = null
  /**
   * Requests started and bytes received since the last reset, in this event-loop iteration or a
   * few.
   */
  #requestsStarted = 0
  #takenBytes = 0
  #hasReadEnough = false
  #resumesNextIteration = false
  #sendingSinceMs = 0
  /** Set while a response that is sent in steps has the socket to itself. */
  #isSendingAlone = false
  /** Null until it has got records. */
  #unread: Unread | null = null
  #draining = false
  /**
   * Set after a disconnect, while queued Produce requests still start: the timer that limits this.
   */
  #leavingTimer: NodeJS.Timeout | null = null
  #closed = false
  /** Not `socket.closed`, which `destroy()` sets while TLS may still write to its buffer. */
  #hasSocketClosed = false

  constructor(accepted: Socket, options: ConnectionOptions) {
    this.#options = options
    this.listener = options.listener
    this.principal = options.principal
    this.remoteHost = options.remote.host
    this.remotePort = options.remote.port
    this.lastActiveMs = options.monotonicMs()
    this.#reader = new FrameReader(options.pool, options.frameBytesMax, (frame, chunk) =>
      this.#enqueue(frame, chunk),
    )
    this.#socket = accepted
    this.#socketReader = new SocketReader(accepted, {
      space: () => this.#reader.space(),
      filled: (count) => this.#filled(count),
    })
    this.#socket.on('error', (error) => this.#onDisconnect(error))
    this.#socket.on('close', () => {
      this.#hasSocketClosed = true
      this.#onDisconnect(null)
    })
    this.#socket.on('end', () => this.#onDisconnect(null))
    this.#socket.on('drain', () => this.#advance())
    this.#socketReader.resume()
  }

  /** Sets the largest frame accepted from now on; small until the client has logged in. */
  limitFrames(frameBytesMax: number): void {
    this.#reader.frameBytesMax = frameBytesMax
  }

  /** Aborts when the connection closes. */
  get signal(): AbortSignal {
    return this.#abort.signal
  }

  get idle(): boolean {
    return this.#slots.length === 0 && this.#queued.length === 0
  }

  /** Whether ranges of files can be sent without a copy. */
  get sendsFiles(): boolean {
    return descriptorOf(this.#socket) !== null
  }

  /** Whether further responses have to wait for the client to read earlier ones. */
  get #isCongested(): boolean {
    return this.#isSendingAlone || this.#socket.writableLength > unsentBytesMax
  }

  /** Whether the socket has had unsent responses for longer than `responseTakenMaxMs`. */
  isStuck(nowMs: number): boolean {
    const hasUnsent = this.#isSendingAlone || this.#socket.writableLength > 0
    return hasUnsent && nowMs - this.#sendingSinceMs > responseTakenMaxMs
  }

  #filled(count: number): boolean {
    if (this.#closed) return false
    this.lastActiveMs = this.#options.monotonicMs()
    try {
      this.#reader.filled(count)
    } catch (error) {
      this.close(error as Error)
      return false
    }
    this.#reserveFrame()
    this.#takenBytes += count
    if (this.#takenBytes >= bytesCountedMin) this.#resumeNextIteration()
    // Pause if another read of the same size would exceed the limit.
    this.#hasReadEnough = this.#takenBytes + count > bytesPerIterationMax
    this.#paused = this.#mustPause()
    return !this.#paused
  }

  /** Reserves memory for a large frame, once, when its size is known. */
  #reserveFrame(): void {
    const { largeFrameBytes } = this.#reader
    if (largeFrameBytes === 0 || this.#arrivingBytes > 0) return
    this.#sender ??= {
      admitted: () => {
        this.#awaitsFrameBudget = false
        this.#advance()
      },
      evict: () => this.close(new FrameError('a large frame was slow while others waited')),
      heldBackUntilMs: () => this.#heldBackUntilMs,
    }
    this.#arrivingBytes = largeFrameBytes
    const room = this.#options.frameBudgets.of(largeFrameBytes)
    // Set first, because `take` may close a stalled connection and admit this one at once.
    this.#awaitsFrameBudget = true
    if (room.take(this.#sender, largeFrameBytes)) this.#awaitsFrameBudget = false
  }

  #freeFrame(bytes: number): void {
    if (bytes > 0 && this.#sender !== null) {
      this.#options.frameBudgets.of(bytes).give(this.#sender, bytes)
    }
  }

  #mustPause(): boolean {
    return (
      this.#closed ||
      // A large frame that has begun to arrive is still read: it holds memory that others wait for.
      (this.#mute !== null && (this.#mute.holdsReceived || this.#arrivingBytes === 0)) ||
      this.#draining ||
      this.#awaitsFrameBudget ||
      this.#hasReadEnough ||
      this.#queued.length + this.#slots.length >= pipelinedRequestsMax ||
      this.#isCongested
    )
  }

  /** Queues a frame; returns false to stop delivery for now. */
  #enqueue(frame: Buffer, chunk: Chunk): boolean {
    const overlaps = this.#options.service.overlaps(frame)
    if (overlaps) chunk.retain()
    this.#queued.push({
      frame: overlaps ? frame : Buffer.from(frame),
      chunk: overlaps ? chunk : null,
      overlaps,
      receivedAtMs: this.lastActiveMs,
      frameBudgetBytes: this.#arrivingBytes,
    })
    this.#arrivingBytes = 0
    this.#startQueued()
    return !this.#mustPause()
  }

  #startQueued(): void {
    for (;;) {
      const next = this.#queued[0]
      if (next === undefined || this.#closed || this.#awaitsByteBudget) return
      if (this.#mute?.holdsReceived === true) return
      const last = this.#slots.at(-1)
      if (last !== undefined && !(last.overlaps && next.overlaps)) return
      if (this.#isCongested && this.#leavingTimer === null) return
      if (this.#requestsStarted >= requestsPerIterationMax) return
      const heldMs =
        this.#leavingTimer === null ? this.#options.service.heldBackMs(next.frame, this) : 0
      if (heldMs > 0) return this.#muteFor(heldMs)
      if (!this.#options.budget.tryTake(next.frame.length)) return this.#awaitByteBudget()
      this.#queued.shift()
      this.#start(next)
    }
  }

  #awaitByteBudget(): void {
    const { budget, monotonicMs } = this.#options
    this.#awaitsByteBudget = true
    // Otherwise the request waits because it is huge, perhaps for as long as others write.
    if (budget.isNearlySpent) this.#heldBackUntilMs = Number.POSITIVE_INFINITY
    budget.wait(() => {
      this.#awaitsByteBudget = false
      if (!Number.isFinite(this.#heldBackUntilMs)) this.#heldBackUntilMs = monotonicMs()
      this.#advance()
    })
  }

  #start(request: QueuedRequest): void {
    const { frame, receivedAtMs, overlaps, frameBudgetBytes } = request
    const { length } = frame
    const slot: Slot = { overlaps, response: null }
    this.#slots.push(slot)
    const done = () => {
      request.chunk?.release()
      if (overlaps) this.#options.budget.give(length)
      else this.#freeFrame(frameBudgetBytes)
    }
    const { monotonicMs } = this.#options
    const startedAtMs = monotonicMs()
    const served = this.#options.service.serve({ frame, connection: this, receivedAtMs })
    this.#requestsStarted++
    if (monotonicMs() - startedAtMs > iterationMaxMs)
      this.#requestsStarted = requestsPerIterationMax
    if (this.#requestsStarted >= requestsPerIterationMax) this.#resumeNextIteration()
    // Freed only after `serve`: freed memory may start this connection's next request.
    if (overlaps) this.#freeFrame(frameBudgetBytes)
    // The response may take long (waiting for records or group members), so the budget is freed
    // now.
    else this.#options.budget.give(length)
    served.then(
      (response) => {
        slot.response = response
        done()
        this.#sendSoon()
      },
      (error: unknown) => {
        done()
        this.close(error instanceof Error ? error : new Error(String(error)))
      },
    )
  }

  #resumeNextIteration(): void {
    if (this.#resumesNextIteration) return
    this.#resumesNextIteration = true
    setImmediate(() => {
      this.#resumesNextIteration = false
      this.#requestsStarted = 0
      this.#takenBytes = 0
      this.#hasReadEnough = false
      this.#advance()
    })
  }

  /** Overlapping requests often end together: their responses then share one write. */
  #sendSoon(): void {
    if (this.#slots.at(-1)?.response !== null) return this.#sendReady()
    if (this.#isSendDue) return
    this.#isSendDue = true
    void Promise.resolve().then(() => {
      this.#isSendDue = false
      this.#sendReady()
    })
  }

  /** Sends the responses that are next in order. */
  #sendReady(): void {
    const buffers: Buffer[] = []
    for (;;) {
      const slot = this.#slots[0]
      if (slot === undefined || slot.response === null) break
      const { response, overlaps } = slot
      this.#slots.shift()
      if (this.#closed) response.release?.()
      else this.#send(response, buffers, overlaps)
    }
    if (buffers.length > 0) sendBuffers(this.#socket, buffers)
    this.#advance()
  }

  /** Adds the response to `buffers`, and sends these if it has something to release afterwards. */
  #send(response: OutgoingResponse, buffers: Buffer[], overlaps: boolean): void {
    const { chunks, muteMs } = response
    if (this.#leavingTimer !== null) return response.release?.()
    if (muteMs !== undefined && muteMs > 0) this.#muteFor(muteMs)
    if (chunks === null || chunks.length === 0) return response.release?.()
    const release = response.release && this.#holdUnread(chunks, response.release)
    if (this.#socket.writableLength === 0) this.#sendingSinceMs = this.#options.monotonicMs()
    const { pool, tlsWriteBytes } = this.#options
    if (!chunks.every(isBuffer)) {
      // Files bypass the socket's handle, by which the budget sees that a client reads.
      const onProgress = () => this.#unread?.release(0)
      return void this.#sendAlone(() => sendParts(this.#socket, chunks, pool, onProgress), release)
    }
    if (!overlaps && 'encrypted' in this.#socket && bytesOf(chunks) > tlsWriteBytes) {
      return void this.#sendAlone(() => sendInPieces(this.#socket, chunks, tlsWriteBytes), release)
    }
    for (const chunk of chunks) buffers.push(chunk)
    if (release !== undefined) sendBuffers(this.#socket, buffers.splice(0), release)
  }

  /** Returns what releases the memory of a response with records. */
  #holdUnread(parts: readonly ResponsePart[], release: () => void): () => void {
    this.#unread ??= this.#options.unread.open({
      socket: this.#socket,
      evict: () => this.close(new FrameError('an answer was not taken while memory was short')),
    })
    let bytes = 0
    for (const part of parts) if (isBuffer(part)) bytes += part.length
    this.#unread.hold(bytes)
    return () => {
      this.#unread?.release(bytes)
      release()
    }
  }

  async #sendAlone(send: () => Promise<void>, release?: () => void): Promise<void> {
    this.#isSendingAlone = true
    try {
      await send()
    } catch (error) {
      // The client cannot find the next frame any more.
      this.#socket.destroy()
      this.#onDisconnect(error as Error)
    }
    this.#isSendingAlone = false
    release?.()
    this.#advance()
  }

  /** Mutes the connection; of several mutes the longest counts. Closing the connection ends it. */
  #muteFor(muteMs: number): void {
    const nowMs = this.#options.monotonicMs()
    const requestedMs = Math.min(muteMs, muteMaxMs)
    const before = this.#mute
    if (before?.holdsReceived === true && before.untilMs >= nowMs + requestedMs) return
    clearTimeout(before?.timer)
    // An earlier, longer mute that no longer holds received requests continues after this one.
    const allMs = Math.max(requestedMs, (before?.untilMs ?? 0) - nowMs)
    const heldMs = Math.min(requestedMs, receivedHeldMaxMs)
    const end = () => {
      this.#mute = null
      this.#advance()
    }
    const proceed = () => {
      if (heldMs === allMs) return end()
      mute.holdsReceived = false
      mute.timer = setTimeout(end, allMs - heldMs)
      this.#advance()
    }
    const mute = { timer: setTimeout(proceed, heldMs), holdsReceived: true, untilMs: nowMs + allMs }
    this.#mute = mute
    this.#heldBackUntilMs = nowMs + heldMs
  }

  /** Starts queued requests that may start now, then resumes reading. */
  #advance(): void {
    if (this.#closed) return
    this.#startQueued()
    if (this.#leavingTimer !== null) return this.#closeIfAllStarted()
    if (!this.#paused || this.#mustPause()) return this.#endIfDrained()
    try {
      this.#reader.deliver()
    } catch (error) {
      this.close(error as Error)
      return
    }
    this.#reserveFrame()
    this.#paused = this.#mustPause()
    if (!this.#paused) this.#socketReader.resume()
  }

  /** Stops reading, answers the requests already received, then closes. */
  drain(): void {
    this.#draining = true
    this.#paused = true
    this.#socketReader.pause()
    this.#endIfDrained()
  }

  #endIfDrained(): void {
    if (!this.#draining || !this.idle || this.#isSendingAlone || this.#closed) return
    this.#socket.end(() => this.close(null))
  }

  /**
   * The client disconnected. Produce requests it had sent are still appended, as in Kafka: with
   * acks=0 it need not wait for a response. TLS reports the end even while reading is paused, so
   * some of them may not be queued yet.
   */
  #onDisconnect(cause: Error | null): void {
    if (this.#closed || this.#leavingTimer !== null) return
    const next = this.#reader.nextFrame()
    const hasNext = next !== null && this.#options.service.overlaps(next)
    if (!hasNext && !this.#queued.some(({ overlaps }) => overlaps)) return this.close(cause)
    clearTimeout(this.#mute?.timer)
    this.#mute = null
    this.#leavingTimer = setTimeout(() => this.close(cause), responseTakenMaxMs).unref()
    this.#advance()
  }

  #closeIfAllStarted(): void {
    try {
      while (!this.#closed && this.#queued.length === 0) {
        if (this.#reader.nextFrame() === null) this.close(null)
        else this.#reader.deliver()
      }
    } catch (error) {
      this.close(error as Error)
    }
  }

  close(cause: Error | null): void {
    if (this.#closed) return
    this.#closed = true
    clearTimeout(this.#mute?.timer)
    clearTimeout(this.#leavingTimer ?? undefined)
    for (const request of this.#queued.splice(0)) request.chunk?.release()
    if (this.#sender !== null) this.#options.frameBudgets.leave(this.#sender)
    this.#unread?.close()
    this.#abort.abort(closedReason)
    this.#socket.destroy()
    // The socket may read into its buffer until it is closed.
    if (this.#hasSocketClosed) this.#reader.close()
    else this.#socket.once('close', () => this.#reader.close())
    this.#options.onClosed(this, cause)
  }
}
