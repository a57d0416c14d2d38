// How clients log in on a listener. OAuth has fields of its own in v1beta2, and is a custom type
// with options in JAAS in v1.

import { parseJaas } from '@samsa/broker/config/jaas'
import { ConfigError } from '@samsa/broker/config/value'
import { compact, type Fields, type PlainObject } from './fields.ts'

/** Our fields, which are those of v1beta2, with their names in JAAS. */
const jaasNames = {
  validIssuerUri: 'oauth.valid.issuer.uri',
  jwksEndpointUri: 'oauth.jwks.endpoint.uri',
  jwksRefreshSeconds: 'oauth.jwks.refresh.seconds',
  checkAudience: 'oauth.check.audience',
  clientId: 'oauth.client.id',
  userNameClaim: 'oauth.username.claim',
  checkAccessTokenType: 'oauth.check.access.token.type',
} as const
/** Without these no further token is accepted. */
const harmless = /timeout|retr(y|ies)|metrics|fail\.?fast|header|pause|enablePlain|^unsecured/i

/** Undefined if it has no counterpart. */
export function authenticationOf(fields: Fields): PlainObject | undefined {
  const type = fields.text('type')
  if (type === 'tls' || type === 'scram-sha-512') return { type }
  if (type === 'custom') return customOauthOf(fields)
  const oauth = type === 'oauth' ? oauthOf(fields, (name) => name) : undefined
  if (oauth === undefined) return undefined
  const tlsTrustedCertificates = fields.parts('tlsTrustedCertificates').map((one) => {
    if (one.has('pattern')) one.report('error', 'pattern', 'name each file by certificate')
    return one.copy('secretName', 'certificate')
  })
  const session = fields.copy('maxSecondsWithoutReauthentication')
  return compact({ ...oauth, ...session, tlsTrustedCertificates })
}

function customOauthOf(fields: Fields): PlainObject | undefined {
  const config = fields.part('listenerConfig')
  const handler = config.text('oauthbearer.sasl.server.callback.handler.class')
  const mechanisms = config.text('sasl.enabled.mechanisms')?.toUpperCase() ?? ''
  const isOauth =
    fields.take('sasl') === true &&
    mechanisms.includes('OAUTHBEARER') &&
    handler === 'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler'
  const oauth = isOauth ? oauthOf(jaasOptions(config), (name) => jaasNames[name]) : undefined
  if (oauth === undefined) return undefined
  if (mechanisms.includes(',')) config.leave('sasl.enabled.mechanisms', 'only OAUTHBEARER is kept')
  const key = 'connections.max.reauth.ms'
  const sessionMs = Number(config.text(`oauthbearer.${key}`) ?? config.text(key) ?? 0)
  const seconds = sessionMs === 0 ? undefined : Math.max(1, Math.floor(sessionMs / 1000))
  return compact({ ...oauth, maxSecondsWithoutReauthentication: seconds })
}

function jaasOptions(config: Fields): Fields {
  const key = 'oauthbearer.sasl.jaas.config'
  try {
    return config.part(key, Object.fromEntries(parseJaas(config.text(key) ?? '')[0]?.options ?? []))
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    config.report('error', key, error.message)
    return config.part(key, {})
  }
}

function oauthOf(fields: Fields, keyOf: (name: keyof typeof jaasNames) => string) {
  const text = (name: keyof typeof jaasNames) => fields.text(keyOf(name))
  const [validIssuerUri, jwksEndpointUri] = [text('validIssuerUri'), text('jwksEndpointUri')]
  if (validIssuerUri === undefined || !jwksEndpointUri?.startsWith('https:')) return undefined
  for (const key of fields.keys) if (harmless.test(key)) fields.leave(key, 'has no counterpart')
  if (text('checkAccessTokenType') !== 'false') {
    const why = 'the claim typ is not checked: give access tokens an audience of their own'
    fields.report('less safe', keyOf('checkAccessTokenType'), why)
  }
  if (text('userNameClaim')?.startsWith('[')) {
    fields.report('error', keyOf('userNameClaim'), 'cannot be a path: name a top-level claim')
  }
  const checkAudience = text('checkAudience')?.toLowerCase() === 'true'
  if (!checkAudience) {
    fields.report('note', '', 'tokens with an audience are refused: set checkAudience and clientId')
    fields.leave(keyOf('clientId'), 'is used only with checkAudience')
  }
  const refresh = text('jwksRefreshSeconds')
  return {
    type: 'oauth',
    validIssuerUri,
    jwksEndpointUri,
    jwksRefreshSeconds: refresh && Number(refresh),
    userNameClaim: text('userNameClaim'),
    ...(checkAudience && { checkAudience, clientId: text('clientId') ?? '' }),
  }
}
