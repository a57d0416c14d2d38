// Migration between protocols (KIP-848): a non-empty classic group admits a consumer-protocol
// member and keeps working, then becomes classic again when the last such member leaves.

import {
  consumerProtocolAssignment,
  decodeConsumerAssignment,
} from '@samsa/proto/kafka/consumer-protocol'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { encodeVersioned } from '@samsa/proto/kafka/versioned'
import { beforeEach, expect, it } from 'vitest'
import type { MigrationPolicy } from '../../../../../../broker/coordinator/group/group-config.ts'
import { memberProtocolsBytesMax } from '../../../../../../broker/coordinator/group/limits.ts'
import {
  ClassicTestMember,
  type ClientAssignor,
  cooperatively,
} from '../../../../../support/classic-member.ts'
import { TestMember, topicsNamed } from '../../../../../support/consumer-member.ts'
import { subscription } from '../../../../../support/consumer-protocol.ts'
import { GroupDriver } from '../../../../../support/group-driver.ts'

let driver: GroupDriver

beforeEach(() => {
  driver = new GroupDriver()
  driver.topics = topicsNamed({ t: 4 })
})

interface Joined {
  readonly errorCode: number
  readonly generationId: number
  readonly memberId: string
}

/** Sends JoinGroup, then repeats it with the assigned member id. */
function join(who: string): Joined {
  driver.join(who)
  const token = driver.join(who)
  return driver.responses.get(token) as Joined
}

/** A classic member's partitions after SyncGroup, or the error name if refused. */
function sync(who: string, generationId: number): readonly number[] | string {
  const response = driver.responses.get(driver.sync(who, generationId)) as {
    readonly errorCode: number
    readonly assignment: Buffer
  }
  if (response.errorCode !== 0) return `error ${response.errorCode}`
  const { assignedPartitions } = decodeConsumerAssignment(response.assignment)
  return assignedPartitions.flatMap(({ partitions }) => partitions)
}

function heartbeat(who: string, generationId: number): number {
  const response = driver.responses.get(driver.heartbeat(who, generationId))
  return (response as { readonly errorCode: number }).errorCode
}

/** A classic group of one member with all partitions, in generation 1. */
function classicGroup(userData: Buffer | null = null): void {
  join('old')
  driver.advance(3_000)
  const assignedPartitions = [{ topic: 't', partitions: [0, 1, 2, 3] }]
  const all = encodeVersioned(consumerProtocolAssignment, { assignedPartitions, userData }, 0)
  driver.call('old', {
    type: 'syncGroup',
    groupId: 'g',
    token: driver.newToken(),
    request: {
      groupId: 'g',
      generationId: 1,
      memberId: driver.memberId('old'),
      groupInstanceId: null,
      protocolType: null,
      protocolName: null,
      assignments: [{ memberId: driver.memberId('old'), assignment: all }],
    },
  })
}

function policy(migrationPolicy: MigrationPolicy): void {
  driver.config = { ...driver.config, consumer: { ...driver.config.consumer, migrationPolicy } }
}

it('a classic group admits a consumer-protocol member, and both share the partitions', () => {
  classicGroup()
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  expect([fresh.lastError, fresh.owned.size]).toEqual([0, 0])
  expect(driver.shard.state.groups.get('g')?.type).toBe('consumer')
  expect(heartbeat('old', 1)).toBe(errorCodes.REBALANCE_IN_PROGRESS)
  const revoking = driver.responses.get(driver.join('old')) as Joined
  expect(sync('old', revoking.generationId)).toHaveLength(2)
  // It rejoins, like a consumer that had to revoke partitions.
  const rejoined = driver.responses.get(driver.join('old')) as Joined
  expect(rejoined.generationId).toBe(2)
  expect(sync('old', 2)).toHaveLength(2)
  fresh.beat()
  expect(fresh.owned.size).toBe(2)
  expect(heartbeat('old', 2)).toBe(errorCodes.NONE)
})

