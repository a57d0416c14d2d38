// ExpireDelegationToken (key 40), versions 1-2: sets the expiry of a token, or deletes it at once
// for a negative time; allowed for its owner and its renewers (KIP-48). Existing sessions keep the
// expiry they had at log-in.
// Differs from Kafka: nothing known.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController } from '../../shared/call-controller.ts'
import type { Handler } from './handler.ts'
import { noTime, tokenRequestError } from './shared/token-requests.ts'

const timeoutMs = 60_000

export const expireDelegationToken: Handler<'expireDelegationToken'> = async (
  { hmac, expiryTimePeriodMs },
  services,
  context,
) => {
  const failed = (errorCode: number) => ({ errorCode, expiryTimestampMs: noTime })
  const error = tokenRequestError(services, context)
  if (error !== errorCodes.NONE) return failed(error)
  const tokenId = services.delegationTokens.idOf(hmac)
  if (tokenId === undefined) return failed(errorCodes.DELEGATION_TOKEN_NOT_FOUND)
  const result = await callController(services, timeoutMs, () =>
    services.controller.expireDelegationToken({
      tokenId,
      requester: context.principal,
      expiryPeriodMs: expiryTimePeriodMs,
    }),
  )
  if (result.type === 'refused') return failed(errorCodes[result.outcome.error])
  const { error: outcome, token } = result.response
  if (token === null) return failed(errorCodes[outcome])
  return {
    errorCode: errorCodes.NONE,
    expiryTimestampMs: expiryTimePeriodMs < 0 ? expiryTimePeriodMs : token.expiryTimestampMs,
  }
}
