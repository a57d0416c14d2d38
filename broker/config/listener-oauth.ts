// The OAUTHBEARER config of a listener, from Kafka's sasl.oauthbearer.* keys (KIP-768). Pure. Only
// signed tokens are accepted, so a URL of the keys is required; a list of allowed URLs restricts
// it, like Kafka's system property org.apache.kafka.sasl.oauthbearer.allowed.urls.

import type { JaasModule } from './jaas.ts'
import type { ListenerValues } from './listener-values.ts'
import { parseOauthUrl } from './oauth-url.ts'
import { ConfigError } from './value.ts'

export interface OauthConfig {
  /** https:, http: on this machine, or file:. */
  readonly jwksUrl: string
  /** The trust store for the issuer's server; null: Node's own. */
  readonly trustedPath: string | null
  readonly trustedPassword: string | null
  /** Keys older than this are fetched again before use. */
  readonly refreshMs: number
  readonly retryBackoffMs: number
  readonly retryBackoffMaxMs: number
  /** Null: any issuer. */
  readonly expectedIssuer: string | null
  /** A token must name one of these audiences; if empty, it must name none. Null: any audience. */
  readonly expectedAudience: readonly string[] | null
  readonly clockSkewSeconds: number
  readonly scopeClaim: string
  readonly subClaim: string
}

const mechanism = 'OAUTHBEARER'
const key = (name: string) => `sasl.oauthbearer.${name}`
const waiverKey = (claim: string) => key(`allow.unverified.${claim}`)
export const allowedUrlsKey = 'samsa.sasl.oauthbearer.allowed.urls'

/** Throws a ConfigError for invalid settings; null if the mechanism is not enabled. */
export function readOauthConfig(
  values: ListenerValues,
  isOffered: boolean,
  modules: readonly JaasModule[],
): OauthConfig | null {
  const text = (name: string) => {
    const value = values.forMechanism(key(name), mechanism)
    return value === null || value === '' ? null : String(value)
  }
  const number = (name: string) => Number(values.forMechanism(key(name), mechanism) ?? 0)
  const audience = values.forMechanism(key('expected.audience'), mechanism)
  const audiences = audience !== null && typeof audience === 'object' ? audience : []
  const isWaived = (claim: string) => values.forMechanism(waiverKey(claim), mechanism) === true
  const [allowsAnyIssuer, allowsAnyAudience] = [isWaived('issuer'), isWaived('audience')]
  const allowed = values.list(allowedUrlsKey)
  const jwksUrl = text('jwks.endpoint.url')
  // Read even if the mechanism is disabled, so that a test can detect which keys are used.
  const rest = {
    ...trustStoreOf(modules),
    refreshMs: number('jwks.endpoint.refresh.ms'),
    retryBackoffMs: number('jwks.endpoint.retry.backoff.ms'),
    retryBackoffMaxMs: number('jwks.endpoint.retry.backoff.max.ms'),
    expectedIssuer: text('expected.issuer'),
    expectedAudience: audiences.length === 0 && allowsAnyAudience ? null : audiences,
    clockSkewSeconds: number('clock.skew.seconds'),
    scopeClaim: text('scope.claim.name') ?? 'scope',
    subClaim: text('sub.claim.name') ?? 'sub',
  }
  if (!isOffered) return null
  if (jwksUrl === null) {
    throw new ConfigError(
      `OAUTHBEARER needs the keys of the token issuer: set ${key('jwks.endpoint.url')}; ` +
        'tokens without a signature are not taken',
    )
  }
  checkUrl(jwksUrl, allowed)
  // Providers sign the tokens of all their tenants with the same keys.
  if (rest.expectedIssuer === null && !allowsAnyIssuer) {
    throw new ConfigError(
      'OAUTHBEARER would take the tokens of any issuer with these keys: set ' +
        `${key('expected.issuer')} to the claim iss of your tokens, or ${waiverKey('issuer')}=true`,
    )
  }
  return { jwksUrl, ...rest }
}

function checkUrl(url: string, allowed: readonly string[]): void {
  const name = key('jwks.endpoint.url')
  parseOauthUrl(name, url)
  if (allowed.includes(url)) return
  throw new ConfigError(
    `${name}=${url} is not in ${allowedUrlsKey}: add it there, letter by letter, if it is to ` +
      'be fetched',
  )
}

/** Options of the log-in module, as in Kafka. */
function trustStoreOf(modules: readonly JaasModule[]) {
  const found = modules.find(({ name }) => name.endsWith('.OAuthBearerLoginModule'))
  return {
    trustedPath: found?.options.get('ssl.truststore.location') ?? null,
    trustedPassword: found?.options.get('ssl.truststore.password') ?? null,
  }
}
