// DescribeDelegationToken (key 41), versions 1-3: the tokens that the caller owns or may renew, and
// those that it has the right to see: DESCRIBE on the token, or DESCRIBE_TOKENS on its owner.
// KIP-48, KIP-373 (v3: the requester of the token).
// Differs from Kafka: nothing known.

import type { DelegationToken } from '@samsa/controller/image'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Handler } from './handler.ts'
import { callerOf } from './shared/asking.ts'
import { principalParts, principalText, tokenRequestError } from './shared/token-requests.ts'

export const describeDelegationToken: Handler<'describeDelegationToken'> = (
  request,
  services,
  context,
) => {
  const errorCode = tokenRequestError(services, context)
  if (errorCode !== errorCodes.NONE) return { errorCode, tokens: [] }
  const caller = callerOf(services, context)
  const requested = request.owners === null ? null : new Set(request.owners.map(principalText))
  const own = new Set([context.principal])
  const mayBeSeen = (token: DelegationToken) =>
    concerns(token, own) ||
    caller.mayQuietly('DESCRIBE', 'DELEGATION_TOKEN', token.tokenId) ||
    caller.mayQuietly('DESCRIBE_TOKENS', 'USER', token.owner)
  const tokens = [...services.delegationTokens.all()]
    .filter((token) => requested === null || concerns(token, requested))
    .filter(mayBeSeen)
    .map((token) => described(token, services.delegationTokens.hmacOf(token.tokenId)))
  return { errorCode, tokens }
}

/** A set, because a request may name up to a million principals. */
function concerns({ owner, renewers }: DelegationToken, of: ReadonlySet<string>): boolean {
  return of.has(owner) || renewers.some((one) => of.has(one))
}

function described(token: DelegationToken, hmac: Buffer) {
  const requester = principalParts(token.requester)
  return {
    ...principalParts(token.owner),
    tokenRequesterPrincipalType: requester.principalType,
    tokenRequesterPrincipalName: requester.principalName,
    issueTimestamp: token.issueTimestampMs,
    expiryTimestamp: token.expiryTimestampMs,
    maxTimestamp: token.maxTimestampMs,
    tokenId: token.tokenId,
    hmac,
    renewers: token.renewers.map(principalParts),
  }
}
