// `samsa cluster status`: the nodes and the problems that it reports.

import { hintsOf } from '@samsa/cli/commands/cluster-status'
import {
  diskWarnings,
  healthOf,
  nodesOf,
  problemsOf,
  topicsBelow,
} from '@samsa/kafka-client/nodes/health'
import type { Quorum } from '@samsa/kafka-client/nodes/quorum'
import type { PartitionState } from '@samsa/kafka-client/topics/partitions'
import { describe, expect, it } from 'vitest'

function partition(topic: string, index: number, of: Partial<PartitionState> = {}): PartitionState {
  const replicas = of.replicas ?? [1, 2, 3]
  const base = {
    isInternal: false,
    leader: replicas[0] ?? -1,
    leaderEpoch: 0,
    elr: [],
    offline: [],
  }
  return { topic, index, ...base, replicas, isr: replicas, ...of }
}

const member = {
  directoryId: 'd',
  isVoter: true,
  logEndOffset: 9,
  lastFetchMs: 0,
  lastCaughtUpMs: 0,
}
const quorum: Quorum = {
  leaderId: 4,
  epoch: 2,
  highWatermark: 9,
  members: [
    { ...member, id: 1, listeners: [{ name: 'CONTROLLER', host: 'one', port: 19_093 }] },
    { ...member, id: 4, listeners: [{ name: 'CONTROLLER', host: 'four', port: 19_093 }] },
    { ...member, id: 9, isVoter: false, listeners: [] },
  ],
}
const broker = (id: number, fenced = false) => ({
  id,
  host: `broker-${id}`,
  port: 9092,
  rack: null,
  fenced,
})
const disk = {
  sizes: new Map(),
  usedBytes: 5,
  usableBytes: null,
  disks: [],
  failedDirs: [],
  strays: [],
}

const textsOf = (...found: Parameters<typeof problemsOf>) =>
  problemsOf(...found).map(({ text }) => text)

describe('the nodes of a cluster', () => {
  const partitions = [
    partition('a', 0),
    partition('a', 1, { replicas: [2, 1], isr: [1], leader: 1 }),
  ]
  const state = {
    clusterId: 'c',
    features: [],
    brokers: [broker(1), broker(2, true), broker(3)],
  }
  const sizes = new Map([[1, { ...disk, failedDirs: ['/data/b'] }]])
  const supports = new Map([[1, [{ name: 'metadata.version', min: 7, max: 30 }]]])
  const nodes = nodesOf({ state, quorum, partitions, sizes, supports })

  it('are its brokers and its controllers, each once', () => {
    expect(nodes).toMatchObject([
      { id: 1, roles: ['broker', 'controller'], address: 'broker-1:9092', state: 'up' },
      { id: 2, roles: ['broker'], state: 'fenced' },
      { id: 3, roles: ['broker'], state: 'down', supports: null },
      { id: 4, roles: ['controller'], address: 'four:19093', state: 'controller' },
    ])
  })

  it('have counts of leaders, replicas and out-of-sync replicas', () => {
    expect(nodes).toMatchObject([
      { leaders: 2, replicas: 2, outOfSync: 0, usedBytes: 5 },
      { leaders: 0, replicas: 2, outOfSync: 1, usedBytes: null },
      { leaders: 0, replicas: 1, outOfSync: 0, usedBytes: null },
      { leaders: 0, replicas: 0, outOfSync: 0, usedBytes: null },
    ])
  })

  it('have their problems listed, then those of partitions, worst first', () => {
    const health = healthOf(
      [
        ...partitions,
        partition('b', 0, { isr: [], leader: -1 }),
        partition('b', 1, { replicas: [1], isr: [1], offline: [1] }),
      ],
      new Map([
        ['a', 2],
        ['b', 2],
      ]),
    )
    expect(health).toEqual({
      topics: 2,
      partitions: 4,
      underReplicated: 2,
      belowMinInsync: 2,
      leaderless: 1,
      offline: 1,
    })
    expect(textsOf(nodes, health)).toEqual([
      'broker 1: /data/b has failed',
      'broker 2 is fenced',
      'broker 3 is down',
      '1 partition without a leader',
      '1 partition offline at the leader, whose log says why',
      '2 partitions with fewer replicas in sync than min.insync.replicas',
      '2 partitions with replicas out of sync',
    ])
  })

  it('have a problem if a controller that is no broker does not follow the quorum', () => {
    const led = (silentMs: number) => ({
      ...quorum,
      leaderId: 1,
      members: quorum.members.map((one) => ({ ...one, lastFetchMs: one.id === 1 ? silentMs : 0 })),
    })
    const health = healthOf([], new Map())
    expect(textsOf(nodes, health, led(11_000))).toContain('controller 4 is down')
    expect(textsOf(nodes, health, led(1_000))).not.toContain('controller 4 is down')
  })

  it('have a problem if a disk is full, and a warning while their logs fill one', () => {
    const use = (path: string, usableBytes: number, isFull = false) => {
      return { path, totalBytes: 1_000, usableBytes, isFull }
    }
    const disks = [use('/a', 90, true), use('/b', 150), use('/c', 250)]
    const filled = new Map([
      [1, { ...disk, usedBytes: 800, disks }],
      [2, { ...disk, disks: [use('/shared', 150)] }],
    ])
    const both = { ...state, brokers: [broker(1), broker(2)] }
    const found = nodesOf({ state: both, quorum, partitions: [], sizes: filled, supports })
    expect(textsOf(found, healthOf([], new Map()))).toEqual([
      'broker 1: /a is full and refuses writes',
    ])
    expect(diskWarnings(filled)).toEqual(['broker 1: the disk of /b is 85 % full'])
  })

  it('have no problems listed if healthy; a cluster without brokers has one', () => {
    const well = nodesOf({
      state: { ...state, brokers: [broker(1)] },
      quorum,
      partitions: [],
      sizes: new Map([[1, disk]]),
      supports,
    })
    expect(textsOf(well, healthOf([], new Map()))).toEqual([])
    expect(textsOf([], healthOf([], new Map()))).toEqual(['there is no broker'])
  })
})

describe('topics with fewer replicas than they could have', () => {
  it('are named, with the command that adds the replicas', () => {
    const few = [
      partition('b', 0, { replicas: [1], isr: [1] }),
      partition('a', 0, { replicas: [1, 2, 3] }),
      partition('a', 1, { replicas: [1, 2], isr: [1, 2] }),
    ]
    const topics = topicsBelow(few, 3)
    expect(topics).toEqual(['a', 'b'])
    expect(hintsOf({ replicationFactor: 3, topics }).join('\n')).toBe(
      '2 topics with fewer than 3 replicas, which default.replication.factor asks for: a, b\n' +
        'to give them the others: samsa partition reassign --missing-replicas --execute',
    )
    expect(hintsOf({ replicationFactor: 1, topics: topicsBelow(few, 1) })).toEqual([])
  })

  it('are named up to five, and the rest counted', () => {
    const topics = ['a', 'b', 'c', 'd', 'e', 'f', 'g']
    expect(hintsOf({ replicationFactor: 2, topics })[0]).toContain('a, b, c, d, e, and 2 more')
  })
})
