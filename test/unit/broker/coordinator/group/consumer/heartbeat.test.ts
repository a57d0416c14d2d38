// ConsumerGroupHeartbeat: joining, moving partitions between members, fencing, leaving, and
// rejoining with an instance id.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { beforeEach, expect, it } from 'vitest'
import {
  type MemberOptions,
  TestMember,
  topicIdOf,
  topicsNamed,
} from '../../../../../support/consumer-member.ts'
import { GroupDriver } from '../../../../../support/group-driver.ts'

let driver: GroupDriver

beforeEach(() => {
  driver = new GroupDriver()
  driver.topics = topicsNamed({ t: 6 })
})

function member(memberId: string, options: MemberOptions = {}): TestMember {
  return new TestMember(driver, memberId, { topics: ['t'], ...options })
}

function partitions({ owned }: TestMember): number[] {
  return [...owned].map((place) => Number(place.split('-').at(-1))).sort((a, b) => a - b)
}

function group() {
  const found = driver.shard.state.groups.get('g')
  if (found?.type !== 'consumer') throw new Error('no consumer group')
  return found
}

it('the first member gets every partition in its first answer', () => {
  const a = member('a')
  a.beat()
  expect([a.epoch, partitions(a)]).toEqual([1, [0, 1, 2, 3, 4, 5]])
  expect(group().state).toBe('Stable')
})

it('a second member gets its half only after the first has revoked it', () => {
  const [a, b] = [member('a'), member('b')]
  a.beat()
  b.beat()
  expect([b.epoch, partitions(b)]).toEqual([2, []])
  a.beat()
  expect([a.epoch, partitions(a)]).toEqual([1, [0, 1, 2]])
  b.beat()
  expect(partitions(b)).toEqual([])
  a.beat()
  expect(a.epoch).toBe(2)
  b.beat()
  expect(partitions(b)).toEqual([3, 4, 5])
  expect(group().state).toBe('Stable')
})

it('the partitions of a member that leaves go to the others', () => {
  const [a, b] = [member('a'), member('b')]
  for (const each of [a, b, a, a, b]) each.beat()
  b.leave()
  expect(group().members.size).toBe(1)
  a.beat()
  expect([a.epoch, partitions(a)]).toEqual([3, [0, 1, 2, 3, 4, 5]])
})

it('a member is removed after its session timeout', () => {
  const [a, b] = [member('a'), member('b')]
  for (const each of [a, b, a, a, b]) each.beat()
  driver.advance(30_000)
  a.beat()
  driver.advance(20_000)
  expect([...group().members.keys()]).toEqual(['a'])
  b.beat()
  expect(b.lastError).toBe(errorCodes.UNKNOWN_MEMBER_ID)
})

it('a member that does not revoke partitions within its rebalance timeout is removed', () => {
  const [a, b] = [member('a', { rebalanceTimeoutMs: 5_000 }), member('b')]
  a.beat()
  b.beat()
  a.beat()
  expect(group().members.get('a')?.state).toBe('UnrevokedPartitions')
  driver.advance(5_000)
  expect([...group().members.keys()]).toEqual(['b'])
})

it('a wrong epoch fences a member, but its previous epoch after a lost response does not', () => {
  const [a, b] = [member('a'), member('b')]
  a.beat()
  a.epoch = 7
  a.beat()
  expect(a.lastError).toBe(errorCodes.FENCED_MEMBER_EPOCH)
  a.beat()
  expect([a.lastError, a.epoch]).toEqual([0, 1])
  for (const each of [b, a, a]) each.beat()
  expect(a.epoch).toBe(2)
  a.epoch = 1
  a.beat()
  expect([a.lastError, a.epoch]).toEqual([0, 2])
})

it('an unknown group gets GROUP_ID_NOT_FOUND, an unknown member UNKNOWN_MEMBER_ID', () => {
  const a = member('a')
  a.epoch = 3
  a.beat()
  expect(a.lastError).toBe(errorCodes.GROUP_ID_NOT_FOUND)
  member('b').beat()
  a.epoch = 3
  a.beat()
  expect(a.lastError).toBe(errorCodes.UNKNOWN_MEMBER_ID)
})

it('a static member that left temporarily regains its partitions in the same group epoch', () => {
  const [a, b] = [member('a', { instanceId: 'i' }), member('b')]
  for (const each of [a, b, a, a, b]) each.beat()
  const before = partitions(a)
  a.leave(-2)
  const next = member('a2', { instanceId: 'i' })
  next.beat()
  expect([partitions(next), group().groupEpoch]).toEqual([before, 2])
  a.epoch = 2
  a.beat()
  expect(a.lastError).toBe(errorCodes.FENCED_INSTANCE_ID)
})

it('a member that was replaced, or never stored, leaves no timer behind', () => {
  const before = member('before', { instanceId: 'i' })
  before.beat()
  before.leave(-2)
  const after = member('after', { instanceId: 'i' })
  after.beat()
  driver.holdWrites = true
  member('refused').beat()
  driver.holdWrites = false
  driver.endWrite('NOT_ENOUGH_REPLICAS')
  for (let beats = 0; beats < 20; beats++) {
    driver.advance(5_000)
    after.beat()
  }
  expect(after.lastError).toBe(errorCodes.NONE)
  expect([...group().deadlines.keys()]).toEqual(['after'])
})

