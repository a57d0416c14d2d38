// Values of ASN.1 in BER, parsed by node-forge. Whatever is missing or of another type throws.

import forge from 'node-forge'

export class Ber {
  readonly #value: forge.asn1.Asn1

  static parse(bytes: Buffer): Ber {
    return new Ber(forge.asn1.fromDer(bytes.toString('latin1')))
  }

  private constructor(value: forge.asn1.Asn1) {
    this.#value = value
  }

  get isConstructed(): boolean {
    return this.#value.constructed
  }

  get items(): Ber[] {
    const { value } = this.#value
    if (typeof value === 'string') throw new RangeError('a list is expected')
    return value.map((item) => new Ber(item))
  }

  at(index: number): Ber {
    const item = this.items[index]
    if (item === undefined) throw new RangeError('a list is too short')
    return item
  }

  /** Bouncy Castle and NSS write a string in pieces. */
  get bytes(): Buffer {
    const { value } = this.#value
    if (typeof value === 'string') return Buffer.from(value, 'latin1')
    return Buffer.concat(this.items.map((piece) => piece.bytes))
  }

  get objectId(): string {
    return forge.asn1.derToOid(forge.util.createBuffer(this.bytes.toString('latin1')))
  }

  get count(): number {
    return this.bytes.readUIntBE(0, this.bytes.length)
  }

  get der(): Buffer {
    return Buffer.from(forge.asn1.toDer(this.#value).getBytes(), 'latin1')
  }
}
