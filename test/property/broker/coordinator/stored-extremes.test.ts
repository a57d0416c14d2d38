// Group and transaction records with a field at an extreme of its type, as a newer or broken writer
// may have stored them. The reader either accepts such a record or fails to decode it, which
// affects only that record's group.

import { GroupShard } from '@samsa/broker/coordinator/group/group-shard'
import { MemberMemory } from '@samsa/broker/coordinator/group/member-memory'
import { noTopics } from '@samsa/broker/coordinator/group/topics-view'
import type { Core } from '@samsa/broker/coordinator/led-shard'
import type { KeyValueRecord } from '@samsa/broker/coordinator/partition-writer'
import { TransactionShard } from '@samsa/broker/coordinator/transaction/transaction-shard'
import { MemoryBudget } from '@samsa/broker/runtime/memory-budget'
import { encodeGroupRecordKey, type GroupRecordName } from '@samsa/proto/kafka/group-records'
import { transactionLogKey } from '@samsa/proto/kafka/transaction-records'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import { Reader } from '@samsa/proto/wire/reader'
import { expect, it } from 'vitest'
import { extremesOf } from '../../../support/extremes.ts'
import { defaultGroupConfig } from '../../../support/group-config.ts'
import { allMessages, loadVectors } from '../../../support/vectors.ts'

const messages = allMessages()
const { vectors } = loadVectors()
/** Every record key uses a subset of these fields. */
const key = { group: 'g', groupId: 'g', topic: 't', partition: 0, memberId: 'm' }
const records: readonly GroupRecordName[] = [
  'offsetCommit',
  'groupMetadata',
  'consumerGroupMetadata',
  'consumerGroupMemberMetadata',
  'consumerGroupTargetAssignmentMetadata',
  'consumerGroupTargetAssignmentMember',
  'consumerGroupCurrentMemberAssignment',
  'consumerGroupRegularExpression',
  'streamsGroupMetadata',
  'streamsGroupMemberMetadata',
  'streamsGroupTargetAssignmentMetadata',
  'streamsGroupTargetAssignmentMember',
  'streamsGroupCurrentMemberAssignment',
  'streamsGroupTopology',
]
const now = { wallMs: 1_700_000_000_000, monotonicMs: 1_000 }

/** Record values with one field at an extreme, derived from values that Kafka wrote. */
function* extremeValues(name: string) {
  const schema = messages.get(name)
  if (schema === undefined) throw new Error(`there is no ${name}`)
  for (const { version, bytes } of vectors.filter(({ message }) => message === name)) {
    const plain = schema.decode(new Reader(bytes), version)
    for (const extreme of extremesOf(schema, version, plain)) {
      const value = Buffer.concat([Buffer.from([0, version]), extreme.bytes])
      yield { what: `${name} ${version}, ${extreme.what}`, value }
    }
  }
}

/** Replays the record, which may be refused, then returns the failure of `work`, or null. */
function faultOf(core: Core, record: KeyValueRecord, work: () => void): string | null {
  try {
    core.replay(record, null, 0)
  } catch {
    // The record's group is rejected, and the core continues without that group.
  }
  try {
    work()
    return null
  } catch (error) {
    return String((error as Error).stack)
  }
}

it.each(records)('the group coordinator works after replaying extreme %s records', (name) => {
  const memory = new MemberMemory(() => [])
  const offsetMemory = new MemoryBudget({ count: () => 0, bytesMax: Number.POSITIVE_INFINITY })
  const surroundings = { now, config: defaultGroupConfig, topics: noTopics, memory, offsetMemory }
  const regularExpression = 'a.*'
  const recordKey = encodeGroupRecordKey(name, { ...key, regularExpression })
  const findings: string[] = []
  let count = 0
  const valueName = `${name[0]?.toUpperCase()}${name.slice(1)}Value`
  for (const { what, value } of extremeValues(valueName)) {
    count++
    const shard = new GroupShard()
    const fault = faultOf(shard, { key: recordKey, value }, () => {
      shard.step({ type: 'loaded' }, surroundings)
      shard.step({ type: 'timeout', groupId: 'g' }, surroundings)
      shard.step({ type: 'expireOffsets' }, surroundings)
      for (const kind of ['classic', 'consumer', 'streams', 'share'] as const) {
        const asked = { kind, groupId: 'g', token: 1, apiVersion: 6 }
        shard.step({ type: 'describeGroup', ...asked }, surroundings)
      }
      shard.list()
    })
    if (fault !== null) findings.push(`${what}: ${fault}`)
  }
  expect(count).toBeGreaterThan(0)
  expect(findings).toEqual([])
})

it('the transaction coordinator works after replaying extreme records', () => {
  const config = {
    maxTimeoutMs: 900_000,
    idExpirationMs: 7 * 86_400_000,
    abortTimedOutIntervalMs: 10_000,
    removeExpiredIntervalMs: 3_600_000,
    verifiesPartitions: true,
  }
  const memory = new MemoryBudget({ count: () => 0, bytesMax: Number.POSITIVE_INFINITY })
  const recordKey = encodeVersioned(transactionLogKey, { transactionalId: 'tx' }, 0)
  const findings: string[] = []
  let count = 0
  for (const { what, value } of extremeValues('TransactionLogValue')) {
    count++
    const shard = new TransactionShard()
    const fault = faultOf(shard, { key: recordKey, value }, () => {
      for (const type of ['loaded', 'abortTimedOut', 'removeExpired'] as const) {
        shard.step({ type }, now, config, memory)
      }
      shard.step({ type: 'describe', transactionalId: 'tx', token: 1 }, now, config, memory)
    })
    if (fault !== null) findings.push(`${what}: ${fault}`)
  }
  expect(count).toBeGreaterThan(0)
  expect(findings).toEqual([])
})