it('joining with the instance id of another member gets UNRELEASED_INSTANCE_ID', () => {
  member('a', { instanceId: 'i' }).beat()
  const other = member('b', { instanceId: 'i' })
  other.beat()
  expect(other.lastError).toBe(errorCodes.UNRELEASED_INSTANCE_ID)
  expect([...group().members.keys()]).toEqual(['a'])
})

it('a static member that missed the answer to its join joins again', () => {
  const a = member('a', { instanceId: 'i' })
  a.beat()
  a.die()
  a.beat()
  expect([a.lastError, a.epoch, partitions(a)]).toEqual([0, 1, [0, 1, 2, 3, 4, 5]])
})

it('an instance id is released once the connection of the member that holds it has closed', () => {
  const [a, b] = [member('a', { instanceId: 'i' }), member('b')]
  for (const each of [a, b, a, a, b]) each.beat()
  const before = partitions(a)
  const { connection } = a
  a.connection = {}
  a.beat()
  driver.feed({ type: 'disconnected', groupId: 'g', memberId: 'a', connection })
  const next = member('a2', { instanceId: 'i' })
  next.beat()
  expect(next.lastError).toBe(errorCodes.UNRELEASED_INSTANCE_ID)
  driver.feed({ type: 'disconnected', groupId: 'g', memberId: 'a', connection: a.connection })
  next.beat()
  expect([next.lastError, partitions(next), group().groupEpoch]).toEqual([0, before, 2])
  a.beat()
  expect(a.lastError).toBe(errorCodes.FENCED_INSTANCE_ID)
})

it('a new coordinator waits for a static member before another one may take its place', () => {
  const [a, next] = [member('a', { instanceId: 'i' }), member('a2', { instanceId: 'i' })]
  a.beat()
  driver.restart()
  next.beat()
  expect(next.lastError).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  a.beat()
  next.beat()
  expect([a.lastError, next.lastError]).toEqual([0, errorCodes.UNRELEASED_INSTANCE_ID])
  driver.restart()
  driver.advance(10_001)
  next.beat()
  expect([next.lastError, partitions(next)]).toEqual([0, partitions(a)])
})

it('a static member comes back to a group that is full', () => {
  const { consumer } = driver.config
  driver.config = { ...driver.config, consumer: { ...consumer, maxSize: 1 } }
  member('a', { instanceId: 'i' }).beat()
  member('a', { instanceId: 'i' }).leave(-2)
  const [next, other] = [member('a2', { instanceId: 'i' }), member('b')]
  next.beat()
  other.beat()
  expect([next.lastError, other.lastError]).toEqual([0, errorCodes.GROUP_MAX_SIZE_REACHED])
})

it('static members that return with another assignor trigger a new assignment', () => {
  driver.topics = topicsNamed({ t: 3, u: 3 })
  const topics = ['t', 'u']
  const a = member('a', { topics, instanceId: 'i', assignor: 'range' })
  const b = member('b', { topics, instanceId: 'j', assignor: 'range' })
  for (const each of [a, b, a, a, b]) each.beat()
  expect([a.owned.size, b.owned.size]).toEqual([4, 2])
  a.leave(-2)
  b.leave(-2)
  const [a2, b2] = [
    member('a2', { topics, instanceId: 'i', assignor: 'uniform' }),
    member('b2', { topics, instanceId: 'j', assignor: 'uniform' }),
  ]
  for (const each of [a2, b2, a2, a2, b2, a2, b2]) each.beat()
  expect([a2.owned.size, b2.owned.size]).toEqual([3, 3])
})

it('new partitions of a topic reach the members with their next heartbeats', () => {
  const a = member('a')
  a.beat()
  driver.topics = topicsNamed({ t: 8 }, 2)
  a.beat()
  expect([a.epoch, partitions(a)]).toEqual([2, [0, 1, 2, 3, 4, 5, 6, 7]])
})

it('new partitions reach the members even if the first write of the assignment fails', () => {
  const a = member('a')
  a.beat()
  driver.topics = topicsNamed({ t: 8 }, 2)
  driver.holdWrites = true
  a.beat()
  driver.holdWrites = false
  driver.endWrite('NOT_ENOUGH_REPLICAS')
  a.receive()
  expect([a.lastError, a.owned.size]).toEqual([errorCodes.COORDINATOR_NOT_AVAILABLE, 6])
  a.beat()
  expect([a.lastError, a.owned.size]).toEqual([errorCodes.NONE, 8])
})

it('partitions of an unsubscribed topic are revoked at once', () => {
  driver.topics = topicsNamed({ t: 2, u: 2 })
  const a = member('a', { topics: ['t', 'u'] })
  a.beat()
  expect(a.owned.size).toBe(4)
  a.subscribe(['u'])
  a.beat()
  expect([...a.owned].every((place) => place.startsWith(topicIdOf('u')))).toBe(true)
})

