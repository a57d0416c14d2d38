// OAuth2 tokens for the catalog's clients that cannot send a password with each request. A token
// has a user's name and an expiry, signed with a secret of the cluster and with what the cluster
// keeps of that user's password. So every broker accepts it, no token is stored, and a new password
// or the user's removal ends it. Without the secret, one could test passwords against a token.

import { createHmac } from 'node:crypto'
import { scramKey } from '@samsa/controller/security'
import { isSameSecret } from '../../access/security/digest.ts'
import { guest } from '../../access/security/password/log-in.ts'
import { TokenError, type TokenVerifier } from '../../access/security/sasl/oauth/bearer.ts'
import { scramMechanisms } from '../../access/security/sasl/scram.ts'
import { HttpError } from '../../network/http-api.ts'
import type { BrokerServices } from '../../protocols/shared/services.ts'

export type TokenServices = Pick<BrokerServices, 'clock' | 'config' | 'controller' | 'metadata'>

export const tokenPrefix = 'samsa.'
export const tokenLifetimeSeconds = 3_600

/** For a user without a password, the token is one that no broker accepts. */
export async function createToken(services: TokenServices, listener: string, user: string) {
  if (user !== '' && services.metadata().catalogSecret === '') {
    const { error, message } = await services.controller.createCatalogSecret()
    if (error !== 'NONE') throw new HttpError(503, `no token can be signed now: ${message}`)
  }
  const expiresAtMs = Math.round(services.clock.nowMs()) + tokenLifetimeSeconds * 1_000
  return tokenOf(services, listener, user, expiresAtMs) ?? `${tokenPrefix}none`
}

export function tokenVerifier(services: TokenServices, listener: string): TokenVerifier {
  return async (token) => {
    const [, name = '', expiry] = token.split('.')
    const user = Buffer.from(name, 'base64url').toString()
    const expiresAtMs = Number(expiry)
    if (!isSameSecret(token, tokenOf(services, listener, user, expiresAtMs) ?? '')) {
      throw new TokenError('the token is not signed with the current password of its user')
    }
    if (expiresAtMs > services.clock.nowMs()) return { user, expiresAtMs }
    throw new TokenError('the token has expired')
  }
}

function tokenOf(services: TokenServices, listener: string, user: string, expiresAtMs: number) {
  const { catalogSecret, scramCredentials, passwordHashes } = services.metadata()
  const secrets = [
    services.config().listenerSecurity(listener).sasl?.plainUsers.get(user),
    passwordHashes.get(user)?.digest.toString('base64'),
    ...Object.values(scramMechanisms).map(({ number: mechanism }) =>
      scramCredentials.get(scramKey({ name: user, mechanism }))?.serverKey.toString('base64'),
    ),
  ]
  // Everybody knows the password of guest, and could sign with it from another machine.
  if (user === guest || !secrets.some(Boolean) || catalogSecret === '') return null
  const claims = `${tokenPrefix}${Buffer.from(user).toString('base64url')}.${expiresAtMs}`
  const signed = JSON.stringify([claims, listener, secrets])
  return `${claims}.${createHmac('sha256', catalogSecret).update(signed).digest('base64url')}`
}
