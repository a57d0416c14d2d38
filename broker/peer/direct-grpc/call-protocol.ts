// One end of an HTTP/2 connection with a single gRPC call: answers settings and pings, keeps the
// peer's window open, and passes on messages and the end of the call. Pure. Of received headers
// only a refusal is read: both ends know the method, and a call that ends is opened again.

import {
  callStreamId,
  defaultWindowBytes,
  directMethods,
  encodeFrame,
  type FrameHeader,
  frameFlags,
  frameTypes,
  ProtocolError,
  settingBytes,
  settingIds,
  settingsFrame,
  windowUpdateFrame,
} from './frames.ts'
import { FrameSplitter, MessageSplitter, type ReceiveLimits } from './receiving.ts'
import { refusalIn } from './refusal.ts'
import { MessageSender, type Send } from './sending.ts'

/**
 * Twice what a leader sends without an acknowledgement, so that it does not wait for the window.
 * Received data is passed on at once, so the window holds no memory.
 */
const windowBytes = 16 * 1024 * 1024
/** A peer that sends pings or settings without reading the responses is dropped. */
const unsentResponsesMax = 1024
const droppedBytesPerRead = 16 * 1024

const pingFrame = encodeFrame({ type: frameTypes.ping, flags: 0, streamId: 0 }, Buffer.alloc(8))

/** The first frames of either end. */
export function openingFrames(
  { frameBytesMax }: ReceiveLimits,
  method = directMethods.follow,
): Buffer {
  const settings = settingsFrame([
    [settingIds.followCall, method],
    [settingIds.enablePush, 0],
    [settingIds.initialWindowSize, windowBytes],
    [settingIds.maxFrameSize, frameBytesMax],
  ])
  return Buffer.concat([settings, windowUpdateFrame(0, windowBytes - defaultWindowBytes)])
}

export interface CallHost {
  readonly send: Send
  /** A server's response to the headers of the request. */
  readonly responseHeaders?: Buffer | undefined
  onMessage(message: Buffer): void
  /** Called once: the peer has ended the call, or with an error broken it. */
  onEnd(error: Error | null): void
}

export class CallProtocol {
  readonly sender: MessageSender
  readonly #host: CallHost
  readonly #frames: FrameSplitter
  readonly #messages: MessageSplitter
  /** Data received since the window was last widened. */
  #receivedBytes = 0
  #unsentResponses = 0
  #responseHeaders: Buffer | undefined
  #hasEnded = false

  constructor(limits: ReceiveLimits, host: CallHost) {
    this.#host = host
    this.#responseHeaders = host.responseHeaders
    this.sender = new MessageSender(host.send)
    this.#frames = new FrameSplitter(limits, (header, payload) => {
      if (!this.#hasEnded) this.#onFrame(header, payload)
    })
    this.#messages = new MessageSplitter(limits, (message) => {
      if (!this.#hasEnded) host.onMessage(message)
    })
  }

  /** Memory for the next read. What arrives after the end is dropped. */
  space(): Buffer {
    return this.#hasEnded ? Buffer.allocUnsafe(droppedBytesPerRead) : this.#frames.space()
  }

  /** `count` bytes were read into `space()`. */
  filled(count: number): void {
    if (this.#hasEnded) return
    try {
      this.#frames.filled(count)
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      this.end(error)
    }
  }

  ping(): void {
    this.#host.send([pingFrame])
  }

  /** Nothing that is received afterwards is passed on. Idempotent. */
  end(error: Error | null): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#host.onEnd(error)
  }

  #onFrame({ type, flags, streamId }: FrameHeader, payload: Buffer): void {
    const isOfCall = streamId === callStreamId
    switch (type) {
      case frameTypes.data:
      case frameTypes.headers:
        checkFrame(type, isOfCall)
        if (type === frameTypes.data) this.#onData(flags, payload)
        else this.#onHeaders(payload)
        if ((flags & frameFlags.endStream) !== 0) this.end(null)
        break
      case frameTypes.settings:
        checkFrame(type, streamId === 0 && payload.length % settingBytes === 0)
        if ((flags & frameFlags.ack) === 0) this.#onSettings(payload)
        break
      case frameTypes.ping:
        checkFrame(type, streamId === 0 && payload.length === 8)
        if ((flags & frameFlags.ack) === 0) this.#acknowledge(type, payload)
        break
      case frameTypes.windowUpdate:
        checkFrame(type, (streamId === 0 || isOfCall) && payload.length === 4)
        this.sender.widen(streamId, payload.readInt32BE(0) & 0x7fff_ffff)
        break
      case frameTypes.goAway:
        checkFrame(type, payload.length >= 8)
        // A server that shuts down gracefully lets the calls that it has begun go on.
        if (payload.readUInt32BE(0) < callStreamId || payload.readUInt32BE(4) !== 0) {
          this.end(new Error(`the peer closes the connection with code ${payload.readUInt32BE(4)}`))
        }
        break
      case frameTypes.rstStream:
        this.end(new Error('the peer has reset the call'))
        break
      default:
        // Other frames concern headers and priorities, or are extensions.
        checkFrame(type, type !== frameTypes.pushPromise)
    }
  }

  #onHeaders(block: Buffer): void {
    const isCaller = this.#host.responseHeaders === undefined
    const refusal = isCaller ? refusalIn(block) : null
    if (refusal !== null) throw new ProtocolError(refusal)
    if (this.#responseHeaders !== undefined) this.#host.send([this.#responseHeaders])
    this.#responseHeaders = undefined
  }

  #onData(flags: number, payload: Buffer): void {
    this.#receivedBytes += payload.length
    if (this.#receivedBytes >= windowBytes / 4) {
      const bytes = this.#receivedBytes
      this.#receivedBytes = 0
      this.#respond([windowUpdateFrame(0, bytes), windowUpdateFrame(callStreamId, bytes)])
    }
    if ((flags & frameFlags.padded) === 0) return this.#messages.push(payload)
    const end = payload.length - (payload[0] ?? 0)
    if (end < 1) throw new ProtocolError('more padding than data')
    this.#messages.push(payload.subarray(1, end))
  }

  #onSettings(payload: Buffer): void {
    let windowSize: number | null = null
    for (let at = 0; at < payload.length; at += settingBytes) {
      const id = payload.readUInt16BE(at)
      const value = payload.readUInt32BE(at + 2)
      if (id === settingIds.maxFrameSize) this.sender.setFrameBytesMax(value)
      else if (id === settingIds.initialWindowSize) windowSize = value
    }
    // Before any data by the new settings: a peer may apply them only once they are acknowledged.
    this.#acknowledge(frameTypes.settings, payload.subarray(0, 0))
    if (windowSize !== null) this.sender.setInitialWindow(windowSize)
  }

  #acknowledge(type: number, payload: Buffer): void {
    this.#respond([encodeFrame({ type, flags: frameFlags.ack, streamId: 0 }, payload)])
  }

  #respond(frames: readonly Buffer[]): void {
    if (++this.#unsentResponses > unsentResponsesMax)
      throw new ProtocolError('the peer does not read')
    this.#host.send(frames, () => this.#unsentResponses--)
  }
}

function checkFrame(type: number, isValid: boolean): void {
  if (!isValid) throw new ProtocolError(`an invalid frame of type ${type}`)
}
