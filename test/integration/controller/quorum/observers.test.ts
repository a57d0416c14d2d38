// Observers (controllers without a vote) replicate from start-up, are added as voters by id alone,
// and keep replicating after removal. A removed leader hands over first.

import type { RaftMetadataLog } from '@samsa/controller/quorum/raft-metadata-log'
import { afterEach, describe, expect, it } from 'vitest'
import { type Member, QuorumCluster, until } from '../../../support/controller/quorum-cluster.ts'

const timeoutMs = 60_000

let cluster: QuorumCluster | null = null

async function create(voterCount: number): Promise<QuorumCluster> {
  cluster = await QuorumCluster.create(voterCount)
  return cluster
}

afterEach(async () => {
  await cluster?.close()
  cluster = null
})

/** Starts a node that knows only the first node. */
async function newcomer(quorum: QuorumCluster, nodeId: number, directory = 'a'): Promise<Member> {
  const member = quorum.addMember(nodeId, directory)
  await quorum.start(member, { voters: [], bootstrapServers: [quorum.voterOf(1)] })
  return member
}

function statusOf(quorum: QuorumCluster) {
  return quorum.leader?.running.status()
}

function isObserver(quorum: QuorumCluster, { nodeId, directoryId }: Member): boolean {
  const observers = statusOf(quorum)?.observers ?? []
  return observers.some((each) => each.replicaId === nodeId && each.directoryId === directoryId)
}

function voterIds(quorum: QuorumCluster): number[] {
  return (statusOf(quorum)?.voters ?? [])
    .map(({ replicaId }) => replicaId)
    .toSorted((a, b) => a - b)
}

function follows(member: Member, text: string): boolean {
  return member.recorder.texts.includes(text)
}

/** Adds a voter without endpoints; the leader uses those that the observer reported. */
async function add(quorum: QuorumCluster, { nodeId, directoryId }: Member): Promise<void> {
  const { running } = await quorum.untilLeader()
  await running.addVoter({ nodeId, directoryId, endpoints: [] })
}

async function remove(log: RaftMetadataLog, { nodeId, directoryId }: Member): Promise<void> {
  await log.removeVoter({ nodeId, directoryId })
}

describe('a controller that waits to be added', { timeout: timeoutMs }, () => {
  it('replicates as an observer, reports its offset, and is added by its id', async () => {
    const quorum = await create(1)
    await quorum.form()
    await quorum.append('before')
    const two = await newcomer(quorum, 2)
    await until('it follows', () => isObserver(quorum, two) && follows(two, 'before'))
    await quorum.append('after')
    await until('it has caught up', () => {
      const status = statusOf(quorum)
      const [observer] = status?.observers ?? []
      return observer?.logEndOffset === status?.highWatermark && follows(two, 'after')
    })
    expect(voterIds(quorum)).toEqual([1])
    await add(quorum, two)
    expect(voterIds(quorum)).toEqual([1, 2])
    expect(isObserver(quorum, two)).toBe(false)
  })

  it('replaces an observer with the same node id and another directory id', async () => {
    const quorum = await create(1)
    await quorum.form()
    const former = await newcomer(quorum, 2)
    await until('it follows', () => isObserver(quorum, former))
    await former.kill()
    const wiped = await newcomer(quorum, 2, 'b')
    await until('the new one follows', () => isObserver(quorum, wiped))
    expect(isObserver(quorum, former)).toBe(false)
  })
})

describe('a voter that is removed', { timeout: timeoutMs }, () => {
  it('keeps replicating as an observer, and can be added again', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    const other = quorum.members.find((member) => member !== leader) ?? leader
    await remove(leader.running, other)
    expect(isObserver(quorum, other)).toBe(true)
    await quorum.append('later')
    await until('it follows', () => follows(other, 'later'))
    expect(other.recorder.leader.leaderId).toBe(quorum.leader?.nodeId)
    await add(quorum, other)
    expect(voterIds(quorum)).toEqual([1, 2, 3])
  })

  it('while it is down becomes an observer after its restart', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    const other = quorum.members.find((member) => member !== leader) ?? leader
    await other.kill()
    await until('it is missed', () => {
      const voters = leader.running.status().voters
      const voter = voters.find(({ replicaId }) => replicaId === other.nodeId)
      return Date.now() - (voter?.lastFetchTimestampMs ?? 0) > 1_500
    })
    await remove(leader.running, other)
    expect(isObserver(quorum, other)).toBe(false)
    await quorum.append('meanwhile')
    await quorum.start(other)
    await until('it follows', () => isObserver(quorum, other) && follows(other, 'meanwhile'))
  })

  it('stays a voter if the remaining live voters would be no majority', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    const [down = leader, other = leader] = quorum.members.filter((member) => member !== leader)
    await down.kill()
    await until('it is missed', () => {
      const voter = leader.running.status().voters.find((each) => each.replicaId === down.nodeId)
      return Date.now() - (voter?.lastFetchTimestampMs ?? 0) > 1_500
    })
    for (const member of [other, leader]) {
      await expect(remove(leader.running, member)).rejects.toMatchObject({
        kafkaError: 'INVALID_REQUEST',
      })
    }
    await quorum.append('later')
    expect(voterIds(quorum)).toEqual([1, 2, 3])
  })

  it('stays a voter if the majority would need one the new leader never heard from', async () => {
    const quorum = await create(3)
    const former = await quorum.form()
    await former.kill()
    const leader = await quorum.untilLeader()
    const other = quorum.members.find((each) => each !== former && each !== leader) ?? leader
    await expect(remove(leader.running, other)).rejects.toMatchObject({
      kafkaError: 'INVALID_REQUEST',
    })
    await quorum.append('later')
    expect(voterIds(quorum)).toEqual([1, 2, 3])
  })

  it.each(['log', 'snapshot'])('is not re-added by a founder restarted from a %s', async (kept) => {
    const quorum = await create(2)
    await quorum.form()
    const [founder, removed] = [quorum.member(1), quorum.member(2)]
    await until('the founder leads', () => founder.leads)
    await remove(founder.running, removed)
    if (kept === 'snapshot') {
      await quorum.append('after the removal')
      await founder.running.writeSnapshot(founder.recorder.snapshot())
    }
    await founder.kill()
    const { askedCount } = removed
    await quorum.start(founder)
    await until('the founder has asked who it is', () => removed.askedCount > askedCount)
    // Leaves time for an unwanted change of voters, which would take two commits.
    for (let count = 0; count < 20; count++) {
      await quorum.append(`${count}`)
      await until('it follows', () => follows(removed, `${count}`))
    }
    expect(voterIds(quorum)).toEqual([1])
  })

  it('while it leads hands over first, then follows the next leader', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    // The caller is told to retry at the next leader, and the handover loses nothing.
    await expect(remove(leader.running, leader)).rejects.toMatchObject({
      kafkaError: 'NOT_CONTROLLER',
    })
    const next = await until('another leads', () =>
      quorum.leader !== undefined && quorum.leader !== leader ? quorum.leader : null,
    )
    await remove(next.running, leader)
    expect(voterIds(quorum)).not.toContain(leader.nodeId)
    await quorum.append('after')
    await until('it follows', () => follows(leader, 'after'))
    expect(leader.recorder.leader.leaderId).toBe(next.nodeId)
  })
})
