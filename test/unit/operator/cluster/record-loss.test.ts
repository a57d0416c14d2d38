// Which changes of a topic's configs delete records.

import { expect, it } from 'vitest'
import { recordLoss } from '../../../../operator/cluster/record-loss.ts'

const compact = { 'cleanup.policy': 'compact' }
const tiered = { 'remote.storage.enable': 'true' }
const dropping = { 'remote.log.delete.on.disable': 'true' }

it.each([
  [{ 'retention.ms': 9 }, { 'retention.ms': 8 }, {}, 'retention.ms falls from 9 to 8'],
  [{ 'retention.ms': 8 }, { 'retention.ms': -1 }, {}, null],
  [{ 'retention.ms': -1 }, {}, { 'log.retention.hours': -1 }, null],
  [{}, { 'retention.ms': 9 }, { 'log.retention.minutes': 1 }, 'retention.ms falls from 60000 to 9'],
  [{}, { 'retention.bytes': 9 }, {}, 'retention.bytes falls from no limit to 9'],
  [{}, { 'message.ttl.ms': 9 }, {}, 'message.ttl.ms falls from no limit to 9'],
  [
    { 'queue.groups': 'a, b' },
    { 'queue.groups': 'b' },
    {},
    'retention no longer waits for group a',
  ],
  [
    { 'queue.length.max': 9 },
    { 'queue.length.max': 9, 'queue.overflow': 'drop-head' },
    {},
    'queue.length.max falls from no limit to 9',
  ],
  [compact, {}, {}, 'retention.ms falls from no limit to 604800000'],
  [compact, { ...compact, 'retention.ms': 9 }, {}, null],
  [{}, compact, {}, 'only the last record of a key is kept'],
  [tiered, dropping, {}, 'records that only the bucket has are deleted'],
  [tiered, {}, {}, null],
  [{}, dropping, {}, null],
  [
    tiered,
    { ...tiered, ...dropping, 'local.retention.ms': 1, 'local.retention.bytes': 1 },
    {},
    null,
  ],
])('from %j to %j, with brokers that have %j: %s', (before, after, broker, loss) => {
  expect(recordLoss({ topic: before, broker }, { topic: after, broker })).toBe(loss)
})