it('a group is downgraded to classic when its last consumer-protocol member leaves', () => {
  classicGroup()
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  fresh.leave()
  expect(driver.shard.state.classicGroup('g')?.state).toBe('PreparingRebalance')
  driver.restart()
  expect(driver.shard.state.classicGroup('g')?.members.size).toBe(1)
})

it('a group that has turned classic still rebalances after a change of the coordinator', () => {
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  const { generationId } = join('old')
  fresh.leave()
  driver.restart()
  expect(heartbeat('old', generationId)).toBe(errorCodes.REBALANCE_IN_PROGRESS)
  driver.take()
  driver.join('old')
  expect(driver.take()).toEqual([`old joinGroup: generation ${generationId + 1} range leads old-1`])
  driver.sync('old', generationId + 1, { old: 'all' })
  driver.restart()
  expect(heartbeat('old', generationId + 1)).toBe(errorCodes.NONE)
})

it('a group downgraded by a static member rebalances if partitions were being moved', () => {
  const fresh = new TestMember(driver, 'new', { topics: ['t'], instanceId: 'i' })
  fresh.beat()
  const { generationId } = join('old')
  expect(sync('old', generationId)).toEqual([])
  fresh.leave(-2)
  driver.join('back', { groupInstanceId: 'i' })
  expect(driver.shard.state.groups.get('g')?.type).toBe('classic')
  expect(heartbeat('old', generationId)).toBe(errorCodes.REBALANCE_IN_PROGRESS)
})

it('a group downgraded by a static member does not rebalance if it was stable', () => {
  const fresh = new TestMember(driver, 'new', { topics: ['t'], instanceId: 'i' })
  fresh.beat()
  fresh.leave(-2)
  driver.join('back', { groupInstanceId: 'i' })
  expect(driver.shard.state.classicGroup('g')?.state).toBe('Stable')
  driver.restart()
  expect(driver.shard.state.classicGroup('g')?.state).toBe('Stable')
})

it('requests wait during a downgrade, and are answered when its write fails', () => {
  classicGroup()
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  driver.holdWrites = true
  fresh.leave()
  driver.heartbeat('old', 1)
  expect(driver.waiting).toContain('old heartbeat')
  driver.holdWrites = false
  driver.endWrite('NOT_ENOUGH_REPLICAS')
  expect(driver.shard.state.groups.get('g')?.type).toBe('consumer')
  expect(driver.shard.state.groups.get('g')?.members.size).toBe(2)
  expect(driver.waiting).toEqual([])
})

it('patterns are matched again if their result came during a conversion that failed', () => {
  classicGroup()
  const fresh = new TestMember(driver, 'new', { regex: 't.*' })
  fresh.beat()
  driver.holdWrites = true
  fresh.leave()
  expect(driver.resolving.splice(0)).toHaveLength(1)
  const matches = new Map([['t.*', new Set(['t'])]])
  driver.feed({ type: 'regexesResolved', groupId: 'g', matches, version: 1 })
  driver.holdWrites = false
  driver.endWrite('NOT_ENOUGH_REPLICAS')
  fresh.beat()
  expect(driver.resolving).toHaveLength(1)
})

it('a classic group restored after a failed upgrade accepts a new assignment', () => {
  join('old')
  driver.advance(3_000)
  driver.holdWrites = true
  driver.sync('old', 1, { old: 'first' })
  new TestMember(driver, 'new', { topics: ['t'] }).beat()
  driver.holdWrites = false
  for (let writes = 0; writes < 2; writes++) driver.endWrite('NOT_ENOUGH_REPLICAS')
  driver.take()
  driver.join('old')
  driver.sync('old', 1, { old: 'second' })
  expect(driver.take()).toEqual([
    'old joinGroup: generation 1 range leads old-1',
    'write group g 1 old-1:second',
    'old syncGroup: NONE second',
  ])
})

