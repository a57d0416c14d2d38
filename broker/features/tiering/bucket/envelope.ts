// The header of every object, which proves that its content is what was written under its key: by a
// CRC-32C, or by AES-256-GCM with a key of the object's own. Never writes plain bytes if a key file
// is set.

import { createCipheriv, createDecipheriv, type KeyObject } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { crc32c } from '@samsa/proto/record/crc32c'
import {
  fileHeaderBytes,
  makeFileKey,
  masterKeyId,
  openFileKey,
} from '../../../disk/encryption/file-header.ts'
import { MasterKeys } from '../../../disk/encryption/master-keys.ts'
import { BucketError, ObjectError } from './bucket.ts'
import { messageOf } from './messages.ts'

/**
 * The fields, with their sizes in bytes:
 * 'SAMSAOBJ' | version 1 | 'P' | CRC-32C 4 | content
 * 'SAMSAOBJ' | version 1 | 'E' | header of an encrypted file 138 | tag 16 | encrypted content
 * The checksum and the tag cover the first three fields, the object's key and the content.
 */
const magic = Buffer.from('SAMSAOBJ')
const version = 1
const plainStart = Buffer.from([...magic, version, 'P'.charCodeAt(0)])
const encryptedStart = Buffer.from([...magic, version, 'E'.charCodeAt(0)])
const startBytes = plainStart.length
const plainAt = startBytes + 4
const authTagLength = 16
const tagAt = startBytes + fileHeaderBytes
const encryptedAt = tagAt + authTagLength
const algorithm = 'aes-256-gcm'
/** Constant, because each key encrypts only once. */
const nonce = Buffer.alloc(12)
const keyConfig = 'samsa.bucket.encryption.key.file'

export function checksumOf(parts: readonly Buffer[]): number {
  return parts.reduce((sum, part) => (part.length > 0 ? crc32c(part, 0, part.length, sum) : sum), 0)
}

/** Of a sound object; empty for a plain one. */
export function keyIdOf(stored: Buffer): string {
  if (!stored.subarray(0, startBytes).equals(encryptedStart)) return ''
  return masterKeyId(stored.subarray(startBytes, tagAt)) ?? ''
}

export class Envelope {
  readonly #keyFile: string | null
  #keys: MasterKeys | undefined

  constructor(keyFile: string | null) {
    this.#keyFile = keyFile
  }

  /** Those that the key file has now. */
  async keyIds(): Promise<string[]> {
    if (this.#keyFile === null) return []
    return (await readKeys(this.#keyFile)).known.keys.map(({ id }) => id)
  }

  /** Without encryption, the result includes the given parts themselves. */
  async seal(key: string, parts: readonly Buffer[]): Promise<Buffer[]> {
    if (this.#keyFile === null) {
      const header = Buffer.concat([plainStart], plainAt)
      header.writeUInt32BE(checksumOf([plainStart, Buffer.from(key), ...parts]), startBytes)
      return [header, ...parts]
    }
    this.#keys ??= await readKeys(this.#keyFile)
    const master = await this.#keys.newest()
    const own = makeFileKey(master.id, master.key)
    const cipher = createCipheriv(algorithm, own.key, nonce, { authTagLength })
    cipher.setAAD(Buffer.concat([encryptedStart, Buffer.from(key)]))
    const encrypted = parts.map((part) => cipher.update(part))
    cipher.final()
    return [Buffer.concat([encryptedStart, own.header, cipher.getAuthTag()]), ...encrypted]
  }

  /** Without encryption, the result is a view of `stored`. */
  async open(key: string, stored: Buffer): Promise<Buffer> {
    if (stored.length < plainAt || !magic.equals(stored.subarray(0, magic.length))) {
      throw damaged(key, "it does not begin with Samsa's header")
    }
    const found = stored.readUInt8(magic.length)
    if (found > version) {
      throw new BucketError(`the object ${key} has the newer format ${found}: upgrade Samsa`)
    }
    const start = stored.subarray(0, startBytes)
    if (start.equals(encryptedStart)) return this.#decrypt(key, stored)
    const content = stored.subarray(plainAt)
    const checksum = checksumOf([start, Buffer.from(key), content])
    if (start.equals(plainStart) && checksum === stored.readUInt32BE(startBytes)) return content
    throw damaged(key, 'its checksum differs')
  }

  async #decrypt(key: string, stored: Buffer): Promise<Buffer> {
    if (stored.length < encryptedAt) throw damaged(key, 'it ends inside its header')
    const own = await this.#ownKey(key, stored.subarray(startBytes, tagAt))
    const decipher = createDecipheriv(algorithm, own, nonce, { authTagLength })
    decipher.setAAD(Buffer.concat([encryptedStart, Buffer.from(key)]))
    decipher.setAuthTag(stored.subarray(tagAt, encryptedAt))
    const content = decipher.update(stored.subarray(encryptedAt))
    try {
      decipher.final()
      return content
    } catch {
      throw damaged(key, 'it was changed or renamed after its encryption')
    }
  }

  async #ownKey(key: string, header: Buffer): Promise<KeyObject> {
    const id = masterKeyId(header)
    if (id === null) throw damaged(key, 'the checksum of its header differs')
    const path = this.#keyFile
    if (path === null) throw lacksKey(key, id, `: set ${keyConfig} to a file with that key`)
    this.#keys ??= await readKeys(path)
    // MasterKeys ignores a file that has become invalid; reading it anew tells what is wrong.
    const master = (await this.#keys.get(id)) ?? (await (await readKeys(path)).get(id))
    if (master === undefined) throw lacksKey(key, id, `: add that key to ${path}`)
    const own = openFileKey(header, master)
    if (own !== null) return own
    throw lacksKey(key, id, `, but ${path} has another of that id: restart with the original`)
  }
}

async function readKeys(path: string): Promise<MasterKeys> {
  try {
    // Uploads go on with the known keys if the file becomes unusable later.
    return await MasterKeys.open({ readFile: async () => readFileSync(path) }, path, () => {})
  } catch (cause) {
    throw new BucketError(`${keyConfig} cannot be used: ${messageOf(cause)}`, { cause })
  }
}

function damaged(key: string, reason: string): BucketError {
  return new ObjectError(`the object ${key} is damaged: ${reason}`, { key, defect: 'damaged' })
}

function lacksKey(key: string, id: string, fix: string): BucketError {
  const message = `the object ${key} is encrypted with the key "${id}"${fix}`
  return new ObjectError(message, { key, defect: 'key' })
}
