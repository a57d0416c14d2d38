// Refuses retained messages with new names while their index is full. Owns what this node has last
// heard of that. With room, publishers wait for nothing: the node calls the leader now and then.

import type { Message } from '@samsa/proto/mqtt/message'
import { MqttError, reasons } from '@samsa/proto/mqtt/reasons'
import { indexedBytes } from './messages.ts'

export interface RoomResponse {
  readonly isFull: boolean
  /** Whether the requested name has a message already. */
  readonly hasName: boolean
}

export interface AdmissionOptions {
  readonly bytesMax: () => number
  /** Limited in time; null if the leader has not responded. */
  readonly call: (name: string) => Promise<RoomResponse | null>
}

/** Between two calls a node admits this fraction of the limit, at most the bytes below. */
const stepFraction = 1 / 16
const stepBytesMax = 64 * 1024

export class RetainedAdmission {
  readonly #options: AdmissionOptions
  #isFull = false
  #isCalling = false
  /** Since the last call. */
  #admittedBytes = Number.POSITIVE_INFINITY

  constructor(options: AdmissionOptions) {
    this.#options = options
  }

  /** Null if the message may be published now; otherwise resolves with its refusal, or with null. */
  check({ retain, name, payload }: Message): Promise<MqttError | null> | null {
    if (!retain || payload.length === 0) return null
    if (this.#isFull) return this.#refusalOf(name)
    this.#admittedBytes += indexedBytes(name, payload.length)
    const stepBytes = Math.min(stepBytesMax, this.#options.bytesMax() * stepFraction)
    if (this.#admittedBytes < stepBytes || this.#isCalling) return null
    this.#admittedBytes = 0
    this.#isCalling = true
    // It never rejects.
    void this.#refusalOf(name).then(() => {
      this.#isCalling = false
    })
    return null
  }

  /** Without a leader the message is admitted: the index has a reserve. */
  async #refusalOf(name: string): Promise<MqttError | null> {
    const response = await this.#options.call(name)
    this.#isFull = response?.isFull ?? false
    if (!this.#isFull || response?.hasName) return null
    return new MqttError(
      reasons.quotaExceeded,
      `The memory for retained messages (${this.#options.bytesMax()} bytes) is used up: delete ` +
        "some, or raise samsa.mqtt.retained.max.bytes or the brokers' memory limit.",
    )
  }
}
