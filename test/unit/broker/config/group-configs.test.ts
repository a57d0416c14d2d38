// Bounds of a group's own configs, and the rules of client metrics subscriptions.

import {
  groupValue,
  InvalidClientMetrics,
  validateClientMetrics,
  validateGroupOverrides,
} from '@samsa/broker/config/group-configs'
import { ConfigError } from '@samsa/broker/config/value'
import { describe, expect, it } from 'vitest'
import { brokerWith } from '../../../support/broker-config.ts'

function validate(settings: Record<string, string>, brokerSettings: Record<string, string> = {}) {
  validateGroupOverrides(brokerWith(brokerSettings), new Map(Object.entries(settings)))
}

describe('a group’s configs', () => {
  it('default to the broker’s values', () => {
    const name = 'consumer.session.timeout.ms'
    const server = brokerWith({ 'group.consumer.session.timeout.ms': '50000' })
    expect(groupValue(server, new Map(), name)).toBe(50_000)
    expect(groupValue(server, new Map([[name, '46000']]), name)).toBe(46_000)
    expect(groupValue(server, new Map(), 'share.auto.offset.reset')).toBe('latest')
  })

  it.each([
    [{ 'consumer.session.timeout.ms': '1' }, 'group.consumer.min.session.timeout.ms'],
    [{ 'consumer.session.timeout.ms': '60001' }, 'group.consumer.max.session.timeout.ms'],
    [{ 'share.record.lock.duration.ms': '60001' }, 'group.share.max.record.lock.duration.ms'],
    [{ 'streams.num.standby.replicas': '3' }, 'group.streams.max.standby.replicas'],
    [{ 'share.delivery.count.limit': '1' }, 'Value must be at least 2'],
    [{ 'no.such': '1' }, 'Unknown group config name: no.such'],
  ])('refuse %j', (settings, message) => {
    expect(() => validate(settings)).toThrow(message)
  })

  it.each(['consumer', 'share', 'streams'])('take %s.assignor.offload.enable', (kind) => {
    const name = `${kind}.assignor.offload.enable`
    expect(() => validate({ [name]: 'false' })).not.toThrow()
    expect(() => validate({ [name]: 'maybe' })).toThrow(ConfigError)
  })

  it('need a heartbeat interval below the session timeout', () => {
    const bounds = { 'group.consumer.max.heartbeat.interval.ms': '60000' }
    expect(() => validate({ 'consumer.heartbeat.interval.ms': '45000' }, bounds)).toThrow(
      'consumer.session.timeout.ms must be greater than consumer.heartbeat.interval.ms',
    )
    expect(() => validate({ 'consumer.heartbeat.interval.ms': '44999' }, bounds)).not.toThrow()
  })
})

describe('a client metrics subscription', () => {
  it.each([
    { 'interval.ms': '100' },
    { 'interval.ms': '3600000' },
    { metrics: 'org.apache.kafka.,*' },
    { match: 'client_id=(?i)foo' },
    { match: 'client_id=foo.*, client_source_port=90[0-9]+' },
  ])('accepts %j', (settings) => {
    expect(() => validateClientMetrics(new Map(Object.entries(settings)))).not.toThrow()
  })

  it.each([
    [{ 'interval.ms': '99' }, InvalidClientMetrics],
    [{ 'interval.ms': '3600001' }, InvalidClientMetrics],
    [{ 'no.such': '1' }, InvalidClientMetrics],
    [{ 'interval.ms': 'abc' }, ConfigError],
    [{ match: 'foo=bar' }, ConfigError],
    [{ match: 'client_id=a++' }, ConfigError],
    [{ match: 'client_id=[a-z&&b]' }, ConfigError],
    [{ match: 'client_id' }, ConfigError],
    [{ match: 'client_id=(?!test).*' }, ConfigError],
    [{ match: 'client_id=[a-z&&b]' }, ConfigError],
    [{ match: 'client_id=[' }, ConfigError],
  ])('refuses %j', (settings, kind) => {
    expect(() => validateClientMetrics(new Map(Object.entries(settings)))).toThrow(kind)
  })
})
