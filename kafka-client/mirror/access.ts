// Converts a client's security to the bytes that a mirror keeps in the metadata, and back.

import type { ConnectionOptions } from 'node:tls'
import { type SourceAccess, sourceAccess } from '@samsa/proto/kafka/mirrors'
import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { InputError } from '../client-error.ts'
import { type ClientSecurity, clientMechanisms } from '../security.ts'

const unsupported = 'a mirror logs in by SCRAM, PLAIN or a certificate'

export function encodeAccess({ tls, logIn }: ClientSecurity): Buffer {
  if (logIn?.mechanism === 'OAUTHBEARER') throw new InputError(`${unsupported}, not by OAUTHBEARER`)
  return encodeVersioned(sourceAccess, { tls: tls && tlsFields(tls), logIn }, 0)
}

function tlsFields(tls: ConnectionOptions): SourceAccess['tls'] {
  const pem = (text: unknown) => Buffer.from(typeof text === 'string' ? text : '')
  return {
    ca: pem(tls.ca),
    crl: [tls.crl ?? []].flat().map(pem),
    allowPartialTrustChain: tls.allowPartialTrustChain === true,
    key: pem(tls.key),
    cert: pem(tls.cert),
    passphrase: tls.passphrase ?? '',
    minVersion: tls.minVersion ?? '',
    maxVersion: tls.maxVersion ?? '',
    ciphers: tls.ciphers ?? '',
    checksHost: tls.checkServerIdentity === undefined,
  }
}

export function decodeAccess(bytes: Buffer): ClientSecurity {
  const { tls, logIn } = decodeVersioned(sourceAccess, bytes)
  const security = { tls: tls && tlsOptions(tls), logIn: null }
  if (logIn === null) return security
  const mechanism = clientMechanisms.find((known) => known === logIn.mechanism)
  if (mechanism === undefined || mechanism === 'OAUTHBEARER') throw new InputError(unsupported)
  return { ...security, logIn: { ...logIn, mechanism } }
}

function tlsOptions(fields: NonNullable<SourceAccess['tls']>): ConnectionOptions {
  const { checksHost, allowPartialTrustChain, ...texts } = fields
  return {
    ...Object.fromEntries(Object.entries(texts).filter(([, value]) => value.length > 0)),
    allowPartialTrustChain,
    ...(!checksHost && { checkServerIdentity: () => undefined }),
  }
}
