// Converts a client's security to the bytes that a mirror keeps in the metadata, and back.

import type { ConnectionOptions } from 'node:tls'
import { type SourceAccess, sourceAccess } from '@samsa/proto/kafka/mirrors'
import { decodeVersioned, encodeVersioned } from '@samsa/proto/kafka/versioned'
import { extensionIn, logInByIssuer } from '../bearer-tokens.ts'
import { InputError } from '../client-error.ts'
import {
  type BearerLogIn,
  type ClientSecurity,
  clientMechanisms,
  type TokenEndpoint,
} from '../security.ts'

/** A file or a plain address of "this machine" would be the brokers', not the caller's. */
const noIssuer =
  'with OAUTHBEARER, the brokers fetch the tokens: give them an https: token endpoint, a client ' +
  'id and a secret'

/** Throws for an issuer or extensions, each `NAME=VALUE`, that a mirror cannot use. */
export function mirrorLogIn(
  { url: text, ...client }: Omit<TokenEndpoint, 'url'> & { readonly url: string },
  extensions: readonly string[],
): BearerLogIn {
  const url = URL.parse(text)
  if (url?.protocol !== 'https:') throw new InputError(noIssuer)
  return logInByIssuer({ ...client, url }, extensions.map(extensionIn))
}

export function encodeAccess(security: ClientSecurity): Buffer {
  const { logIn } = security
  const tls = security.tls && tlsFields(security.tls)
  if (logIn?.mechanism !== 'OAUTHBEARER') return encodeVersioned(sourceAccess, { tls, logIn }, 0)
  const { mechanism, issuer, extensions = [] } = logIn
  if (issuer?.url.protocol !== 'https:') throw new InputError(noIssuer)
  const { url, clientId: username, clientSecret: password, scope } = issuer
  const access = {
    tls,
    logIn: { mechanism, username, password, isToken: false },
    issuer: { url: url.href, scope, tls: tlsFields(issuer.tls), extensions: [...extensions] },
  }
  return encodeVersioned(sourceAccess, access, 0)
}

function tlsFields(tls: ConnectionOptions): NonNullable<SourceAccess['tls']> {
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
  const { tls, logIn, issuer } = decodeVersioned(sourceAccess, bytes)
  const security = { tls: tls && tlsOptions(tls), logIn: null }
  if (logIn === null) return security
  const mechanism = clientMechanisms.find((known) => known === logIn.mechanism)
  if (mechanism === undefined) throw new InputError('this broker does not know that mechanism')
  if (mechanism !== 'OAUTHBEARER') return { ...security, logIn: { ...logIn, mechanism } }
  const url = URL.parse(issuer?.url ?? '')
  if (issuer === null || url?.protocol !== 'https:') throw new InputError(noIssuer)
  const client = { clientId: logIn.username, clientSecret: logIn.password }
  const endpoint = { ...client, url, scope: issuer.scope, tls: tlsOptions(issuer.tls) }
  return { ...security, logIn: logInByIssuer(endpoint, issuer.extensions) }
}

function tlsOptions(fields: NonNullable<SourceAccess['tls']>): ConnectionOptions {
  const { checksHost, allowPartialTrustChain, ...texts } = fields
  return {
    ...Object.fromEntries(Object.entries(texts).filter(([, value]) => value.length > 0)),
    allowPartialTrustChain,
    ...(!checksHost && { checkServerIdentity: () => undefined }),
  }
}
