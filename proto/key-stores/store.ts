// What a JKS or PKCS12 file holds, and why one cannot be read. No error has a password or a key.

import type { KeyObject, X509Certificate } from 'node:crypto'

export interface Store {
  readonly keys: readonly StoredKey[]
  /** What Java trusts if this is a trust store. */
  readonly trusted: readonly X509Certificate[]
}

export interface StoredKey {
  /** Null if the password is wrong. */
  readonly open: (password: string | null) => Promise<KeyObject | null>
  /** The key's certificate, then its issuers. */
  readonly chainOf: (key: KeyObject) => readonly X509Certificate[]
}

/** The message continues a sentence that begins with the store's name. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
}

export const howToConvert =
  'write it anew with keytool -importkeystore -srckeystore FILE -destkeystore new.p12'

/** Both formats hash a password in this form. */
export function utf16BigEndian(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16()
}
