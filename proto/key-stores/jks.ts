// Reads Java's own store format, JKS: a list of entries, then SHA-1 of the password and the list.

import { createPrivateKey, hash, timingSafeEqual, X509Certificate } from 'node:crypto'
import { Ber } from './ber.ts'
import { type Store, type StoredKey, utf16BigEndian } from './store.ts'

const sha1Bytes = 20
const keyTag = 1
const certificateTag = 2
/** Part of the format. */
const checksumSalt = Buffer.from('Mighty Aphrodite')

/** Null if the password is wrong. Without one the checksum is not verified, as in Java. */
export function readJks(bytes: Buffer, password: string | null): Store | null {
  const body = bytes.subarray(0, -sha1Bytes)
  const store = readEntries(body)
  if (password === null) return store
  const checksum = sha1(utf16BigEndian(password), checksumSalt, body)
  return timingSafeEqual(checksum, bytes.subarray(-sha1Bytes)) ? store : null
}

function readEntries(body: Buffer): Store {
  let at = 0
  const take = (length: number) => {
    if (length > body.length - at) throw new RangeError('the store ends early')
    at += length
    return body.subarray(at - length, at)
  }
  const number = () => take(4).readUInt32BE()
  const skipText = () => take(take(2).readUInt16BE())
  const version = take(8).readUInt32BE(4)
  const certificate = () => {
    // Its type, which is X.509.
    if (version > 1) skipText()
    return new X509Certificate(take(number()))
  }
  const keys: StoredKey[] = []
  const trusted: X509Certificate[] = []
  for (let entries = number(); entries > 0; entries--) {
    const tag = number()
    // The alias and the date.
    skipText()
    take(8)
    if (tag === certificateTag) {
      trusted.push(certificate())
      continue
    }
    if (tag !== keyTag) throw new RangeError('an entry is of no known type')
    const sealed = Ber.parse(take(number())).at(1).bytes
    const chain: X509Certificate[] = []
    for (let left = number(); left > 0; left--) chain.push(certificate())
    keys.push({ open: async (password) => openKey(sealed, password ?? ''), chainOf: () => chain })
    trusted.push(...chain.slice(0, 1))
  }
  return { keys, trusted }
}

/** A salt, the key XORed with a chain of hashes, and a checksum. */
function openKey(sealed: Buffer, password: string) {
  const secret = utf16BigEndian(password)
  const key = Buffer.from(sealed.subarray(sha1Bytes, -sha1Bytes))
  let mask = sealed.subarray(0, sha1Bytes)
  for (const [at, byte] of key.entries()) {
    if (at % sha1Bytes === 0) mask = sha1(secret, mask)
    key[at] = byte ^ mask.readUInt8(at % sha1Bytes)
  }
  if (!timingSafeEqual(sha1(secret, key), sealed.subarray(-sha1Bytes))) return null
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' })
}

function sha1(...parts: Buffer[]): Buffer {
  return hash('sha1', Buffer.concat(parts), 'buffer')
}
