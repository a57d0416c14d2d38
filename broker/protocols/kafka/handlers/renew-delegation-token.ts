// RenewDelegationToken (key 39), versions 1-2: extends the lifetime of a token, up to its maximum;
// allowed for its owner and its renewers (KIP-48).
// Differs from Kafka: if delegation tokens are disabled, the error is
// DELEGATION_TOKEN_AUTH_DISABLED.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { callController } from '../../shared/call-controller.ts'
import type { Handler } from './handler.ts'
import { boundedMs, noTime, tokenRequestError } from './shared/token-requests.ts'

const timeoutMs = 60_000

export const renewDelegationToken: Handler<'renewDelegationToken'> = async (
  { hmac, renewPeriodMs },
  services,
  context,
) => {
  const failed = (errorCode: number) => ({ errorCode, expiryTimestampMs: noTime })
  const error = tokenRequestError(services, context)
  if (error !== errorCodes.NONE) return failed(error)
  const tokenId = services.delegationTokens.idOf(hmac)
  if (tokenId === undefined) return failed(errorCodes.DELEGATION_TOKEN_NOT_FOUND)
  const { expiryTimeMs } = services.config().delegationTokens
  const result = await callController(services, timeoutMs, () =>
    services.controller.renewDelegationToken({
      tokenId,
      requester: context.principal,
      renewPeriodMs: boundedMs(renewPeriodMs, expiryTimeMs),
    }),
  )
  if (result.type === 'refused') return failed(errorCodes[result.outcome.error])
  const { error: outcome, token } = result.response
  return {
    errorCode: errorCodes[outcome],
    expiryTimestampMs: token?.expiryTimestampMs ?? noTime,
  }
}
