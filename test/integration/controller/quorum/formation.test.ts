// Quorum formation: one node founds it, once, and only if no node has one; a second quorum is never
// founded beside an existing one.

import { afterEach, describe, expect, it } from 'vitest'
import { type Member, QuorumCluster, until } from '../../../support/controller/quorum-cluster.ts'

let cluster: QuorumCluster | null = null

async function create(voterCount: number): Promise<QuorumCluster> {
  cluster = await QuorumCluster.create(voterCount)
  return cluster
}

afterEach(async () => {
  await cluster?.close()
  cluster = null
})

function founders(quorum: QuorumCluster): number[] {
  return quorum.members
    .filter(({ events }) => events.includes('founding'))
    .map(({ nodeId }) => nodeId)
}

function isVoter(quorum: QuorumCluster, { nodeId, directoryId }: Member): boolean {
  const voters = quorum.leader?.running.status().voters ?? []
  return voters.some((each) => each.replicaId === nodeId && each.directoryId === directoryId)
}

describe('a quorum is founded', () => {
  it('only after every configured voter has reported that it has no quorum', async () => {
    const quorum = await create(3)
    const [one, two, three] = [quorum.member(1), quorum.member(2), quorum.member(3)]
    await quorum.start(one)
    await quorum.start(two)
    await until('the founder has asked again and again', () => two.askedCount > 4)
    expect(founders(quorum)).toEqual([])
    await quorum.start(three)
    await until('all vote', () => quorum.members.every((member) => isVoter(quorum, member)))
    expect(founders(quorum)).toEqual([1])
  })

  it('and completed by a founder that crashed before adding the other voters', async () => {
    const quorum = await create(3)
    const founder = quorum.member(1)
    // The founder's state when it died: the only voter of its own quorum.
    await quorum.start(founder, { voters: [quorum.voterOf(1)] })
    await quorum.append('early')
    await founder.kill()
    await Promise.all(quorum.members.map((member) => quorum.start(member)))
    await until('all vote', () => quorum.members.every((member) => isVoter(quorum, member)))
    await until('all have it', () =>
      quorum.members.every(({ recorder }) => recorder.texts.join() === 'early'),
    )
  })
})

describe('a node whose disk was lost', () => {
  it('does not found a second quorum, although it has the lowest id', async () => {
    const quorum = await create(3)
    await quorum.form()
    await quorum.append('kept')
    await quorum.member(1).kill()
    await quorum.untilLeader()
    const wiped = quorum.addMember(1, 'b')
    await quorum.start(wiped)
    await until('it waits', () => wiped.events.includes('waiting'))
    expect(wiped.events).not.toContain('founding')
    expect(isVoter(quorum, wiped)).toBe(false)
    await quorum.append('after')
  })

  it('does not found a quorum when a peer has a log but there is no leader', async () => {
    const quorum = await create(3)
    await quorum.form()
    for (const member of quorum.members) await member.kill()
    const wiped = quorum.addMember(1, 'b')
    await quorum.start(wiped)
    const one = quorum.member(2)
    await quorum.start(one)
    // The first peer to answer has a log, which proves that a quorum exists.
    await until('it waits', () => wiped.events.includes('waiting'))
    expect(wiped.events).not.toContain('founding')
  })

  it('replaces its old voter entry with auto-join', async () => {
    const quorum = await create(3)
    await quorum.form()
    await quorum.append('kept')
    const former = quorum.member(1)
    await former.kill()
    await quorum.untilLeader()
    const wiped = quorum.addMember(1, 'b')
    await quorum.start(wiped, { autoJoin: true })
    await until('it votes', () => isVoter(quorum, wiped))
    expect(isVoter(quorum, former)).toBe(false)
    await until('it has all', () => wiped.recorder.texts.join() === 'kept')
  })
})

