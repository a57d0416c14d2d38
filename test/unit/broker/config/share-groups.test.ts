// The settings of share groups: the broker's, a group's own, and the forms of an offset reset.

import { validateGroupOverrides } from '@samsa/broker/config/group-configs'
import { shareGroupSettings } from '@samsa/broker/config/share-groups'
import { describe, expect, it } from 'vitest'
import { brokerWith } from '../../../support/broker-config.ts'

function settingsOf(own: Record<string, string>, ofBroker: Record<string, string> = {}) {
  return shareGroupSettings(brokerWith(ofBroker), new Map(Object.entries(own)))
}

describe('the settings of a share group', () => {
  it('are Kafka’s defaults where nothing is set', () => {
    expect(settingsOf({})).toEqual({
      sessionTimeoutMs: 45_000,
      heartbeatIntervalMs: 5_000,
      assignmentIntervalMs: 1_000,
      recordLockDurationMs: 30_000,
      deliveryCountLimit: 5,
      recordLocksMax: 2_000,
      offsetReset: { type: 'latest' },
      isReadCommitted: false,
      mayRenew: true,
      releaseBackoff: null,
      deadLetters: null,
      filter: null,
      hasPriorities: true,
      asksForPriorities: false,
      strictPriorityMax: 0,
      retryDelaysMs: null,
      isOrdered: false,
      keyConcurrency: 1,
      limits: null,
      hasConnectionLocks: false,
      hasHandover: false,
      marksDeliveries: false,
      hasLargeWindow: false,
    })
  })

  it('enable dead letters when a dead-letter topic is set', () => {
    const topic = { 'errors.deadletterqueue.topic.name': 'dlq.orders' }
    const usual = { topic: 'dlq.orders', copiesRecords: false, takesExpired: false }
    expect(settingsOf(topic).deadLetters).toEqual({ ...usual, archivesOnFailure: false })
    const own = { ...topic, 'errors.deadletterqueue.on.failure': 'archive' }
    expect(settingsOf(own).deadLetters).toEqual({ ...usual, archivesOnFailure: true })
  })

  it('cap the release backoff at the broker’s maximum', () => {
    const mode = { 'share.release.backoff.mode': 'exponential' }
    const backoff = { isExponential: true, firstMs: 2_000, maxMs: 60_000 }
    expect(settingsOf(mode).releaseBackoff).toEqual(backoff)
    const bound = { 'group.share.max.release.backoff.ms': '10000' }
    expect(settingsOf(mode, bound).releaseBackoff).toEqual({ ...backoff, maxMs: 10_000 })
  })

  it('use the group’s overrides first, then the broker’s values', () => {
    const ofBroker = { 'group.share.record.lock.duration.ms': '20000' }
    expect(settingsOf({}, ofBroker).recordLockDurationMs).toBe(20_000)
    const own = {
      'share.record.lock.duration.ms': '16000',
      'share.isolation.level': 'read_committed',
      'share.renew.acknowledge.enable': 'false',
    }
    expect(settingsOf(own, ofBroker)).toMatchObject({
      recordLockDurationMs: 16_000,
      isReadCommitted: true,
      mayRenew: false,
      filter: null,
      hasPriorities: true,
    })
  })

  it.each([
    ['earliest', { type: 'earliest' }],
    ['by_duration:P1D', { type: 'duration', agoMs: 86_400_000 }],
    ['by_duration:PT2H30M', { type: 'duration', agoMs: 9_000_000 }],
    ['by_duration:P1DT1.5S', { type: 'duration', agoMs: 86_401_500 }],
    ['by_duration:pt0.0009s', { type: 'duration', agoMs: 0 }],
  ])('parse share.auto.offset.reset=%s', (text, expected) => {
    expect(settingsOf({ 'share.auto.offset.reset': text }).offsetReset).toEqual(expected)
  })
})

it.each([
  ['errors.deadletterqueue.topic.name', 'orders', 'must begin with dlq.'],
  ['errors.deadletterqueue.topic.name', '__group', 'must not begin with __'],
  ['errors.deadletterqueue.topic.name', 'dlq.a b', 'Topic name is invalid'],
  ['share.release.backoff.max.ms', '60001', 'less than or equal to group.share.max.release'],
])('refuses the group config %s=%s', (name, value, message) => {
  expect(() => validateGroupOverrides(brokerWith(), new Map([[name, value]]))).toThrow(message)
})

it('raises a broker’s share session limit to the maximum group size', () => {
  const { shareGroups } = brokerWith({ 'group.share.max.share.sessions': '10' })
  expect(shareGroups.maxShareSessions).toBe(200)
})

it('allows a delivery after each retry delay, unless the group has its own limit or none', () => {
  const delays = { 'share.retry.delays': '500ms, 1m,1m,2h,7d' }
  expect(settingsOf(delays).retryDelaysMs).toEqual([500, 60_000, 60_000, 7_200_000, 604_800_000])
  const limitWith = (more = {}) => settingsOf({ ...delays, ...more }).deliveryCountLimit
  expect(limitWith()).toBe(6)
  expect(limitWith({ 'share.delivery.count.limit': '3' })).toBe(3)
  expect(limitWith({ 'share.delivery.count.limit.enable': 'false' })).toBe(Infinity)
})

it.each(['10', '0s', '8d', '1m,', '-1s'])('refuses the retry delays %s', (text) => {
  expect(() => settingsOf({ 'share.retry.delays': text })).toThrow('such as 10s,1m,2h')
})
