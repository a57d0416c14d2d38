// AES-256-GCM in place, with the key of one file: by proto/native, or by node:crypto without it.

import { createCipheriv, createDecipheriv, type KeyObject } from 'node:crypto'
import { native } from '@samsa/proto/record/native'

const algorithm = 'aes-256-gcm'
export const tagBytes = 16

export interface FrameParts {
  readonly nonce: Buffer
  /** Authenticated, but not encrypted. */
  readonly associated: Buffer
  /** Overwritten with the result. */
  readonly bytes: Buffer
  readonly tag: Buffer
}

export class FrameCipher {
  readonly #key: Buffer
  readonly #aesGcm: typeof native.aesGcm

  constructor(key: KeyObject, { aesGcm } = native) {
    this.#key = key.export()
    this.#aesGcm = aesGcm
  }

  /** Also writes the tag. */
  encrypt({ nonce, associated, bytes, tag }: FrameParts): void {
    if (this.#aesGcm !== undefined) {
      this.#aesGcm(true, this.#key, nonce, associated, bytes, tag)
      return
    }
    const cipher = createCipheriv(algorithm, this.#key, nonce)
    cipher.setAAD(associated)
    cipher.update(bytes).copy(bytes)
    cipher.final()
    cipher.getAuthTag().copy(tag)
  }

  /** False if the frame fails authentication; its bytes must not be used then. */
  decrypt({ nonce, associated, bytes, tag }: FrameParts): boolean {
    if (this.#aesGcm !== undefined) {
      return this.#aesGcm(false, this.#key, nonce, associated, bytes, tag)
    }
    const decipher = createDecipheriv(algorithm, this.#key, nonce, { authTagLength: tagBytes })
    decipher.setAAD(associated)
    decipher.setAuthTag(tag)
    decipher.update(bytes).copy(bytes)
    try {
      decipher.final()
      return true
    } catch {
      // Node's error for a failed authentication has no code to test for.
      return false
    }
  }
}
