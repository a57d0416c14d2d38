// A topic's settings, resolved from its overrides and the broker's settings.

import {
  resolveTopicConfig,
  topicConfigs,
  topicText,
  validateTopicOverrides,
} from '@samsa/broker/config/topic-configs'
import { describe, expect, it } from 'vitest'
import { brokerWith } from '../../../support/broker-config.ts'

function overrides(settings: Record<string, string>) {
  return new Map(Object.entries(settings))
}

const none = new Map<string, string>()

describe('a topic without overrides', () => {
  it('has Kafka’s defaults on a broker without settings', () => {
    for (const { name, internal, type } of topicConfigs.definitions) {
      if (internal) continue
      const text = topicText(brokerWith(), none, name)
      expect(text, `${name} (${type})`).toBe(
        topicText(brokerWith(), overrides({ [name]: text ?? '' }), name),
      )
    }
    expect(resolveTopicConfig(brokerWith(), none)).toMatchObject({
      cleanupPolicy: { compact: false, delete: true },
      compressionType: 'producer',
      flushMessages: Number.MAX_SAFE_INTEGER,
      flushMs: Number.MAX_SAFE_INTEGER,
      maxMessageBytes: 1_048_588,
      messageTimestampType: 'CreateTime',
      minInsyncReplicas: 1,
      retentionBytes: -1,
      retentionMs: 604_800_000,
      segmentBytes: 1_073_741_824,
      segmentMs: 604_800_000,
    })
  })

  it.each([
    [{ 'log.retention.hours': '1' }, { retentionMs: 3_600_000 }],
    [{ 'log.retention.minutes': '2', 'log.retention.hours': '1' }, { retentionMs: 120_000 }],
    [{ 'log.retention.ms': '-3' }, { retentionMs: -1 }],
    [{ 'log.roll.hours': '1', 'log.roll.jitter.hours': '2' }, { segmentMs: 3_600_000 }],
    [{ 'log.roll.jitter.hours': '2' }, { segmentJitterMs: 7_200_000 }],
    [{ 'log.flush.scheduler.interval.ms': '8' }, { flushMs: 8 }],
    [{ 'log.flush.interval.ms': '7', 'log.flush.scheduler.interval.ms': '8' }, { flushMs: 7 }],
    [{ 'message.max.bytes': '99' }, { maxMessageBytes: 99 }],
    [{ 'log.segment.delete.delay.ms': '9' }, { fileDeleteDelayMs: 9 }],
    [{ 'log.index.size.max.bytes': '44' }, { segmentIndexBytes: 44 }],
    [{ 'log.cleaner.min.cleanable.ratio': '.25' }, { minCleanableDirtyRatio: 0.25 }],
    [{ 'log.cleanup.policy': 'compact' }, { cleanupPolicy: { compact: true, delete: false } }],
    [{ 'min.insync.replicas': '2' }, { minInsyncReplicas: 2 }],
  ])('follows the broker’s %j', (settings, expected) => {
    expect(resolveTopicConfig(brokerWith(settings), none)).toMatchObject(expected)
  })
})

describe('a topic’s overrides', () => {
  it('win over the broker', () => {
    const topic = overrides({ 'retention.ms': '5', 'cleanup.policy': 'compact,delete' })
    expect(resolveTopicConfig(brokerWith({ 'log.retention.ms': '9' }), topic)).toMatchObject({
      retentionMs: 5,
      cleanupPolicy: { compact: true, delete: true },
    })
  })

  it('report 64-bit values without losing precision', () => {
    const topic = overrides({ 'retention.bytes': '9223372036854775807' })
    expect(topicText(brokerWith(), topic, 'retention.bytes')).toBe('9223372036854775807')
    const server = brokerWith({ 'log.retention.ms': '9007199254740993' })
    expect(topicText(server, none, 'retention.ms')).toBe('9007199254740993')
  })

  it.each([{ 'queue.enable': 'true' }, { 'queue.enable': 'false' }, { 'delivery.target': 'b' }])(
    'ignore the broker’s default of compaction in a topic with %j',
    (settings) => {
      const server = brokerWith({ 'log.cleanup.policy': 'compact,delete' })
      expect(resolveTopicConfig(server, overrides(settings)).cleanupPolicy).toEqual({
        compact: false,
        delete: true,
      })
    },
  )

  it('may set an empty cleanup.policy', () => {
    const topic = overrides({ 'cleanup.policy': '' })
    expect(resolveTopicConfig(brokerWith(), topic).cleanupPolicy).toEqual({
      compact: false,
      delete: false,
    })
  })

  it('may go below the minimum segment size with internal.segment.bytes, for tests', () => {
    const topic = overrides({ 'internal.segment.bytes': '500', 'segment.bytes': '2000000' })
    expect(resolveTopicConfig(brokerWith(), topic).segmentBytes).toBe(500)
  })
})

describe('validation', () => {
  it.each([
    [{ 'no.such': '1' }, 'Unknown topic config name: no.such'],
    [{ 'retention.ms': '-5' }, 'Value must be at least -1'],
    [{ 'segment.bytes': '1048575' }, 'Value must be at least 1048576'],
    [{ 'min.insync.replicas': '0' }, 'Value must be at least 1'],
    [
      { 'min.compaction.lag.ms': '10', 'max.compaction.lag.ms': '5' },
      'conflict topic config setting min.compaction.lag.ms (10) > max.compaction.lag.ms (5)',
    ],
    [{ 'remote.storage.enable': ' TRUE ' }, 'Tiered Storage functionality is disabled'],
    [{ 'queue.enable': 'true', 'cleanup.policy': 'compact' }, 'needs cleanup.policy=delete'],
    [{ 'queue.enable': 'false', 'cleanup.policy': 'compact' }, 'remove queue.enable'],
    [{ 'queue.enable': 'true', 'cleanup.policy': 'compact,delete' }, 'needs cleanup.policy=delete'],
  ])('refuses %j', (settings, message) => {
    expect(() => validateTopicOverrides(brokerWith(), overrides(settings))).toThrow(message)
  })

  it('detects a conflict between a topic override and a broker default', () => {
    const server = brokerWith({ 'log.cleaner.max.compaction.lag.ms': '5' })
    const topic = overrides({ 'min.compaction.lag.ms': '9007199254740993' })
    expect(() => validateTopicOverrides(server, topic)).toThrow('(9007199254740993) >')
    expect(() => validateTopicOverrides(brokerWith(), topic)).not.toThrow()
  })
})
