// Requests that are encoded once and sent repeatedly, so that the client costs almost nothing
// beside the broker: Produce with one batch, and a connection that sends it and decodes only the
// error code of each response.

import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { requestFrame } from '../test/support/kafka-client.ts'

/** With topic ids. */
const produceVersion = 13
const timeoutMs = 30_000
/**
 * Position of the only partition's error code in a response. Before it: the size; the header's
 * correlation id and tags; the topic count, topic id and partition count; the partition index.
 */
const errorAt = 4 + 4 + 1 + 1 + 16 + 1 + 4

export function produceFrame(
  topicId: string,
  partition: number,
  recordBytes: number,
  { count = 1 } = {},
): Buffer {
  const value = Buffer.alloc(recordBytes, 'samsa ')
  const record = { key: null, value, timestampMs: Date.now() }
  const records = encodeBatch(Array.from({ length: count }, () => record))
  const partitionData = [{ index: partition, records }]
  const topicData = [{ topicId, partitionData }]
  return requestFrame('produce', produceVersion, { acks: -1, timeoutMs, topicData })
}

export interface ReadyHandlers {
  onResponse(connection: ReadyConnection, tookMs: number): void
  /** Called at most once, on a bad response or a lost connection. */
  onError(error: Error): void
}

export class ReadyConnection {
  readonly #socket: Socket
  readonly #handlers: ReadyHandlers
  readonly #sentAtMs: number[] = []
  #rest: Buffer = Buffer.alloc(0)
  #isClosed = false

  private constructor(socket: Socket, handlers: ReadyHandlers) {
    this.#socket = socket
    this.#handlers = handlers
    socket.on('data', (bytes: Buffer) => this.#receive(bytes))
    socket.on('error', (error) => this.#fail(error))
    socket.on('close', () => this.#fail(new Error('the broker closed the connection')))
  }

  /** With the authority's certificate, over TLS. */
  static open(port: number, handlers: ReadyHandlers, ca?: Buffer): Promise<ReadyConnection> {
    return new Promise((resolve, reject) => {
      const address = { port, host: '127.0.0.1' }
      const socket = (ca ? connectTls({ ...address, ca }) : connect(address)).setNoDelay()
      socket.once('error', reject)
      socket.once(ca ? 'secureConnect' : 'connect', () => {
        socket.off('error', reject)
        resolve(new ReadyConnection(socket, handlers))
      })
    })
  }

  get underWay(): number {
    return this.#sentAtMs.length
  }

  send(frame: Buffer): void {
    this.#sentAtMs.push(performance.now())
    this.#socket.write(frame)
  }

  close(): void {
    this.#isClosed = true
    this.#socket.destroy()
  }

  #fail(error: Error): void {
    if (this.#isClosed) return
    this.close()
    this.#handlers.onError(error)
  }

  #receive(bytes: Buffer): void {
    const received = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes])
    const nowMs = performance.now()
    let at = 0
    while (received.length - at >= 4) {
      const end = at + 4 + received.readInt32BE(at)
      if (received.length < end) break
      const code = end - at >= errorAt + 2 ? received.readInt16BE(at + errorAt) : -1
      if (code !== 0) {
        this.#fail(new Error(`a produce request was answered with ${errorByCode(code).name}`))
        return
      }
      at = end
      this.#handlers.onResponse(this, nowMs - (this.#sentAtMs.shift() ?? nowMs))
    }
    this.#rest = received.subarray(at)
  }
}

/** Percentile of sorted values; the share is from 0 to 1. */
export function quantile(sorted: ArrayLike<number>, share: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN
}
