// Decrypts and verifies the parts of one PKCS12 store by a password (RFC 7292, 8018 and 9579), and
// owns its budget of iterations. A serving node reads renewed stores, so no derivation may block.

import {
  createDecipheriv,
  createHmac,
  getCipherInfo,
  hash,
  pbkdf2,
  timingSafeEqual,
} from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import forge from 'node-forge'
import type { Ber } from './ber.ts'
import { howToConvert, StoreError, utf16BigEndian } from './store.ts'

/** Of all key derivations of a store together; keytool asks for 350,000 at most. */
const iterationsMax = 20_000_000
const pbkdf2Id = '1.2.840.113549.1.5.12'
const pbes2Id = '1.2.840.113549.1.5.13'
const pbmac1Id = '1.2.840.113549.1.5.14'

const hashes: ReadonlyMap<string, string> = new Map([
  ['1.2.840.113549.2.5', 'md5'],
  ['1.3.14.3.2.26', 'sha1'],
  ...numbered('2.16.840.1.101.3.4.2', 1, ['sha256', 'sha384', 'sha512', 'sha224']),
  ...numbered('2.16.840.1.101.3.4.2', 5, ['sha512-224', 'sha512-256']),
  // The ids of HMAC with each hash.
  ...numbered('1.2.840.113549.2', 7, ['sha1', 'sha224', 'sha256', 'sha384', 'sha512']),
  ...numbered('1.2.840.113549.2', 12, ['sha512-224', 'sha512-256']),
])
const pbes2Ciphers: ReadonlyMap<string, string> = new Map([
  ['2.16.840.1.101.3.4.1.2', 'aes-128-cbc'],
  ['2.16.840.1.101.3.4.1.22', 'aes-192-cbc'],
  ['2.16.840.1.101.3.4.1.42', 'aes-256-cbc'],
  ['1.2.840.113549.3.7', 'des-ede3-cbc'],
  ['1.2.392.200011.61.1.1.1.2', 'camellia-128-cbc'],
  ['1.2.392.200011.61.1.1.1.3', 'camellia-192-cbc'],
  ['1.2.392.200011.61.1.1.1.4', 'camellia-256-cbc'],
  ['1.2.410.200046.1.1.2', 'aria-128-cbc'],
  ['1.2.410.200046.1.1.7', 'aria-192-cbc'],
  ['1.2.410.200046.1.1.12', 'aria-256-cbc'],
])
const oldCiphers: ReadonlyMap<string, { name: string; keyBytes: number }> = new Map([
  ['1.2.840.113549.1.12.1.3', { name: 'des-ede3-cbc', keyBytes: 24 }],
  ['1.2.840.113549.1.12.1.4', { name: 'des-ede-cbc', keyBytes: 16 }],
  ['1.2.840.113549.1.12.1.5', { name: 'rc2', keyBytes: 16 }],
  ['1.2.840.113549.1.12.1.6', { name: 'rc2', keyBytes: 5 }],
])
const purposes = { key: 1, iv: 2, mac: 3 } as const
const hashesPerTurn = 1_000
const macKeyBytesMax = 128

interface Derivation {
  readonly hashName: string
  /** Null and the empty password give different keys, and writers use either for none. */
  readonly password: string | null
  readonly salt: Buffer
  readonly iterations: number
}

export class PasswordKeys {
  #iterationsLeft = iterationsMax

  async verifies(macData: Ber, content: Buffer, password: string | null): Promise<boolean> {
    const { hashName, key } = await this.#macKey(macData, password)
    const mac = createHmac(hashName, key).update(content).digest()
    return timingSafeEqual(mac, macData.at(0).at(1).bytes)
  }

