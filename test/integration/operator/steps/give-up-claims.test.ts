// Claims on a dead machine: an annotation gives them up, unless records or the quorum need them.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const claims = 'v1/persistentvolumeclaims'
const claimPlace = (name: string) => ({ collection: claims, namespace: 'ns', name })
const claimUids = () => stage.list(claims).map(({ metadata }) => metadata.uid)
const told = () => stage.condition('PodsReady')?.message
const noAffinity = "3 node(s) didn't match PersistentVolume's node affinity"

/** Topic t has its replicas on the first nodes. Returns the uids of the claims. */
async function running(replicas: number, pool = poolOf(3)): Promise<string[]> {
  stage.create(specOf({ nodePools: [pool], topics: [{ name: 't', replicas }] }))
  await stage.settle()
  return claimUids()
}

function strand(id: number, message = noAffinity): void {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }]
  const place = { collection: 'v1/pods', namespace: 'ns', name: `c-nodes-${id}` }
  stage.server.store.mergePatch(place, { status: { phase: 'Pending', conditions } }, 'status')
}

function giveUp(claim: string, value = 'true'): void {
  const annotations = { 'samsa.io/give-up': value }
  stage.server.store.mergePatch(claimPlace(claim), { metadata: { annotations } })
}

const replacedOf = (before: readonly string[]) =>
  stage.list(claims).flatMap(({ metadata: { uid, name } }) => (before.includes(uid) ? [] : name))

describe.each([1, 2])('with %i brokers in each pod', (brokersPerPod) => {
  beforeEach(() => {
    stage.brokersPerPod = brokersPerPod
  })

  it('names the annotation for a stuck pod, and then rebuilds its node once', async () => {
    const before = await running(3)
    strand(1, 'Insufficient memory')
    await stage.pass()
    expect(told()).not.toContain('give-up')
    strand(1)
    await stage.pass()
    expect(told()).toContain('kubectl -n ns annotate pvc data-0-c-1 samsa.io/give-up=true')
    expect(claimUids()).toEqual(before)
    giveUp('data-0-c-1')
    await stage.settle()
    expect(replacedOf(before)).toEqual(['data-0-c-1'])
    expect(stage.events('ClaimGivenUp')).toEqual([expect.stringContaining('have all its data')])
    expect(JSON.stringify(stage.list(claims))).not.toContain('give-up')
  })

  it('keeps the last copy of records until their loss is accepted', async () => {
    const before = await running(1)
    strand(0)
    giveUp('data-0-c-0')
    await stage.passes(3)
    expect(claimUids()).toEqual(before)
    expect(told()).toMatch(/all records of t-0.*samsa.io\/give-up=accept-data-loss/)
    giveUp('data-0-c-0', 'accept-data-loss')
    await stage.settle()
    expect(replacedOf(before)).toEqual(['data-0-c-0'])
    expect(stage.events('ClaimGivenUp')).toEqual([expect.stringContaining('records of t-0')])
  })

  it('does not count on an in-sync replica that is down, too', async () => {
    const before = await running(2, poolOf(5))
    const topic = stage.cluster.topics.get('t')
    if (topic !== undefined) topic.isr = () => stage.lastOf(1)
    strand(0)
    strand(1)
    giveUp('data-0-c-0')
    await stage.passes(2)
    expect(claimUids()).toEqual(before)
    expect(told()).toContain('all records of t-0')
  })

  it.each([
    ['the quorum needs it', 'no majority', () => stage.cluster.lagging.add(2)],
    [
      'the cluster does not answer',
      'cannot be asked',
      () => vi.spyOn(stage.cluster, 'describe').mockRejectedValue(new Error('a timeout')),
    ],
    ['another cluster answers', 'cannot be asked', () => (stage.cluster.clusterId = 'another')],
    ['the value is unknown', 'must be true or', () => giveUp('data-0-c-1', 'false')],
  ])('keeps a claim, whatever loss is accepted, while %s', async (_what, reason, arrange) => {
    const before = await running(3)
    strand(1)
    giveUp('data-0-c-1', 'accept-data-loss')
    arrange()
    await stage.passes(2)
    expect(claimUids()).toEqual(before)
    expect(told()).toContain(reason)
    expect(stage.events('ClaimKept')[0]).toContain(reason)
  })

  it('removes the annotation from the claim of a running node, so that it cannot act later', async () => {
    const before = await running(3)
    giveUp('data-0-c-1', 'accept-data-loss')
    await stage.pass()
    expect(stage.events('ClaimKept')).toEqual([expect.stringContaining('node 1 is running')])
    strand(1)
    await stage.passes(2)
    expect(claimUids()).toEqual(before)
  })

  it.each([
    [['data-1-c-2'], {}],
    [['data-0-c-2', 'data-1-c-2'], { gracePeriodSeconds: 0 }],
  ])('gives up %j of two claims, and deletes the pod with %j', async (names, options) => {
    const volumes = [0, 1].map((id) => ({ id, size: '1Gi' }))
    const before = await running(3, poolOf(3, { volumes }))
    const deletions = vi.spyOn(stage.client, 'delete')
    strand(2)
    for (const name of names) giveUp(name)
    await stage.settle()
    expect(replacedOf(before).sort()).toEqual(names)
    const ofPods = deletions.mock.calls.filter(([{ kind }]) => kind === 'Pod')
    expect(ofPods.map(([, , provided]) => provided)).toEqual([options])
  })
})