describe('a voter that was removed while it was down', () => {
  it('becomes a voter again with auto-join', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    const absent = quorum.members.find((member) => member !== leader) ?? leader
    await absent.kill()
    const { nodeId, directoryId } = absent
    await leader.running.removeVoter({ nodeId, directoryId })
    expect(isVoter(quorum, absent)).toBe(false)
    await quorum.append('meanwhile')
    await quorum.start(absent, { autoJoin: true })
    await until('it votes', () => isVoter(quorum, absent))
    await until('it has all', () => absent.recorder.texts.join() === 'meanwhile')
  })
})

describe('the quorum refuses', () => {
  it('a duplicate voter, removal of an unknown or last voter, a transfer to no one', async () => {
    const quorum = await create(1)
    const { running } = await quorum.form()
    const [nodeId, directoryId, endpoints] = [1, 'b', []]
    const duplicate = running.addVoter({ nodeId, directoryId, endpoints })
    await expect(duplicate).rejects.toMatchObject({ kafkaError: 'DUPLICATE_VOTER' })
    const stranger = running.removeVoter({ nodeId, directoryId })
    await expect(stranger).rejects.toMatchObject({ kafkaError: 'VOTER_NOT_FOUND' })
    const last = running.removeVoter({ nodeId, directoryId: 'a' })
    await expect(last).rejects.toMatchObject({ kafkaError: 'INVALID_REQUEST' })
    const nobody = running.transferLeadership(null)
    await expect(nobody).rejects.toMatchObject({ kafkaError: 'ELIGIBLE_LEADERS_NOT_AVAILABLE' })
  })

  it('a voter change on a follower', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    const follower = quorum.members.find((member) => member !== leader) ?? leader
    const removal = follower.running.removeVoter({ nodeId: 3, directoryId: 'a' })
    await expect(removal).rejects.toMatchObject({ kafkaError: 'NOT_CONTROLLER' })
  })
})

describe('leadership', () => {
  it('is transferred to the requested voter in one election', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    await quorum.append('before')
    const heir = quorum.members.find((member) => member !== leader) ?? leader
    await leader.running.transferLeadership(heir.nodeId)
    await until('the heir leads', () => heir.leads)
    expect(leader.leads).toBe(false)
    expect(heir.recorder.texts).toEqual(['before'])
    expect(heir.recorder.leader.epoch).toBe(2)
  })

  it('status has the log end offset, fetch time and catch-up time of each voter', async () => {
    const startMs = Date.now()
    const quorum = await create(3)
    const leader = await quorum.form()
    await quorum.append('a', 'b')
    const status = await until('all are level', () => {
      const now = leader.running.status()
      return now.voters.every(({ logEndOffset }) => logEndOffset === 2) ? now : null
    })
    expect(status).toMatchObject({ leaderId: leader.nodeId, epoch: 1, highWatermark: 2 })
    for (const { lastFetchTimestampMs, lastCaughtUpTimestampMs } of status.voters) {
      expect(lastFetchTimestampMs).toBeGreaterThanOrEqual(startMs)
      expect(lastCaughtUpTimestampMs).toBeGreaterThanOrEqual(startMs)
    }
  })
})

describe('a snapshot', () => {
  it('restores a voter that was down for long, and the leader after a restart', async () => {
    const quorum = await create(3)
    const leader = await quorum.form()
    const away = quorum.members.find((member) => member !== leader) ?? leader
    await away.kill()
    for (let count = 0; count < 1_500; count += 50) {
      await Promise.all(Array.from({ length: 50 }, (_, at) => quorum.append(`t${count + at}`)))
    }
    await leader.running.writeSnapshot(leader.recorder.snapshot())
    await quorum.append('behind it')
    await quorum.start(away)
    await until('it has all', () => away.recorder.texts.length === 1_501)
    expect(away.recorder.texts).toEqual(leader.recorder.texts)
    expect(away.recorder.lastOffset).toBe(leader.recorder.lastOffset)
    await leader.kill()
    await quorum.start(leader)
    await until('the other has all again', () => leader.recorder.texts.length === 1_501)
    expect(await quorum.append('last')).toBe(1_501)
  })
})
