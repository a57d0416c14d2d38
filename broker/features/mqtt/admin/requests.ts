// Reads the requests whose `about` is JSON. Each function throws a BrokerError. Pure.

import { aboutItemsMax, type EndSessions, type ImportUsers } from '@samsa/proto/kafka/mqtt-admin'
import { type Message, noProperties } from '@samsa/proto/mqtt/message'
import { isValidName } from '@samsa/proto/mqtt/names'
import { BrokerError } from '../../../runtime/errors.ts'

export function endSessionsOf(json: string): EndSessions {
  const { clientIds, principal, offlineMsMin } = fieldsOf(json)
  demand(isListOf(clientIds, isText))
  demand(principal === undefined || isText(principal))
  demand(offlineMsMin === undefined || (typeof offlineMsMin === 'number' && offlineMsMin >= 0))
  return { clientIds, principal, offlineMsMin }
}

export function importUsersOf(json: string): ImportUsers {
  const { users, unrestrictedUsers, execute } = fieldsOf(json)
  demand(isListOf(users, isUser))
  return { users, unrestrictedUsers: unrestrictedUsers === true, execute: execute === true }
}

export function messageOf(json: string): Message {
  const { name, payload, qos, retain } = fieldsOf(json)
  demand(isText(name) && isText(payload) && (qos === 0 || qos === 1 || qos === 2))
  if (!isValidName(name) || /^\$(SYS|share)\//.test(name)) {
    const rule = 'a name has no wildcards or control characters, and is outside of $SYS and $share'
    throw new BrokerError('INVALID_REQUEST', rule)
  }
  const bytes = Buffer.from(payload, 'base64')
  return { name, payload: bytes, qos, retain: retain === true, properties: noProperties }
}

function isUser(value: unknown): value is ImportUsers['users'][number] {
  const { name, hash }: Record<string, unknown> = { ...(value as object) }
  return isText(name) && (hash === null || isText(hash))
}

function fieldsOf(json: string): Record<string, unknown> {
  try {
    return { ...JSON.parse(json) }
  } catch (cause) {
    throw new BrokerError('INVALID_REQUEST', 'the request is not JSON', { cause })
  }
}

const isText = (value: unknown): value is string => typeof value === 'string'

function isListOf<Item>(value: unknown, isItem: (one: unknown) => one is Item): value is Item[] {
  return Array.isArray(value) && value.length <= aboutItemsMax && value.every(isItem)
}

function demand(holds: boolean): asserts holds {
  if (!holds) throw new BrokerError('INVALID_REQUEST', 'a field of the request is missing or wrong')
}