it('a classic group restored after a failed upgrade keeps its session deadlines', () => {
  classicGroup()
  driver.holdWrites = true
  new TestMember(driver, 'new', { topics: ['t'] }).beat()
  // The classic member's session expires while the conversion is still being written.
  driver.advance(11_000)
  driver.holdWrites = false
  driver.endWrite('NOT_ENOUGH_REPLICAS')
  driver.advance(1_000)
  expect(driver.shard.state.groups.get('g')).toMatchObject({ type: 'classic', state: 'Empty' })
})

it('a JoinGroup that replaces an empty consumer group is refused if the write fails', () => {
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  fresh.leave()
  driver.holdWrites = true
  driver.join('old', { groupInstanceId: 'i' })
  expect(driver.waiting).toEqual(['old joinGroup'])
  driver.take()
  driver.endWrite('NOT_ENOUGH_REPLICAS')
  expect(driver.take()).toEqual(['refused: NOT_ENOUGH_REPLICAS', 'old joinGroup: NOT_COORDINATOR'])
  expect(driver.shard.state.groups.get('g')?.type).toBe('consumer')
})

it('the migration policy can forbid upgrades and downgrades', () => {
  policy('DISABLED')
  classicGroup()
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  expect(fresh.lastError).toBe(errorCodes.GROUP_ID_NOT_FOUND)
  expect(driver.shard.state.classicGroup('g')?.state).toBe('Stable')
  policy('UPGRADE')
  fresh.beat()
  fresh.leave()
  expect(driver.shard.state.groups.get('g')?.type).toBe('consumer')
})

it('an empty group of either kind is replaced by the other kind, and keeps its offsets', () => {
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  fresh.leave()
  driver.commit('admin', { 't-0': 5 })
  join('old')
  expect(driver.shard.state.classicGroup('g')?.members.size).toBe(1)
  expect(driver.committed()).toEqual(['t-0=5'])
  driver.leave('old')
  fresh.beat()
  expect([fresh.lastError, fresh.owned.size]).toEqual([0, 4])
  expect(driver.committed()).toEqual(['t-0=5'])
  driver.restart()
  expect(driver.shard.state.groups.get('g')?.type).toBe('consumer')
  expect(driver.committed()).toEqual(['t-0=5'])
})

it('an empty consumer group is not replaced for a JoinGroup with an unknown member id', () => {
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  fresh.leave()
  driver.commit('admin', { 't-0': 5 })
  driver.take()
  driver.join('old', { memberId: 'removed' })
  expect(driver.take()).toEqual(['old joinGroup: UNKNOWN_MEMBER_ID'])
  expect(driver.shard.list()).toMatchObject([{ groupId: 'g' }])
})

it('an empty consumer group is not replaced for a JoinGroup with oversized protocols', () => {
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  fresh.leave()
  driver.commit('admin', { 't-0': 5 })
  driver.take()
  const metadata = Buffer.alloc(memberProtocolsBytesMax)
  driver.join('old', { protocols: [{ name: 'range', metadata }] })
  expect(driver.take()).toEqual(['old joinGroup: MESSAGE_TOO_LARGE'])
  expect(driver.shard.list()).toMatchObject([{ groupId: 'g' }])
})

it('a consumer group refuses a classic member whose id would be too long for a record', () => {
  new TestMember(driver, 'new', { topics: ['t'] }).beat()
  driver.take()
  driver.join('old', { groupInstanceId: 'i'.repeat(0x7fff) })
  expect(driver.take()).toEqual(['old joinGroup: INVALID_REQUEST'])
})

it('a consumer group limits a classic member’s protocols as a classic group does', () => {
  new TestMember(driver, 'new', { topics: ['t'] }).beat()
  driver.take()
  const range = { name: 'range', metadata: subscription(['t']) }
  const protocols = Array.from({ length: 20_000 }, () => range)
  driver.join('old', { version: 3, protocols })
  expect(driver.take()).toEqual(['old joinGroup: MESSAGE_TOO_LARGE'])
})

