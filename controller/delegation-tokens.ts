// Decides and replays delegation tokens (KIP-48, KIP-373): their owner, requester, renewers and
// lifetime. A token's secret is derived from its id and a key in the brokers' configuration; the
// controller never has it.

import { type Decision, outcomeOf, Refusal } from './decision.ts'
import { MetadataRecordError } from './errors.ts'
import type { MetadataDraft } from './image/draft.ts'
import type { DelegationToken, MetadataImage } from './image.ts'
import type { NewRecord, RecordOf } from './records/record.ts'
import type {
  CreateDelegationToken,
  DelegationTokenResult,
  ExpireDelegationToken,
  RenewDelegationToken,
} from './requests.ts'
import { Room } from './room.ts'

/** Limits per requester and in total, as every authenticated user can create tokens. */
const tokensOfRequesterMax = 1_000
const tokensMax = 50_000
const renewersMax = 100
/** Length of all principals of a token together; every node keeps them in memory. */
const namesLengthMax = 16_384
/** Tokens removed by one sweep; the next one continues. */
const removedPerSweepMax = 5_000

export function createDelegationToken(
  image: MetadataImage,
  request: CreateDelegationToken,
  { nowMs, newUuid }: { readonly nowMs: number; readonly newUuid: () => string },
): Decision<DelegationTokenResult> {
  return decideToken(() => {
    const { owner, requester, renewers, maxLifetimeMs, renewPeriodMs } = request
    if (renewers.length > renewersMax) {
      throw new Refusal('INVALID_REQUEST', `A token has ${renewersMax} renewers at most`)
    }
    const namesLength = [owner, requester, ...renewers].reduce((sum, { length }) => sum + length, 0)
    if (namesLength > namesLengthMax) {
      const text = `The names in a token have ${namesLengthMax} characters at most, all together`
      throw new Refusal('INVALID_REQUEST', text)
    }
    const tokens = [...image.delegationTokens.values()]
    const ofRequester = tokens.filter((token) => token.requester === requester).length
    if (tokens.length >= tokensMax || ofRequester >= tokensOfRequesterMax) {
      throw new Refusal('POLICY_VIOLATION', 'There are too many delegation tokens')
    }
    new Room(image).takeForSetting(request)
    const maxTimestampMs = nowMs + maxLifetimeMs
    const expiryTimestampMs = Math.min(maxTimestampMs, nowMs + renewPeriodMs)
    return {
      tokenId: newUuid(),
      owner,
      requester,
      renewers,
      issueTimestampMs: nowMs,
      maxTimestampMs,
      expiryTimestampMs,
    }
  })
}

export function renewDelegationToken(
  image: MetadataImage,
  { tokenId, requester, renewPeriodMs }: RenewDelegationToken,
  nowMs: number,
): Decision<DelegationTokenResult> {
  return decideToken(() => {
    const token = checkedToken(image, tokenId, requester, nowMs)
    return { ...token, expiryTimestampMs: Math.min(token.maxTimestampMs, nowMs + renewPeriodMs) }
  })
}

/** A negative period removes the token at once. */
export function expireDelegationToken(
  image: MetadataImage,
  { tokenId, requester, expiryPeriodMs }: ExpireDelegationToken,
  nowMs: number,
): Decision<DelegationTokenResult> {
  if (expiryPeriodMs >= 0) {
    const renewPeriodMs = expiryPeriodMs
    return renewDelegationToken(image, { tokenId, requester, renewPeriodMs }, nowMs)
  }
  const found = decideToken(() => checkedToken(image, tokenId, requester, nowMs))
  if (found.records.length === 0) return found
  return { records: [{ type: 'removeDelegationToken', tokenId }], response: found.response }
}

/** Removes expired tokens; the response is their number. */
export function removeExpiredTokens(image: MetadataImage, nowMs: number): Decision<number> {
  const ended = [...image.delegationTokens.values()]
    .filter((token) => hasEnded(token, nowMs))
    .slice(0, removedPerSweepMax)
  const records = ended.map(
    ({ tokenId }): NewRecord => ({ type: 'removeDelegationToken', tokenId }),
  )
  return { records, response: records.length }
}

export function hasEnded(
  { maxTimestampMs, expiryTimestampMs }: DelegationToken,
  nowMs: number,
): boolean {
  return maxTimestampMs < nowMs || expiryTimestampMs < nowMs
}

function checkedToken(
  image: MetadataImage,
  tokenId: string,
  requester: string,
  nowMs: number,
): DelegationToken {
  const token = image.delegationTokens.get(tokenId)
  if (token === undefined) throw new Refusal('DELEGATION_TOKEN_NOT_FOUND', null)
  if (hasEnded(token, nowMs)) throw new Refusal('DELEGATION_TOKEN_EXPIRED', null)
  if (token.owner !== requester && !token.renewers.includes(requester)) {
    throw new Refusal('DELEGATION_TOKEN_OWNER_MISMATCH', null)
  }
  return token
}

function decideToken(make: () => DelegationToken): Decision<DelegationTokenResult> {
  let token: DelegationToken | null = null
  const outcome = outcomeOf(() => {
    token = make()
  })
  const records = token === null ? [] : [delegationTokenRecord(token)]
  return { records, response: { ...outcome, token } }
}

export function replayDelegationToken(
  draft: MetadataDraft,
  record: RecordOf<'delegationToken'>,
): void {
  const { type: _, ...token } = record
  draft.delegationTokens.set(token.tokenId, token)
}

export function replayRemoveDelegationToken(
  draft: MetadataDraft,
  { tokenId }: RecordOf<'removeDelegationToken'>,
): void {
  if (draft.delegationTokens.get(tokenId) === undefined) {
    throw new MetadataRecordError(`delegation token ${tokenId} is removed, but there is none`)
  }
  draft.delegationTokens.delete(tokenId)
}

export function delegationTokenRecord(token: DelegationToken): NewRecord {
  return { type: 'delegationToken', ...token, renewers: [...token.renewers] }
}
