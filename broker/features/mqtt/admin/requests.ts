// Reads the requests whose `about` is JSON. Each function throws a BrokerError. Pure.

import {
  checked,
  flag,
  listOf,
  objectOf,
  oneOf,
  orNull,
  type Shape,
  text,
} from '@samsa/base/json-shape'
import { aboutItemsMax, type EndSessions, type ImportUsers } from '@samsa/proto/kafka/mqtt-admin'
import { type Message, noProperties } from '@samsa/proto/mqtt/message'
import { isValidName } from '@samsa/proto/mqtt/names'
import { BrokerError } from '../../../runtime/errors.ts'

const durationMs: Shape<number> = { type: 'number', minimum: 0, title: 'a number from 0' }
const sessions = objectOf(
  { clientIds: listOf(text, 0, aboutItemsMax) },
  {
    principal: text,
    offlineMsMin: durationMs,
  },
)
const userList = objectOf(
  { users: listOf(objectOf({ name: text, hash: orNull(text) }), 0, aboutItemsMax) },
  { unrestrictedUsers: flag, execute: flag },
)
const message = objectOf({ name: text, payload: text, qos: oneOf([0, 1, 2]) }, { retain: flag })

export function endSessionsOf(json: string): EndSessions {
  const { clientIds, principal, offlineMsMin } = read(sessions, json)
  return { clientIds, principal, offlineMsMin }
}

export function importUsersOf(json: string): ImportUsers {
  const { users, unrestrictedUsers = false, execute = false } = read(userList, json)
  return { users, unrestrictedUsers, execute }
}

export function messageOf(json: string): Message {
  const { name, payload, qos, retain = false } = read(message, json)
  if (!isValidName(name) || /^\$(SYS|share)\//.test(name)) {
    const rule = 'a name has no wildcards or control characters, and is outside of $SYS and $share'
    throw new BrokerError('INVALID_REQUEST', rule)
  }
  const bytes = Buffer.from(payload, 'base64')
  return { name, payload: bytes, qos, retain, properties: noProperties }
}

function read<Request>(shape: Shape<Request>, json: string): Request {
  let value: unknown
  try {
    value = JSON.parse(json)
  } catch (cause) {
    throw new BrokerError('INVALID_REQUEST', 'the request is not JSON', { cause })
  }
  return checked(shape, value, 'the request', (why) => new BrokerError('INVALID_REQUEST', why))
}