it('a group whose assignments have user data of a custom assignor is not upgraded', () => {
  classicGroup(Buffer.from('state of the assignor'))
  new TestMember(driver, 'new', { topics: ['t'] }).beat()
  expect([...driver.responses.values()].at(-1)).toMatchObject({
    errorCode: errorCodes.GROUP_ID_NOT_FOUND,
    errorMessage: expect.stringContaining('custom assignor'),
  })
  expect(driver.shard.state.classicGroup('g')?.state).toBe('Stable')
})

it('a group with a protocol type other than "consumer" is not upgraded', () => {
  driver.join('old', { protocolType: 'connect' })
  driver.join('old', { protocolType: 'connect' })
  driver.advance(3_000)
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  expect(fresh.lastError).toBe(errorCodes.GROUP_ID_NOT_FOUND)
})

function steps(count: number, ...members: ClassicTestMember[]): void {
  for (let step = 0; step < count; step++) {
    for (const member of members) member.step()
    driver.advance(1_000)
  }
}

/** The only member of a stable group. */
function cooperativeMember(assign: ClientAssignor = cooperatively(4)): ClassicTestMember {
  const old = new ClassicTestMember(driver, 'old', { assign })
  steps(10, old)
  return old
}

it('an upgrade withholds what a member has not given up yet', () => {
  let assigned = [0, 1, 2, 3]
  const old = cooperativeMember(() => [assigned])
  assigned = [0, 1]
  old.rejoin()
  // It has not handled the response to its SyncGroup.
  steps(3, old)
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  expect([old.owned.length, fresh.owned.size]).toEqual([4, 0])
  steps(6, old)
  fresh.beat()
  expect([old.owned.length, fresh.owned.size]).toEqual([2, 2])
})

it('an upgrade right after a downgrade withholds what members have, whatever their targets', () => {
  const first = new TestMember(driver, 'first', { topics: ['t'] })
  first.beat()
  const old = cooperativeMember()
  first.leave()
  steps(10, old)
  first.beat()
  const other = new ClassicTestMember(driver, 'other', { assign: cooperatively(4) })
  steps(4, other)
  first.leave()
  first.beat()
  steps(10, other)
  expect([old.owned.length, other.owned.length, first.owned.size]).toEqual([4, 0, 0])
})

it('an upgrade by a static member assigns the partitions that nobody had', () => {
  const old = new ClassicTestMember(driver, 'old', { assign: () => [[0]], instanceId: 'i' })
  steps(10, old)
  const fresh = new TestMember(driver, 'new', { topics: ['t'], instanceId: 'i' })
  fresh.beat()
  expect(fresh.owned.size).toBe(4)
})

it('a SyncGroup after an upgrade may name the protocol that the classic group chose', () => {
  const options = { assign: cooperatively(4) }
  const old = new ClassicTestMember(driver, 'old', { ...options, supports: ['range', 'sticky'] })
  const other = new ClassicTestMember(driver, 'other', options)
  steps(3, old, other)
  driver.advance(10_000)
  old.step()
  new TestMember(driver, 'new', { topics: ['t'] }).beat()
  steps(2, old)
  expect(old.lastError).toBe(errorCodes.REBALANCE_IN_PROGRESS)
})

it('classic members that are alone in a consumer group get new partitions', () => {
  policy('UPGRADE')
  const old = cooperativeMember()
  const fresh = new TestMember(driver, 'new', { topics: ['t'] })
  fresh.beat()
  fresh.leave()
  steps(20, old)
  driver.topics = topicsNamed({ t: 6 }, 2)
  steps(10, old)
  expect(old.owned).toHaveLength(6)
})

it('a coordinator whose metadata lacks partitions of a stored target assigns the others', () => {
  new TestMember(driver, 'first', { topics: ['t'] }).beat()
  driver.topics = topicsNamed({ t: 2 }, 2)
  driver.advance(5_000)
  const second = new TestMember(driver, 'second', { topics: ['t'] })
  second.beat()
  expect([second.lastError, second.epoch]).toEqual([0, 2])
})
