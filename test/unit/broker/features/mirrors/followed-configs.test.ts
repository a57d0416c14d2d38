// The configs that a mirrored topic gets: it never removes more than its source may.

import { resolveTopicConfig, validateTopicOverrides } from '@samsa/broker/config/topic-configs'
import { followedConfigs } from '@samsa/broker/features/mirrors/followed-configs'
import { expect, it } from 'vitest'
import { brokerWith } from '../../../../support/broker-config.ts'

type Texts = Record<string, string>

const forEver = Number.MAX_SAFE_INTEGER

/** `later` are this cluster's defaults once the configs have followed. */
function follow({ own = {}, defaults = {}, here = {}, later = here }: Record<string, Texts>) {
  const described = [
    ...Object.entries(own).map(([name, value]) => ({ name, value, configSource: 1 })),
    ...Object.entries(defaults).map(([name, value]) => ({ name, value, configSource: 5 })),
  ]
  const { configs, leftOut } = followedConfigs('t', described, brokerWith(here), () => false)
  validateTopicOverrides(brokerWith(here), configs)
  return { leftOut, ...resolveTopicConfig(brokerWith(later), configs, { isMirror: true }) }
}

it('takes the configs of a queue, which rest until the promotion', () => {
  const own = { 'queue.enable': 'true', 'queue.groups': 'a,b', 'queue.length.max': '5' }
  expect(follow({ own })).toMatchObject({
    backlog: { groups: ['a', 'b'], lengthMax: 5 },
    holdsRecords: true,
    leftOut: [],
  })
})

it('takes the configs of queues and deliveries, unless they name a topic that does not follow', () => {
  const taken = (name: string, value: string) =>
    followedConfigs('t', [{ name, value, configSource: 1 }], brokerWith({}), (one) => one === 'a')
  const { configs } = taken('queue.enable', 'true')
  const isEnabled = (isMirror: boolean) =>
    resolveTopicConfig(brokerWith({}), configs, { isMirror }).queue.isEnabled
  expect([isEnabled(true), isEnabled(false)]).toEqual([false, true])
  expect(taken('delivery.target', 'a')).toMatchObject({ leftOut: [], delivers: true })
  expect(taken('delivery.questions.topic', '__rocketmq_checks').leftOut).toEqual([])
  expect(taken('delivery.target', 'b')).toMatchObject({
    leftOut: ['delivery.target=b'],
    delivers: false,
  })
})

it.each<Texts>([
  { 'queue.enable': 'false' },
  { 'queue.groups': 'a' },
  { 'delivery.target': 'b' },
  { 'remote.storage.enable': 'true' },
])('does not compact what the source exempts from its default by %j', (own) => {
  const { cleanupPolicy } = follow({ own, defaults: { 'cleanup.policy': 'compact,delete' } })
  expect(cleanupPolicy).toEqual({ compact: false, delete: true })
})

it('compacts by the rules of the source, whatever the defaults here become', () => {
  const later = { 'log.cleanup.policy': 'compact', 'log.cleaner.delete.retention.ms': '0' }
  const plain = follow({ defaults: { 'cleanup.policy': 'delete' }, later })
  expect(plain.cleanupPolicy.compact).toBe(false)
  const defaults = { 'cleanup.policy': 'compact', 'delete.retention.ms': '86400000' }
  expect(follow({ defaults, here: { 'log.cleanup.policy': 'compact' }, later })).toMatchObject({
    cleanupPolicy: { compact: true },
    deleteRetentionMs: 86_400_000,
  })
})

it("reads Redpanda's delete.retention.ms=-1 as never", () => {
  expect(follow({ defaults: { 'delete.retention.ms': '-1' } })).toMatchObject({
    deleteRetentionMs: forEver,
    leftOut: [],
  })
})

it.each([
  ['cleanup.policy', 'archive', { cleanupPolicy: { compact: false, delete: false } }],
  ['retention.ms', '-2', { retentionMs: -1 }],
  ['retention.bytes', 'infinite', { retentionBytes: -1 }],
  ['delete.retention.ms', 'disabled', { deleteRetentionMs: forEver }],
  ['min.compaction.lag.ms', '-1', { minCompactionLagMs: forEver }],
  ['max.compaction.lag.ms', '0', { maxCompactionLagMs: forEver }],
  ['max.message.bytes', '4294967295', {}],
])('keeps the records, and says so, if only the source understands %s=%s', (name, value, kept) => {
  const here = { 'log.retention.bytes': '1', 'log.cleaner.max.compaction.lag.ms': '5' }
  expect(follow({ defaults: { [name]: value }, here })).toMatchObject({
    ...kept,
    leftOut: [`${name}=${value}`],
  })
})
