// CreateDelegationToken (key 38), versions 1-3: creates a token with which a client can log in as
// its owner, by SCRAM (KIP-48). KIP-373 tokens for another owner, with the right CREATE_TOKENS on
// that user (v3).
// Differs from Kafka: an owner must be a user (INVALID_PRINCIPAL_TYPE), because clients log in as
// users; there are at most 1,000 tokens per requester and 50,000 in all (POLICY_VIOLATION).

import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController } from '../../shared/call-controller.ts'
import type { Services } from '../services.ts'
import type { Handler, RequestContext, RequestOf } from './handler.ts'
import { callerOf } from './shared/asking.ts'
import {
  boundedMs,
  noTime,
  principalParts,
  principalText,
  tokenRequestError,
} from './shared/token-requests.ts'

const timeoutMs = 60_000
const userType = 'User'

export const createDelegationToken: Handler<'createDelegationToken'> = async (
  request,
  services,
  context,
) => {
  const owner = ownerOf(request, context)
  const requester = principalParts(context.principal)
  const names = {
    ...principalParts(owner),
    tokenRequesterPrincipalType: requester.principalType,
    tokenRequesterPrincipalName: requester.principalName,
  }
  const failed = (errorCode: number) => ({ ...names, ...nothing, errorCode })
  const error = refusal(request, owner, services, context)
  if (error !== errorCodes.NONE) return failed(error)
  const { maxLifetimeMs, expiryTimeMs } = services.config().delegationTokens
  const result = await callController(services, timeoutMs, () =>
    services.controller.createDelegationToken({
      owner,
      requester: context.principal,
      renewers: request.renewers.map(principalText),
      maxLifetimeMs: boundedMs(request.maxLifetimeMs, maxLifetimeMs),
      renewPeriodMs: boundedMs(0, expiryTimeMs),
    }),
  )
  if (result.type === 'refused') return failed(errorCodes[result.outcome.error])
  const { token } = result.response
  if (token === null) return failed(errorCodes[result.response.error])
  const { tokenId, issueTimestampMs, expiryTimestampMs, maxTimestampMs } = token
  const hmac = services.delegationTokens.hmacOf(tokenId)
  const times = { issueTimestampMs, expiryTimestampMs, maxTimestampMs }
  return { ...names, ...times, errorCode: errorCodes.NONE, tokenId, hmac }
}

const nothing = {
  issueTimestampMs: noTime,
  expiryTimestampMs: noTime,
  maxTimestampMs: noTime,
  tokenId: '',
  hmac: Buffer.alloc(0),
}

function ownerOf(
  { ownerPrincipalType, ownerPrincipalName }: RequestOf<'createDelegationToken'>,
  { principal }: RequestContext,
): string {
  return ownerPrincipalName === null || ownerPrincipalName === ''
    ? principal
    : `${ownerPrincipalType}:${ownerPrincipalName}`
}

function refusal(
  { renewers }: RequestOf<'createDelegationToken'>,
  owner: string,
  services: Services,
  context: RequestContext,
): number {
  const error = tokenRequestError(services, context)
  if (error === errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED) return error
  const caller = callerOf(services, context, 'CreateDelegationToken')
  if (owner !== context.principal && !caller.may('CREATE_TOKENS', 'USER', owner)) {
    return errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED
  }
  const types = [...renewers, principalParts(owner)].map(({ principalType }) => principalType)
  if (types.some((type) => type !== userType)) return errorCodes.INVALID_PRINCIPAL_TYPE
  return error
}
