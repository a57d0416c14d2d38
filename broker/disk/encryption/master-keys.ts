// The master keys, which encrypt each file's own key. They come from a file with one key per line,
// `id = 32 bytes in base64`: the first is used for new segments, the others decrypt old ones. The
// file is read again for each new segment, and when an unknown key is requested.

import { createSecretKey, type KeyObject } from 'node:crypto'
import { asciiText, TextError } from '@samsa/base/text'
import type { Disk } from '../disk.ts'
import { keyBytes, keyIdBytesMax } from './file-header.ts'

export interface MasterKey {
  readonly id: string
  readonly key: KeyObject
}

/** The key file is invalid. The message never contains key material. */
export class KeyFileError extends Error {
  override readonly name = 'KeyFileError'
}

/** The state that another thread needs to use the same keys. */
export interface KnownKeys {
  readonly path: string
  readonly keys: readonly MasterKey[]
}

export class MasterKeys {
  readonly path: string
  readonly #disk: Pick<Disk, 'readFile'>
  readonly #onUnusable: (error: Error) => void
  /** Every key read so far, so that segments in use stay readable if their key is removed. */
  readonly #keys = new Map<string, KeyObject>()
  #newest: MasterKey
  /** The last error message about the key file, so that it is reported only once. */
  #lastError = ''

  /** Rejects with a KeyFileError, or the disk's error. */
  static async open(
    disk: Pick<Disk, 'readFile'>,
    path: string,
    onUnusable: (error: Error) => void,
  ): Promise<MasterKeys> {
    const keys = parseKeys(path, await disk.readFile(path))
    return new MasterKeys(disk, { path, keys }, onUnusable)
  }

  constructor(
    disk: Pick<Disk, 'readFile'>,
    { path, keys }: KnownKeys,
    onUnusable: (error: Error) => void,
  ) {
    const [newest] = keys
    if (newest === undefined) throw new KeyFileError(`${path} has no key`)
    this.path = path
    this.#disk = disk
    this.#onUnusable = onUnusable
    this.#newest = newest
    for (const { id, key } of keys) this.#keys.set(id, key)
  }

  get known(): KnownKeys {
    const others = Array.from(this.#keys, ([id, key]) => ({ id, key }))
    const keys = [this.#newest, ...others.filter(({ id }) => id !== this.#newest.id)]
    return { path: this.path, keys }
  }

  /** Returns the key for new files. */
  async newest(): Promise<MasterKey> {
    await this.#refresh()
    return this.#newest
  }

  async get(id: string): Promise<KeyObject | undefined> {
    if (!this.#keys.has(id)) await this.#refresh()
    return this.#keys.get(id)
  }

  /** Reads the key file again; keeps the current keys if it is unreadable or invalid. */
  async #refresh(): Promise<void> {
    try {
      const keys = parseKeys(this.path, await this.#disk.readFile(this.path))
      for (const { id, key } of keys) this.#requireSame(id, key)
      for (const { id, key } of keys) this.#keys.set(id, key)
      this.#newest = keys[0] ?? this.#newest
      this.#lastError = ''
    } catch (error) {
      const known = error instanceof Error ? error : new Error(String(error))
      if (known.message !== this.#lastError) this.#onUnusable(known)
      this.#lastError = known.message
    }
  }

  #requireSame(id: string, key: KeyObject): void {
    if (this.#keys.get(id)?.equals(key) !== false) return
    throw new KeyFileError(`${this.path} has another key "${id}" than before: give it a new id`)
  }
}

function textOf(path: string, content: Buffer): string {
  try {
    return asciiText(content)
  } catch (error) {
    throw error instanceof TextError ? new KeyFileError(`${path}: ${error.message}`) : error
  }
}

function parseKeys(path: string, content: Buffer): MasterKey[] {
  const keys: MasterKey[] = []
  for (const [index, line] of textOf(path, content).split('\n').entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue
    const [, id = '', text = ''] = /^\s*([\w.-]+)\s*=\s*([A-Za-z0-9+/]+=*)\s*$/.exec(line) ?? []
    const secret = Buffer.from(text, 'base64')
    if (id === '' || id.length > keyIdBytesMax || secret.length !== keyBytes) {
      const form = `an id of at most ${keyIdBytesMax} letters, = and ${keyBytes} bytes in base64`
      throw new KeyFileError(`line ${index + 1} of ${path} is not a key: expected ${form}`)
    }
    if (keys.some((known) => known.id === id)) {
      throw new KeyFileError(`${path} has two keys with the id "${id}"`)
    }
    keys.push({ id, key: createSecretKey(secret) })
  }
  if (keys.length === 0) throw new KeyFileError(`${path} has no key`)
  return keys
}
