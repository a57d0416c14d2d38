// Cuts a client's bytes into packets, in linear time however they are split. Allocates by what has
// arrived, never by what is announced. Throws only MqttError, which ends the stream.

import { readConnect, readPacket, readProtocol } from './decode.ts'
import { FieldReader, malformed, noBytes, protocolError, variableBytes } from './fields.ts'
import type { Version } from './message.ts'
import { type Packet, packetTypes } from './packets.ts'
import { MqttError, reasons } from './reasons.ts'

export class PacketParser {
  /** Null until CONNECT has named it, even if the rest of that packet is refused. */
  version: Version | null = null
  /** The size of the packet that was returned last. */
  lastBytes = 0
  /** Bytes in it are never overwritten, so payloads can be views. */
  #store = noBytes
  #start = 0
  #end = 0

  /** Bytes that have been added, and not yet returned as packets. */
  get pendingBytes(): number {
    return this.#end - this.#start
  }

  /** The bytes must not change afterwards. */
  add(bytes: Buffer): void {
    if (this.pendingBytes === 0) return this.#use(bytes, bytes.length)
    if (this.#end + bytes.length > this.#store.length) {
      this.#move(2 * this.pendingBytes + bytes.length)
    }
    this.#end += bytes.copy(this.#store, this.#end)
  }

  /** Null if more bytes are needed. The first packet is CONNECT, and no other is. */
  next(packetBytesMax: number): Packet | null {
    if (this.pendingBytes === 0) return null
    const first = this.#store[this.#start] as number
    if (this.version === null && first !== packetTypes.connect << 4) {
      throw protocolError('the first packet must be CONNECT')
    }
    const reader = this.#takeBody(packetBytesMax)
    if (reader === null) {
      // The start of a packet must not keep a large one before it in memory.
      if (this.#start > 0) this.#move(this.pendingBytes)
      return null
    }
    const packet = this.#decode(reader, first)
    if (reader.remaining > 0) throw malformed(`${packet.type} is longer than its fields`)
    return packet
  }

  #decode(reader: FieldReader, first: number): Packet {
    if (this.version !== null) return readPacket(reader, this.version, first)
    const protocol = readProtocol(reader)
    this.version = protocol.version
    return readConnect(reader, protocol)
  }

  #takeBody(packetBytesMax: number): FieldReader | null {
    const store = this.#store
    let at = this.#start + 1
    let length = 0
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      if (shift > 21) throw malformed('a length has too many bytes')
      if (at === this.#end) return null
      byte = store[at++] as number
      length |= (byte & 0x7f) << shift
    }
    if (this.version === 5 && at - this.#start > 1 + variableBytes(length)) {
      throw malformed('a length has too many bytes')
    }
    const end = at + length
    if (end - this.#start > packetBytesMax) {
      const fix = this.version === null ? '' : ": raise the Kafka topic's max.message.bytes"
      throw new MqttError(reasons.packetTooLarge, `a packet may have ${packetBytesMax} bytes${fix}`)
    }
    if (end > this.#end) return null
    this.lastBytes = end - this.#start
    if (end === this.#end) this.#use(noBytes, 0)
    else this.#start = end
    return new FieldReader(store, at, end)
  }

  #move(storeBytes: number): void {
    const store = Buffer.allocUnsafe(storeBytes)
    this.#use(store, this.#store.copy(store, 0, this.#start, this.#end))
  }

  #use(store: Buffer, filledBytes: number): void {
    this.#store = store
    this.#start = 0
    this.#end = filledBytes
  }
}
