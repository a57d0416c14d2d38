// The one reader of key stores and trust stores, for nodes and commands: PEM, JKS or PKCS12, told
// apart by their content. Opens no files; loads the code for JKS and PKCS12 for the first of them.

import { createPrivateKey, type X509Certificate } from 'node:crypto'
import { pemText, TextError, trustOf } from '@samsa/base/text'
import { howToConvert, type Store, StoreError } from './store.ts'

/** Java's own store of all public authorities has 0.2 MB. */
export const storeBytesMax = 4 * 1024 * 1024

export interface StoreFile {
  /** Its path or its setting, for messages. */
  readonly name: string
  readonly bytes: Buffer
  readonly password: string | null
}

/** Options of node:tls. */
export interface KeyOptions {
  readonly key: string
  readonly cert: string
  readonly passphrase?: string
}

/** Options of node:tls. `ca` is never empty, or Node would trust its built-in authorities. */
export interface TrustOptions {
  readonly ca: string
  readonly crl?: string[]
  readonly allowPartialTrustChain?: boolean
}

const pemCertificate = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/

/** The authorities in a key store are shown to peers, never trusted. Rejects with a StoreError. */
export function readKeyStore(
  file: StoreFile,
  keyPassword: string | null,
  warn: (warning: string) => void,
): Promise<KeyOptions> {
  return named(file, async () => {
    const store = await openStore(file, 'ssl.keystore.password')
    if (store === null) return pemKey(pemText(file.bytes), keyPassword ?? file.password)
    const [first, ...others] = store.keys
    if (first === undefined) throw new StoreError('has no private key: is it the trust store?')
    // keytool protects a key in PKCS12 by the store's password, whatever -keypass says.
    const key =
      (keyPassword ? await first.open(keyPassword) : null) ??
      (await first.open(file.password || null))
    if (key === null) throw lockedKey()
    const chain = first.chainOf(key)
    if (chain[0] === undefined) throw new StoreError('has no certificate for its key')
    if (others.length > 0) {
      const subject = JSON.stringify(chain[0].subject)
      warn(
        `${file.name} has ${store.keys.length} keys, and only that of ${subject} is used: ` +
          'remove those that you do not want with keytool -delete',
      )
    }
    const cert = chain.map((one) => one.toString()).join('')
    return { key: key.export({ type: 'pkcs8', format: 'pem' }), cert }
  })
}

function pemKey(pem: string, password: string | null): KeyOptions {
  if (!/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(pem)) throw lacks('private key')
  if (!pemCertificate.test(pem)) throw lacks('certificate')
  try {
    createPrivateKey({ key: pem, passphrase: password ?? '' })
  } catch (error) {
    throw pem.includes('ENCRYPTED') ? lockedKey() : error
  }
  return { key: pem, cert: pem, ...(password === null ? {} : { passphrase: password }) }
}

/** Rejects with a StoreError. */
export function readTrustStore(file: StoreFile): Promise<TrustOptions> {
  return named(file, async () => {
    const store = await openStore(file, 'ssl.truststore.password')
    if (store === null) {
      const pem = pemText(file.bytes)
      if (!pemCertificate.test(pem)) throw lacks('certificate')
      return trustOf(pem)
    }
    if (store.trusted.length === 0) {
      throw new StoreError('has no trusted certificate: add one with keytool -importcert')
    }
    return { ca: store.trusted.map(anchorOf).join(''), allowPartialTrustChain: true }
  })
}

/** What `openssl x509 -addtrust anyExtendedKeyUsage` appends to a certificate. */
const trustedForAnyUse = Buffer.from('300830060604551d2500', 'hex')

/**
 * Java trusts an intermediate authority without its root. Node's servers do not pass on
 * allowPartialTrustChain, but OpenSSL does the same for a certificate that is marked as trusted.
 */
export function anchorOf({ raw }: X509Certificate): string {
  const body = Buffer.concat([raw, trustedForAnyUse]).toString('base64')
  const label = 'TRUSTED CERTIFICATE'
  return pemText(Buffer.from(`-----BEGIN ${label}-----${body}-----END ${label}-----`))
}

/** Null for any other content, which can only be PEM. */
async function openStore({ bytes, password }: StoreFile, setting: string): Promise<Store | null> {
  const start = bytes.toString('hex', 0, 10)
  if (start.startsWith('cececece')) throw new StoreError(`is a JCEKS store: ${howToConvert}`)
  const isJks = start.startsWith('feedfeed')
  // A sequence of any length that begins with the version, 3.
  if (!isJks && !/^30(..){1,5}020103/.test(start)) return null
  if (bytes.length > storeBytesMax) {
    throw new StoreError(`has more than ${storeBytesMax} bytes: remove the entries not in use`)
  }
  const read = isJks ? (await import('./jks.ts')).readJks : (await import('./pkcs12.ts')).readPkcs12
  const store = await read(bytes, password || null)
  if (store !== null) return store
  throw new StoreError(
    password ? `does not open with ${setting}: correct it` : `needs a password: set ${setting}`,
  )
}

function lacks(what: string): StoreError {
  return new StoreError(`has no ${what} in PEM form`)
}

function lockedKey(): StoreError {
  return new StoreError('has a key that does not open: set ssl.key.password to its password')
}

async function named<T>({ name }: StoreFile, read: () => Promise<T>): Promise<T> {
  try {
    return await read()
  } catch (cause) {
    if (cause instanceof StoreError) throw new StoreError(`${name} ${cause.message}`)
    if (cause instanceof TextError) throw new StoreError(`${name}: ${cause.message}`)
    throw new StoreError(`${name} is damaged or incomplete: copy it again`, { cause })
  }
}
