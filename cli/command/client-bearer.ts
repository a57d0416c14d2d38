// Reads the OAUTHBEARER settings of a client's file, in Kafka's names (KIP-768):
// `sasl.oauthbearer.token.endpoint.url` is a file with a token, or a token endpoint that needs a
// client id and secret. Errors show no value except the URL.

import type { ConnectionOptions } from 'node:tls'
import { parseOauthUrl } from '@samsa/broker/config/oauth-url'
import { IssuedTokens, tokenInFile } from '@samsa/kafka-client/bearer-tokens'
import type { BearerLogIn } from '@samsa/kafka-client/security'
import { UsageError } from '../errors.ts'

const endpointKey = 'sasl.oauthbearer.token.endpoint.url'
const clientIdKey = 'sasl.oauthbearer.client.credentials.client.id'
const clientSecretKey = 'sasl.oauthbearer.client.credentials.client.secret'
const scopeKey = 'sasl.oauthbearer.scope'
const handlerKey = 'sasl.login.callback.handler.class'

export const bearerKeys = [endpointKey, clientIdKey, clientSecretKey, scopeKey, handlerKey]

export interface BearerSettings {
  readonly settings: ReadonlyMap<string, string>
  /** Options of the login module in sasl.jaas.config. */
  readonly options: ReadonlyMap<string, string>
  /** Trusted authorities for the token endpoint's certificate. */
  readonly tls: ConnectionOptions
}

/** Throws an error that says which setting to change. */
export function readBearerLogIn({ settings, options, tls }: BearerSettings): BearerLogIn {
  // Java clients require this class name; it has no effect here.
  const handler = settings.get(handlerKey) ?? 'OAuthBearerLoginCallbackHandler'
  if (!/(^|\.)OAuthBearerLoginCallbackHandler$/.test(handler)) {
    throw new UsageError(`${handlerKey} cannot be a class of your own here`)
  }
  const endpoint = settings.get(endpointKey)
  if (endpoint === undefined) {
    throw new UsageError(`set ${endpointKey} to the issuer's URL, or to file:///... with a token`)
  }
  const url = parseOauthUrl(endpointKey, endpoint)
  const mechanism = 'OAUTHBEARER'
  if (url.protocol === 'file:') return { mechanism, token: () => tokenInFile(url) }
  const clientId = settings.get(clientIdKey) ?? options.get('clientId')
  const clientSecret = settings.get(clientSecretKey) ?? options.get('clientSecret')
  if (clientId === undefined || clientSecret === undefined) {
    throw new UsageError(
      `client credentials are missing: set ${clientIdKey} and ${clientSecretKey}, or clientId ` +
        'and clientSecret in sasl.jaas.config',
    )
  }
  const scope = settings.get(scopeKey) ?? options.get('scope') ?? null
  const tokens = new IssuedTokens({ url, clientId, clientSecret, scope, tls })
  return { mechanism, token: () => tokens.next() }
}
