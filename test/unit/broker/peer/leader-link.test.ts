// How a follower reports throttle changes to its leader, and how long it waits for an answer.

import { EventEmitter } from 'node:events'
import type { LinkSubscriber } from '@samsa/broker/partition/replica/peer-link'
import { Failovers } from '@samsa/broker/peer/failovers'
import { LeaderLink } from '@samsa/broker/peer/leader-link'
import type { Timers } from '@samsa/broker/runtime/clock'
import { grpcListenerName } from '@samsa/controller/image'
import type { FollowerMessageInit } from '@samsa/proto/grpc/gen/replication'
import { expect, it, onTestFinished, vi } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'
import { realTimers } from '../../../support/kube-api/connect.ts'

function following(timers: Timers) {
  const streams: EventEmitter[] = []
  const told: string[] = []
  const endpoints = [{ listener: grpcListenerName, host: 'a', port: 1 }]
  const image = { clusterId: 'c', brokers: new Map([[1, { fenced: false, endpoints }]]) }
  const throttle = { rate: 1_000, replicas: ['*'] }
  const nothing = () => {}
  const failovers = new Failovers(timers)
  const link = new LeaderLink({
    failovers,
    nodeId: 4,
    leaderId: 1,
    image: () => image as never,
    brokerEpoch: () => 7,
    throttledRate: () => throttle.rate,
    throttledReplicas: () => throttle.replicas,
    clock: new FakeTime(),
    timers,
    logger: { debug: nothing, info: nothing, warn: nothing, error: nothing },
    memory: { shortLived: nothing },
    secure: null,
    openStream: () => {
      const write = ({ events = [] }: FollowerMessageInit) => {
        for (const { hello, follow } of events ?? []) {
          if (hello != null) told.push(`rate ${hello.throttledRate}`)
          if (follow != null) told.push(`throttled ${follow.throttled}`)
        }
        return true
      }
      streams.push(Object.assign(new EventEmitter(), { write, cancel: nothing }))
      return streams.at(-1) as never
    },
  })
  const start = { leaderEpoch: 0, logEndOffset: 0, lastEpoch: -1, logStartOffset: 0 }
  const subscriber = {
    topic: 't',
    topicId: 'x',
    index: 0,
    onConnected: () => link.follow(subscriber, 1, start),
    onDisconnected: nothing,
  } as unknown as LinkSubscriber
  link.add(subscriber)
  onTestFinished(() => link.close())
  return { link, told, throttle, streams, failovers, subscriber }
}

it('resubscribes when the throttle rate is raised or the replica is unthrottled', async () => {
  const { link, told, throttle } = following(realTimers)
  await vi.waitFor(() => expect(told).toEqual(['rate 1000', 'throttled true']))
  const all = new Set(['t'])
  link.onConfigs(all)
  throttle.rate = 9_000
  link.onConfigs(all)
  await vi.waitFor(() => expect(told.slice(2)).toEqual(['rate 9000', 'throttled true']))
  throttle.replicas = []
  link.onConfigs(new Set(['other']))
  link.onConfigs(all)
  await vi.waitFor(() => expect(told.slice(4)).toEqual(['throttled false']))
})

it('waits for a busy leader that needs seconds for its first answer', () => {
  const time = new FakeTime()
  const { streams } = following(time)
  time.advance(4_000)
  streams[0]?.emit('data', { events: [] })
  time.advance(60_000)
  expect(streams).toHaveLength(1)
})

it('connects again to a leader that never answers', () => {
  const time = new FakeTime()
  const { streams } = following(time)
  time.advance(6_000)
  expect(streams).toHaveLength(2)
})

it('reports a failover from the break of a working stream until it works, or is not needed', () => {
  const time = new FakeTime()
  const { link, streams, failovers, subscriber } = following(time)
  const isFailoverAfter = (event: 'data' | 'error') => {
    time.advance(100)
    streams.at(-1)?.emit(event, event === 'data' ? { events: [] } : new Error('reset'))
    return failovers.ended !== null
  }
  const events = ['error', 'data', 'error', 'error', 'data', 'error'] as const
  expect(events.map(isFailoverAfter)).toEqual([false, false, true, true, false, true])
  link.remove(subscriber)
  expect(failovers.ended).toBeNull()
})
