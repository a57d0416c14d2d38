// Units in the values of configs, and what a change does to retention.

import { plainValue } from '@samsa/kafka-client/topics/config-units'
import { lossWarning, retentionAfter } from '@samsa/kafka-client/topics/retention'
import { describe, expect, it } from 'vitest'

describe('a value with a unit', () => {
  it.each([
    ['retention.ms', '7d', '604800000'],
    ['retention.ms', ' 7 days', '604800000'],
    ['retention.ms', '1.5h', '5400000'],
    ['log.retention.hours', '7d', '168'],
    ['retention.bytes', '10GB', '10000000000'],
    ['segment.bytes', '64MiB', '67108864'],
    ['retention.ms', '-1', '-1'],
    ['retention.ms', '9223372036854775807', '9223372036854775807'],
    ['delivery.target', '7d', '7d'],
  ])('%s=%s is sent as %s', (name, given, sent) => {
    expect(plainValue(name, given)).toBe(sent)
  })

  it.each([
    ['retention.ms', '1M', 'is not a duration'],
    ['retention.ms', '10GB', 'is not a duration'],
    ['retention.bytes', '7d', 'is not a size'],
    ['log.retention.hours', '90m', 'is not a whole number of hours'],
  ])('%s=%s is refused', (name, given, reason) => {
    expect(() => plainValue(name, given)).toThrow(reason)
  })
})

describe('the retention after a change', () => {
  const topic = { type: 'topic', name: 'orders' } as const
  const hours = { name: 'log.retention.hours', value: '2', source: 4 }
  const own = new Map([['retention.ms', [{ name: 'retention.ms', value: '-1', source: 1 }, hours]]])
  const none = Number.POSITIVE_INFINITY

  it("is the broker's when the topic's own is deleted", () => {
    expect(retentionAfter(own, topic, []).ms).toBe(none)
    expect(retentionAfter(own, topic, [{ name: 'retention.ms', value: null }]).ms).toBe(7_200_000)
  })

  it('follows a default of the brokers only in topics without their own', () => {
    const brokers = { type: 'broker', name: '' } as const
    const changes = [{ name: 'log.retention.ms', value: '5' }]
    expect(retentionAfter(own, brokers, changes).ms).toBe(none)
    expect(retentionAfter(new Map([['retention.ms', [hours]]]), brokers, changes).ms).toBe(5)
  })

  it('begins to count when a compacted topic gets the policy delete', () => {
    const policy = { name: 'cleanup.policy', value: 'compact', source: 1 }
    const compacted = new Map([['cleanup.policy', [policy]]])
    expect(retentionAfter(compacted, topic, []).ms).toBe(none)
    const changes = [{ name: 'cleanup.policy', value: 'compact, delete' }]
    expect(retentionAfter(compacted, topic, changes).ms).toBe(604_800_000)
  })

  it('is warned of when it deletes any record, by time or by size', () => {
    const warning = (expiredRecords: number, bytes: number) =>
      lossWarning('orders', { ms: 3_600_000, bytes }, [
        { records: 100, expiredRecords, sizeBytes: 1000 },
      ])
    expect(warning(0, 1000)).toBeUndefined()
    expect(warning(1, none)).toContain('1 hour deletes up to 1 of the 100 records')
    expect(warning(0, 999)).toContain('999 bytes a partition deletes up to 1 of the 100 records')
    expect(warning(51, none)).toContain('1 hour deletes up to 51 of the 100 records')
    expect(warning(0, 100)).toContain('100 bytes a partition deletes up to 90 of the 100 records')
  })
})
