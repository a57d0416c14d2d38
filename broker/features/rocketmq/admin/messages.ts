// Finds messages by their offset ids, their unique ids and their keys.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { encodeStored, type StoredMessage } from '@samsa/proto/rocketmq/message'
import { groupOfRetries, topicNameOf } from '../messages/names.ts'
import { messageOf, propertiesOf } from '../messages/records.ts'
import type { Call, Reply } from '../remoting/call.ts'
import { findStored } from '../requests/stored.ts'
import { isSecondOfRoute } from './cluster.ts'
import { foundMessagesMax, searchMs } from './limits.ts'
import type { Found, Query } from './node/search.ts'

function requireQuota(call: Call): void {
  if (call.quota.waitMs('fetchBytes') > 0) refuse('FLOW_CONTROL', "the user's quota is used up")
}

function encoded(call: Call, messages: readonly StoredMessage[]): Buffer {
  const body = encodeStored(messages)
  call.quota.charge('fetchBytes', body.length)
  return body
}

export async function storedMessage(call: Call, locator: bigint): Promise<StoredMessage> {
  requireQuota(call)
  const found = await findStored(call, { locator, topic: call.text('topic', '') })
  return found?.message ?? refuse('SYSTEM_ERROR', `can not find message by the offset, ${locator}`)
}

export async function viewMessage(call: Call): Promise<Reply> {
  return { body: encoded(call, [await storedMessage(call, call.locator('offset'))]) }
}

export async function queryMessages(call: Call): Promise<Reply> {
  const { rocketMq } = call
  const [name, key] = [call.text('topic'), call.text('key')]
  const nowMs = rocketMq.services.clock.nowMs()
  const query = queryOf(call, name, key)
  const none: Reply = { code: 'QUERY_NOT_FOUND', remark: 'no message has this key' }
  // Clients would show each message twice.
  if (key === '' || (await isSecondOfRoute(call))) return none
  requireQuota(call)
  const { matches, hasGivenUp } = await search(call, query)
  const remark =
    `the search in ${name} has stopped after ${searchMs / 1000} s, before its oldest messages: ` +
    'give a shorter time with -b and -e'
  if (hasGivenUp && matches.length === 0) refuse('SYSTEM_ERROR', remark)
  if (matches.length === 0) return none
  if (hasGivenUp) rocketMq.warn({ reason: remark }, "a search of RocketMQ's is incomplete")
  const messages = matches.map(({ record, queue }) => messageOf(record, call.sourceOf(queue, name)))
  for (const { properties } of groupOfRetries(name) === null ? [] : messages) {
    const origin = properties.get('RETRY_TOPIC')
    // The right to a group must not open the copies of another topic's messages.
    if (origin !== undefined) call.caller.require('READ', 'TOPIC', topicNameOf(origin))
  }
  const fields = { indexLastUpdateTimestamp: nowMs, indexLastUpdatePhyoffset: 0 }
  return { fields, body: encoded(call, messages), ...(hasGivenUp && { remark }) }
}

const isByUniqueId = (call: Call) =>
  call.text('_UNIQUE_KEY_QUERY', '') === 'true' || call.text('indexType', '') === 'U'

function queryOf(call: Call, name: string, key: string): Query {
  const isById = isByUniqueId(call)
  const isByTag = call.text('indexType', '') === 'T'
  if (call.text('lastKey', '') !== '') {
    refuse('INVALID_PARAMETER', 'Samsa has no index to page through: give a time with -b and -e')
  }
  const timeOf = (field: string) => Math.min(Math.max(call.integer(field), 0), 2 ** 52)
  const countMax = Math.min(Math.max(call.integer('maxNum'), 1), foundMessagesMax)
  return {
    topic: call.topic('READ', name),
    beginMs: timeOf('beginTimestamp'),
    endMs: timeOf('endTimestamp'),
    containing: key,
    matches(record, queue) {
      const properties = propertiesOf(record, call.sourceOf(queue, name))
      if (isById || isByTag) return properties.get(isById ? 'UNIQ_KEY' : 'TAGS') === key
      return properties.get('KEYS')?.split(' ').includes(key) ?? false
    },
    countMax,
    // The copies of a message that was sent twice are close to each other.
    countWanted: isById ? 1 : countMax,
    deadlineMs: call.rocketMq.services.clock.monotonicMs() + searchMs,
  }
}

async function search(call: Call, query: Query): Promise<Found> {
  const { search: node } = call.rocketMq.admin
  const found = await node.find(query)
  const mayBeDerived = isByUniqueId(call) && /^[\dA-F]{32}$/.test(query.containing ?? '')
  if (found.matches.length > 0 || found.hasGivenUp || !mayBeDerived) return found
  // The id of a record from another protocol is not in its bytes.
  return await node.find({ ...query, containing: undefined })
}