  async #macKey(macData: Ber, password: string | null) {
    const algorithm = macData.at(0).at(0)
    if (algorithm.at(0).objectId === pbmac1Id) {
      const derivation = algorithm.at(1).at(0)
      const keyBytes = derivation.at(1).at(2).count
      if (keyBytes > macKeyBytesMax) throw new RangeError('the key of the MAC is too long')
      const hashName = lookUp(hashes, algorithm.at(1).at(1))
      return { hashName, key: await this.#pbkdf2(derivation, password, keyBytes) }
    }
    const hashName = lookUp(hashes, algorithm)
    const iterations = macData.items[2]?.count ?? 1
    const how = { hashName, password, salt: macData.at(1).bytes, iterations }
    return { hashName, key: await this.#derive(how, 'mac', hash(hashName, '', 'buffer').length) }
  }

  /** With a wrong password it rejects, or gives random bytes. */
  async decrypt(algorithm: Ber, bytes: Buffer, password: string | null): Promise<Buffer> {
    const [first, second] = [algorithm.at(1).at(0), algorithm.at(1).at(1)]
    if (algorithm.at(0).objectId === pbes2Id) {
      const name = lookUp(pbes2Ciphers, second)
      const key = await this.#pbkdf2(first, password, getCipherInfo(name)?.keyLength ?? 0)
      return decipher(name, { key, iv: second.at(1).bytes }, bytes)
    }
    const { name, keyBytes } = lookUp(oldCiphers, algorithm)
    const how = { hashName: 'sha1', password, salt: first.bytes, iterations: second.count }
    const key = await this.#derive(how, 'key', keyBytes)
    return decipher(name, { key, iv: await this.#derive(how, 'iv', 8) }, bytes)
  }

  #pbkdf2(algorithm: Ber, password: string | null, keyBytes: number): Promise<Buffer> {
    if (algorithm.at(0).objectId !== pbkdf2Id) throw unsupported(algorithm)
    const parameters = algorithm.at(1)
    const iterations = parameters.at(1).count
    const hmac = parameters.items.slice(2).find((item) => item.isConstructed)
    const hashName = hmac === undefined ? 'sha1' : lookUp(hashes, hmac)
    this.#spend(iterations)
    return promisify(pbkdf2)(password ?? '', parameters.at(0).bytes, iterations, keyBytes, hashName)
  }

  /** RFC 7292, appendix B.2. node:crypto does not offer it, and node-forge's blocks. */
  async #derive(how: Derivation, purpose: keyof typeof purposes, length: number): Promise<Buffer> {
    const { hashName, password, salt, iterations } = how
    const blockBytes = /^sha(384|512)/.test(hashName) ? 128 : 64
    const filled = (bytes: Buffer) =>
      Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes, bytes)
    const secret = utf16BigEndian(password === null ? '' : `${password}\0`)
    const input = Buffer.concat([filled(salt), filled(secret)])
    let key = Buffer.alloc(0)
    while (key.length < length) {
      this.#spend(iterations)
      let part: Buffer = Buffer.concat([Buffer.alloc(blockBytes, purposes[purpose]), input])
      for (let round = 1; round <= iterations; round++) {
        part = hash(hashName, part, 'buffer')
        if (round % hashesPerTurn === 0) await setImmediate()
      }
      key = Buffer.concat([key, part])
      addToEachBlock(input, filled(part))
    }
    return key.subarray(0, length)
  }

  #spend(iterations: number): void {
    if (iterations < 1) throw new RangeError('a derivation has no iterations')
    this.#iterationsLeft -= iterations
    if (this.#iterationsLeft >= 0) return
    throw new StoreError(`needs more than ${iterationsMax} iterations: ${howToConvert}`)
  }
}

/** Adds `addend` + 1 to each block, as big-endian numbers of that length. */
function addToEachBlock(blocks: Buffer, addend: Buffer): void {
  for (let start = 0; start < blocks.length; start += addend.length) {
    let carry = 1
    for (let at = addend.length - 1; at >= 0; at--) {
      const sum = blocks.readUInt8(start + at) + addend.readUInt8(at) + carry
      blocks[start + at] = sum & 0xff
      carry = sum >> 8
    }
  }
}

function decipher(name: string, { key, iv }: { key: Buffer; iv: Buffer }, bytes: Buffer): Buffer {
  if (name !== 'rc2') {
    const cipher = createDecipheriv(name, key, iv)
    return Buffer.concat([cipher.update(bytes), cipher.final()])
  }
  // Node's OpenSSL has no RC2, the default for certificates in OpenSSL 1 and older Javas.
  const cipher = forge.rc2.createDecryptionCipher(key.toString('latin1'), key.length * 8)
  cipher.start(iv.toString('latin1'))
  cipher.update(forge.util.createBuffer(bytes.toString('latin1')))
  if (!cipher.finish()) throw new RangeError('the padding is wrong')
  return Buffer.from(cipher.output.getBytes(), 'latin1')
}

function lookUp<T>(table: ReadonlyMap<string, T>, algorithm: Ber): T {
  const found = table.get(algorithm.at(0).objectId)
  if (found === undefined) throw unsupported(algorithm)
  return found
}

function unsupported(algorithm: Ber): StoreError {
  const id = algorithm.at(0).objectId.slice(0, 100)
  return new StoreError(`uses the algorithm ${id}, which is not supported: ${howToConvert}`)
}

function numbered(prefix: string, first: number, names: readonly string[]): [string, string][] {
  return names.map((name, index) => [`${prefix}.${first + index}`, name])
}
