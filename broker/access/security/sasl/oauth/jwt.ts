// Verifies the JSON Web Tokens (RFC 7519) of OAUTHBEARER as Kafka does (KIP-768): signature, times,
// issuer and audience; then reads the user. jose checks signatures and claims. As RFC 8725 demands,
// the accepted algorithms are fixed, and only alg and kid of a token's header are used.

import { errors, type JWTHeaderParameters, type JWTPayload, jwtVerify } from 'jose'
import type { OauthConfig } from '../../../../config/listener-oauth.ts'
import { TokenError, type TokenVerifier } from './bearer.ts'
import type { Jwks } from './jwks.ts'

/**
 * Only algorithms with public keys: no `none`, and no HMAC, for which a public key could be abused
 * as the secret.
 */
const algorithms = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
]
/** Longest user name. */
const userLengthMax = 1024
/** The operator and its console are powerful, and some issuers let people choose their names. */
const reservedUsers = ['CN=samsa:operator', 'samsa:console']
/** The end of the year 9999; later times are invalid. */
const expirySecondsMax = 253_402_300_799

export function makeTokenVerifier(
  config: OauthConfig,
  jwks: Jwks,
  nowMs: () => number,
): TokenVerifier {
  const { expectedIssuer, expectedAudience, clockSkewSeconds, subClaim } = config
  const claims = {
    algorithms,
    clockTolerance: clockSkewSeconds,
    requiredClaims: ['exp', 'iat', subClaim],
    ...(expectedIssuer === null ? {} : { issuer: expectedIssuer }),
    ...(expectedAudience?.length ? { audience: [...expectedAudience] } : {}),
  }
  const keyFor = (header: JWTHeaderParameters) => jwks.keyFor(header)
  return async (token) => {
    try {
      const options = { ...claims, currentDate: new Date(nowMs()) }
      const { payload } = await jwtVerify(token, keyFor, options)
      return read(payload, config)
    } catch (error) {
      if (error instanceof TokenError) throw error
      if (error instanceof errors.JOSEError) throw new TokenError(reasonOf(error))
      // An error of node:crypto: a key of the set is unusable.
      throw new TokenError('the token could not be verified', { cause: error })
    }
  }
}

function read(
  payload: JWTPayload,
  { expectedAudience, scopeClaim, subClaim }: OauthConfig,
): { user: string; expiresAtMs: number } {
  // RFC 7519, section 4.1.3: the token is for another audience.
  if (payload.aud !== undefined && expectedAudience?.length === 0) {
    throw new TokenError('the token is for an audience, and no expected.audience is configured')
  }
  const user = payload[subClaim]
  if (typeof user !== 'string' || user.trim() === '' || user.length > userLengthMax) {
    throw new TokenError(`the claim ${subClaim} is not the name of a user`)
  }
  if (reservedUsers.includes(user.trim())) throw new TokenError('the name of the user is reserved')
  const scope = payload[scopeClaim]
  const isScope =
    scope === undefined ||
    typeof scope === 'string' ||
    (Array.isArray(scope) && scope.every((one) => typeof one === 'string' && one !== ''))
  if (!isScope)
    throw new TokenError(`the claim ${scopeClaim} is neither a text nor a list of texts`)
  // May have fractions (RFC 7519, NumericDate), which the protocol cannot express.
  const { exp = 0 } = payload
  if (exp > expirySecondsMax) throw new TokenError('the token is valid beyond all times')
  return { user: user.trim(), expiresAtMs: Math.floor(exp) * 1000 }
}

/** The messages of jose name claims and rules, but no values. */
function reasonOf({ code, message }: errors.JOSEError): string {
  return `${message} (${code})`
}
