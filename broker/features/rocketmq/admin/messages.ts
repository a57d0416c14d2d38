// Finds messages by their offset ids, their unique ids and their keys.

import { refuse } from '@samsa/proto/rocketmq/codes'
import { encodeStored, type StoredMessage } from '@samsa/proto/rocketmq/message'
import { groupOfRetries, topicNameOf } from '../messages/names.ts'
import { messageOf } from '../messages/records.ts'
import type { Call, Reply } from '../remoting/call.ts'
import { findStored } from '../requests/stored.ts'
import { searchMs } from '../search/limits.ts'
import type { Query } from '../search/search.ts'
import { isSecondOfRoute } from './cluster.ts'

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
  const found = await findStored(call, { locator, topic: call.text('topic', ''), mayWait: true })
  return found?.message ?? refuse('SYSTEM_ERROR', `can not find message by the offset, ${locator}`)
}

export async function viewMessage(call: Call): Promise<Reply> {
  return { body: encoded(call, [await storedMessage(call, call.locator('offset'))]) }
}

export async function queryMessages(call: Call): Promise<Reply> {
  const { rocketMq } = call
  const name = call.text('topic')
  const nowMs = rocketMq.services.clock.nowMs()
  const query = queryOf(call, name)
  const none: Reply = { code: 'QUERY_NOT_FOUND', remark: 'no message has this key' }
  // Clients would show each message twice.
  if (await isSecondOfRoute(call)) return none
  requireQuota(call)
  const { matches, problem } = await rocketMq.search.find(query)
  // Java's client shows its user no remark.
  if (problem !== null) rocketMq.warn({ reason: problem }, "a search of RocketMQ's is incomplete")
  if (matches.length === 0) return problem === null ? none : refuse('SYSTEM_ERROR', problem)
  const messages = matches
    .map(({ record, queue }) => messageOf(record, call.sourceOf(queue, name)))
    .toReversed()
  for (const { properties } of groupOfRetries(name) === null ? [] : messages) {
    const origin = properties.get('RETRY_TOPIC')
    // The right to a group must not open the copies of another topic's messages.
    if (origin !== undefined) call.caller.require('READ', 'TOPIC', topicNameOf(origin))
  }
  const fields = { indexLastUpdateTimestamp: nowMs, indexLastUpdatePhyoffset: 0 }
  return { fields, body: encoded(call, messages), ...(problem !== null && { remark: problem }) }
}

function queryOf(call: Call, name: string): Query {
  const indexType = call.text('indexType', '')
  const isById = call.text('_UNIQUE_KEY_QUERY', '') === 'true' || indexType === 'U'
  if (call.text('lastKey', '') !== '') {
    refuse('INVALID_PARAMETER', 'a search has no pages: give an earlier end with -e')
  }
  const timeOf = (field: string) => Math.min(Math.max(call.integer(field), 0), 2 ** 52)
  return {
    topic: call.topic('READ', name),
    by: isById ? 'id' : indexType === 'T' ? 'tag' : 'key',
    text: call.text('key'),
    beginMs: timeOf('beginTimestamp'),
    endMs: timeOf('endTimestamp'),
    countMax: call.integer('maxNum'),
    durationMs: searchMs,
  }
}
