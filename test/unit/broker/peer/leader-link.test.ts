// How a follower reports throttle changes to its leader.

import { LeaderLink } from '@samsa/broker/peer/leader-link'
import type { LinkSubscriber } from '@samsa/broker/replica/peer-link'
import { grpcListenerName } from '@samsa/controller/image'
import type { FollowerMessageInit } from '@samsa/proto/grpc/gen/replication'
import { expect, it, vi } from 'vitest'
import { realTimers } from '../../../support/kube-api/connect.ts'

it('resubscribes when the throttle rate is raised or the replica is unthrottled', async () => {
  const told: string[] = []
  const endpoints = [{ listener: grpcListenerName, host: 'a', port: 1 }]
  const image = { clusterId: 'c', brokers: new Map([[1, { fenced: false, endpoints }]]) }
  let rate = 1_000
  let throttled = ['*']
  const nothing = () => {}
  const link = new LeaderLink({
    nodeId: 4,
    leaderId: 1,
    image: () => image as never,
    brokerEpoch: () => 7,
    throttledRate: () => rate,
    throttledReplicas: () => throttled,
    timers: realTimers,
    events: { debug: nothing, info: nothing, warn: nothing, error: nothing },
    memory: { shortLived: nothing },
    credentials: nothing as never,
    openStream: () => {
      const write = ({ events = [] }: FollowerMessageInit) => {
        for (const { hello, follow } of events ?? []) {
          if (hello != null) told.push(`rate ${hello.throttledRate}`)
          if (follow != null) told.push(`throttled ${follow.throttled}`)
        }
        return true
      }
      return { on: nothing, write, cancel: nothing } as never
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
  await vi.waitFor(() => expect(told).toEqual(['rate 1000', 'throttled true']))
  const all = new Set(['t'])
  link.onConfigs(all)
  rate = 9_000
  link.onConfigs(all)
  await vi.waitFor(() => expect(told.slice(2)).toEqual(['rate 9000', 'throttled true']))
  throttled = []
  link.onConfigs(new Set(['other']))
  link.onConfigs(all)
  await vi.waitFor(() => expect(told.slice(4)).toEqual(['throttled false']))
  link.close()
})