it('no new assignment is made within the interval of the last (KIP-1263)', () => {
  driver.config = {
    ...driver.config,
    consumer: {
      ...driver.config.consumer,
      settings: () => ({
        sessionTimeoutMs: 45_000,
        heartbeatIntervalMs: 5_000,
        assignmentIntervalMs: 1_000,
      }),
    },
  }
  const [a, b] = [member('a'), member('b')]
  a.beat()
  b.beat()
  expect([group().groupEpoch, group().assignmentEpoch, b.epoch]).toEqual([2, 1, 1])
  expect(group().state).toBe('Assigning')
  driver.advance(1_000)
  b.beat()
  expect([group().assignmentEpoch, b.epoch]).toEqual([2, 2])
})

it('a full group turns members away', () => {
  driver.config = { ...driver.config, consumer: { ...driver.config.consumer, maxSize: 1 } }
  member('a').beat()
  const b = member('b')
  b.beat()
  expect(b.lastError).toBe(errorCodes.GROUP_MAX_SIZE_REACHED)
})

it('members that subscribe by a pattern get the topics that match it, also later ones', () => {
  const a = member('a', { topics: null, regex: 't.*' })
  a.beat()
  expect(driver.resolving.splice(0).map(({ regexes }) => regexes)).toEqual([['t.*']])
  const resolved = (topics: string[], version: number) =>
    driver.feed({
      type: 'regexesResolved',
      groupId: 'g',
      matches: new Map([['t.*', new Set(topics)]]),
      version,
    })
  resolved(['t'], 1)
  a.beat()
  expect(partitions(a)).toEqual([0, 1, 2, 3, 4, 5])
  driver.topics = topicsNamed({ t: 6, t2: 1 }, 2)
  driver.advance(11_000)
  a.beat()
  expect(driver.resolving).toHaveLength(1)
  resolved(['t', 't2'], 2)
  a.beat()
  expect(a.owned.size).toBe(7)
})

it.each([
  ['no pattern', ''],
  ['a pattern that matches nothing', 'x.*'],
])('the partitions of a member that changes to %s go to the others', (_, regex) => {
  const options = { topics: [], regex: 't.*' }
  const [a, b] = [new TestMember(driver, 'a', options), member('b', options)]
  const settle = () => {
    for (let round = 0; round < 4; round++) {
      for (const each of [a, b]) each.beat()
      for (const { regexes } of driver.resolving.splice(0)) {
        const matches = new Map(regexes.map((one) => [one, new Set(one === 't.*' ? ['t'] : [])]))
        driver.feed({ type: 'regexesResolved', groupId: 'g', matches, version: 1 })
      }
      driver.advance(5_000)
    }
  }
  settle()
  expect([a.owned.size, b.owned.size]).toEqual([3, 3])
  options.regex = regex
  a.subscribe([])
  settle()
  expect([a.owned.size, b.owned.size]).toEqual([0, 6])
})

it('a subscription to "t" and "u" is not confused with one to "t,u"', () => {
  driver.topics = topicsNamed({ t: 2, u: 2 })
  const [a, b] = [member('a', { topics: ['t,u'] }), member('b', { topics: ['t', 'u'] })]
  for (const each of [a, b, a, b]) each.beat()
  expect([a.owned.size, b.owned.size]).toEqual([0, 4])
})

it('the group is the same after a restart, and its members go on', () => {
  const [a, b] = [member('a'), member('b', { instanceId: 'i' })]
  for (const each of [a, b, a, a, b]) each.beat()
  const before = [group().groupEpoch, group().assignmentEpoch, [...group().members.values()]]
  driver.restart()
  expect([group().groupEpoch, group().assignmentEpoch, [...group().members.values()]]).toEqual(
    before,
  )
  for (const each of [a, b]) each.beat()
  expect([a.lastError, b.lastError, a.epoch]).toEqual([0, 0, 2])
})

it('a response waits for its write, and a failed write rolls the changes back', () => {
  const [a, b, c] = [member('a'), member('b'), member('c')]
  a.beat()
  driver.holdWrites = true
  b.beat()
  c.beat()
  expect(driver.waiting).toEqual(['b consumerHeartbeat', 'c consumerHeartbeat'])
  driver.holdWrites = false
  driver.endWrite('NOT_ENOUGH_REPLICAS')
  for (const each of [b, c]) each.receive()
  expect([b.lastError, c.lastError]).toEqual([
    errorCodes.COORDINATOR_NOT_AVAILABLE,
    errorCodes.COORDINATOR_NOT_AVAILABLE,
  ])
  expect([[...group().members.keys()], group().groupEpoch]).toEqual([['a'], 1])
  a.beat()
  expect([a.lastError, a.epoch, partitions(a)]).toEqual([0, 1, [0, 1, 2, 3, 4, 5]])
})

it('an empty group is deleted with all its records', () => {
  const a = member('a')
  a.beat()
  a.leave()
  driver.take()
  const token = driver.newToken()
  driver.call('admin', { type: 'deleteGroup', groupId: 'g', token })
  expect(driver.responses.get(token)).toEqual({ groupId: 'g', errorCode: 0 })
  driver.restart()
  expect(driver.shard.state.groups.size).toBe(0)
})
