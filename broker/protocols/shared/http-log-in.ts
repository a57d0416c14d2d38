// Logs in the caller of an HTTP request: by password, token or certificate. Throws HttpErrors.

import type { IncomingHttpHeaders } from 'node:http'
import type { Admission } from '../../access/security/admissions.ts'
import { hostNameOf, hostRefusal } from '../../access/security/http/origins.ts'
import {
  guest,
  type LogInOutcome,
  type PasswordLogIn,
} from '../../access/security/password/log-in.ts'
import type { TokenVerifier } from '../../access/security/sasl/oauth/bearer.ts'
import { isLoopback } from '../../config/checks.ts'
import { HttpError } from '../../network/http-api.ts'
import type { Peer } from '../../network/protocol-server.ts'
import type { BrokerServices } from './services.ts'

export type LogInServices = Pick<BrokerServices, 'config' | 'logIn' | 'passwordLogIn'>

export interface HttpUser {
  readonly principal: string
  /** Missing on a listener without log-ins. */
  readonly admission?: Admission
}

/**
 * As for Kafka's clients, the listener's security protocol says whether callers must log in.
 * `ownVerifier` is for a token that the API itself has given out.
 */
export async function listenerLogIn(
  services: LogInServices,
  headers: IncomingHttpHeaders,
  peer: Peer,
  ownVerifier?: TokenVerifier,
): Promise<HttpUser> {
  const { passwordLogIn } = services
  const { authorization = '' } = headers
  const isOpen = services.config().listenerSecurity(peer.listener).sasl === null
  if (isOpen && !peer.isEncrypted) {
    const refusal = passwordLogIn.isLocal(peer) ? hostRefusal(headers) : null
    if (refusal !== null) throw new HttpError(403, refusal)
    return { principal: peer.certified }
  }
  if (isOpen && authorization === '' && !passwordLogIn.takesCertificate(peer))
    return { principal: peer.certified }
  const [, token] = /^bearer +(\S+)$/i.exec(authorization) ?? []
  if (token === undefined) return basicLogIn(passwordLogIn, headers, peer)
  const verify = ownVerifier ?? services.logIn.tokenVerifierOf(peer.listener)
  if (verify !== null) return userOf(await passwordLogIn.byToken(peer, token, verify))
  throw new HttpError(401, 'tokens need a SASL listener with OAUTHBEARER: log in by password')
}

/** Logs in by Basic authentication, or else by the certificate. */
export async function basicLogIn(logIn: PasswordLogIn, headers: IncomingHttpHeaders, peer: Peer) {
  const [, encoded = ''] = /^basic +(\S+)$/i.exec(headers.authorization ?? '') ?? []
  const [, user, password = ''] =
    /^([^:]+):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? []
  if (user === undefined) {
    if (logIn.takesCertificate(peer)) return userOf(await logIn.byCertificate(peer))
    throw new HttpError(401, 'log in by Basic authentication')
  }
  // A page can make its own name resolve to this machine, and knows this password.
  if (user === guest && password.startsWith(guest) && !isLoopback(hostNameOf(headers))) {
    throw new HttpError(401, 'guest can only log in at localhost')
  }
  return userOf(await logIn.byPassword(peer, { mechanism: 'Basic', user, password }))
}

function userOf(outcome: LogInOutcome): HttpUser {
  if (outcome.type === 'accepted') return outcome
  if (outcome.type === 'busy') throw new HttpError(503, 'too many log-ins are waiting: try again')
  throw loginFailed()
}

export const loginFailed = () => new HttpError(401, 'Login failed')
