// The schema registry's listener. As for Kafka's clients, its security protocol says whether they
// must log in.

import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import { type HttpApi, HttpError } from '../../../network/http-api.ts'
import type { Peer } from '../../../network/protocol-server.ts'
import {
  ApiServer,
  type ApiServices,
  basicLogIn,
  hostNameOf,
  type ServedApi,
  userOf,
} from '../../../protocols/shared/api-server.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { refusalOf } from './api.ts'
import { bodyBytesMax } from './limits.ts'

type Services = ApiServices & Pick<BrokerServices, 'config' | 'logIn' | 'passwordLogIn'>

const mediaTypes = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
] as const

export function registryServer(services: Services, respond: HttpApi) {
  const api: ServedApi = {
    bodyBytesMax: () => bodyBytesMax,
    respond,
    admit: ({ headers }, peer) => logIn(services, headers, peer),
    refusal: refusalOf,
    contentType: (accept) => mediaTypes.find((type) => accept.includes(type)) ?? mediaTypes[0],
  }
  return new ApiServer(api, services)
}

async function logIn(services: Services, headers: IncomingHttpHeaders, peer: Peer) {
  const { passwordLogIn } = services
  const { authorization = '' } = headers
  const isOpen = services.config().listenerSecurity(peer.listener).sasl === null
  if (isOpen && !peer.isEncrypted) {
    if (passwordLogIn.isLocal(peer)) refusePublicName(hostNameOf(headers))
    return { principal: peer.certified }
  }
  if (isOpen && authorization === '' && !passwordLogIn.takesCertificate(peer))
    return { principal: peer.certified }
  const [, token] = /^bearer +(\S+)$/i.exec(authorization) ?? []
  if (token === undefined) return basicLogIn(passwordLogIn, headers, peer)
  const verify = services.logIn.tokenVerifierOf(peer.listener)
  if (verify !== null) return userOf(await passwordLogIn.byToken(peer, token, verify))
  throw new HttpError(401, 'tokens need a SASL listener with OAUTHBEARER: log in by password')
}

/** A page that makes its own name resolve to this machine could read, as it sends no Origin. */
function refusePublicName(name: string): void {
  if (isIP(name) !== 0 || /^[^.]*$|\.(localhost|internal)$/i.test(name)) return
  throw new HttpError(403, `this listener is on loopback: address it as localhost, not as ${name}`)
}
