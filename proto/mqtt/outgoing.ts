// A message as the PUBLISH packets of its subscribers. What they have in common is encoded once: at
// QoS 0 that is usually the whole packet.

import { noBytes, variableBytes, writeVariable } from './fields.ts'
import type { Delivery, Message, Version } from './message.ts'
import { packetTypes } from './packets.ts'
import { encodeProperties, subscriptionIdentifierId } from './properties.ts'

/** A payload up to this size is copied into each packet. */
const inlineBytesMax = 2048

export class Outgoing {
  readonly message: Message
  /** Follows each head. A copy, so that a slow client does not keep a whole batch in memory. */
  readonly tail: Buffer
  readonly #nameBytes: number
  #properties: Buffer | null = null
  /** By version and retain flag. */
  readonly #shared: (Buffer | undefined)[] = []

  constructor(message: Message) {
    this.message = message
    this.tail = message.payload.length > inlineBytesMax ? Buffer.from(message.payload) : noBytes
    this.#nameBytes = Buffer.byteLength(message.name)
  }

  head(version: Version, delivery: Delivery): Buffer {
    if (delivery.qos > 0 || delivery.identifiers.length > 0) return this.#encode(version, delivery)
    const form = (version === 5 ? 2 : 0) + (delivery.retain ? 1 : 0)
    this.#shared[form] ??= this.#encode(version, delivery)
    return this.#shared[form]
  }

  #encode(version: Version, { qos, retain, dup, packetId, identifiers }: Delivery): Buffer {
    const { name, payload } = this.message
    const properties = version === 5 ? this.#propertiesWith(identifiers) : null
    const propertyBytes = properties ? variableBytes(properties.length) + properties.length : 0
    const length = 2 + this.#nameBytes + (qos > 0 ? 2 : 0) + propertyBytes + payload.length
    const head = Buffer.allocUnsafe(1 + variableBytes(length) + length - this.tail.length)
    head[0] = (packetTypes.publish << 4) | (dup ? 0x08 : 0) | (qos << 1) | (retain ? 0x01 : 0)
    let at = head.writeUInt16BE(this.#nameBytes, writeVariable(head, length, 1))
    at += head.utf8Write(name, at, this.#nameBytes)
    if (qos > 0) at = head.writeUInt16BE(packetId, at)
    if (properties) head.set(properties, writeVariable(head, properties.length, at))
    if (this.tail.length === 0) head.set(payload, at + propertyBytes)
    return head
  }

  #propertiesWith(identifiers: readonly number[]): Buffer {
    this.#properties ??= encodeProperties(this.message.properties)
    if (identifiers.length === 0) return this.#properties
    const all = Buffer.allocUnsafe(this.#properties.length + 5 * identifiers.length)
    let at = this.#properties.copy(all)
    for (const identifier of identifiers) {
      all[at] = subscriptionIdentifierId
      at = writeVariable(all, identifier, at + 1)
    }
    return all.subarray(0, at)
  }
}
