// The header of an encrypted file: the id of a master key, and the file's own key, encrypted with
// that master key. A plain segment never begins with these bytes, because it begins with an offset.

import {
  createCipheriv,
  createDecipheriv,
  createSecretKey,
  type KeyObject,
  randomBytes,
} from 'node:crypto'
import { crc32 } from 'node:zlib'

/**
 * The fields, with their sizes in bytes:
 * 'SAMSAENC' | version 1 | id's length 1 | id 64 | nonce 12 | encrypted key 32 | tag 16 | CRC-32 4
 */
const magic = Buffer.from('SAMSAENC')
const version = 1
const algorithm = 'aes-256-gcm'
export const keyBytes = 32
export const keyIdBytesMax = 64
const versionAt = magic.length
const idAt = versionAt + 2
const nonceAt = idAt + keyIdBytesMax
const keyAt = nonceAt + 12
const tagAt = keyAt + keyBytes
const checksumAt = tagAt + 16
export const fileHeaderBytes = checksumAt + 4

/** Also recognizes a truncated header. */
export function isEncrypted(start: Buffer): boolean {
  const known = Math.min(start.length, magic.length)
  return known > 0 && magic.compare(start, 0, known, 0, known) === 0
}

/** A new key for a file, and the file's header. */
export function makeFileKey(id: string, master: KeyObject): { key: KeyObject; header: Buffer } {
  const secret = randomBytes(keyBytes)
  const header = Buffer.alloc(fileHeaderBytes)
  magic.copy(header)
  header[versionAt] = version
  header[versionAt + 1] = header.write(id, idAt)
  randomBytes(keyAt - nonceAt).copy(header, nonceAt)
  const cipher = createCipheriv(algorithm, master, header.subarray(nonceAt, keyAt))
  cipher.setAAD(header.subarray(0, nonceAt))
  cipher.update(secret).copy(header, keyAt)
  cipher.final()
  cipher.getAuthTag().copy(header, tagAt)
  header.writeUInt32BE(crc32(header.subarray(0, checksumAt)), checksumAt)
  return { key: createSecretKey(secret), header }
}

/** The id of the master key; null if the header is damaged or has an unknown version. */
export function masterKeyId(header: Buffer): string | null {
  const checksum = crc32(header.subarray(0, checksumAt))
  if (header.readUInt32BE(checksumAt) !== checksum || header[versionAt] !== version) return null
  return header.toString('utf8', idAt, idAt + (header[versionAt + 1] ?? 0))
}

/** The file's key; null if it was not encrypted with `master`. */
export function openFileKey(header: Buffer, master: KeyObject): KeyObject | null {
  const nonce = header.subarray(nonceAt, keyAt)
  const decipher = createDecipheriv(algorithm, master, nonce, { authTagLength: 16 })
  decipher.setAAD(header.subarray(0, nonceAt))
  decipher.setAuthTag(header.subarray(tagAt, checksumAt))
  const secret = decipher.update(header.subarray(keyAt, tagAt))
  try {
    decipher.final()
    return createSecretKey(secret)
  } catch {
    return null
  }
}
