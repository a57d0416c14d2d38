// The controller's decisions about remote logs, backups and deleted topics.

import { commitBackup, commitUploads, expireTopic } from '@samsa/controller/bucket/commits'
import { emptyUpload, type RemoteChange } from '@samsa/controller/bucket/fields'
import { restoreTopic } from '@samsa/controller/bucket/restore'
import { expect, it } from 'vitest'
import { partition } from '../../../support/controller/partitions.ts'
import { Metadata } from '../../../support/tiering/model-metadata.ts'
import { World } from '../../../support/tiering/world.ts'

/** Topic `t` is tiered, and uploaded up to offset 10. */
function uploaded() {
  const metadata = new Metadata(new World(), [1, 2])
  metadata.createTopic({ 'remote.storage.enable': true })
  metadata.elect(1)
  const { topicId, context } = metadata
  const { leaderEpoch } = partition(metadata.image)
  const commit = (change: Partial<RemoteChange>, brokerId = 1, brokerEpoch = brokerId) => {
    const plain = { isTiered: true, startOffset: 0, completeAtMs: -1, upload: null, isLast: false }
    const changes = [{ topicId, partition: 0, leaderEpoch, ...plain, ...change }]
    return metadata.apply(commitUploads(metadata.image, { brokerId, brokerEpoch, changes }))[0]
  }
  expect([commit(after(0)), commit({}), commit(after(0))]).toEqual([outdated, 'NONE', 'NONE'])
  const restore = () =>
    metadata.apply(restoreTopic(metadata.image, { topicId, name: 't' }, context)).error
  return { metadata, commit, restore, topicId, leaderEpoch }
}

const outdated = 'FENCED_STATE_EPOCH'

function after(afterSequence: number, manifest = `after-${afterSequence}`) {
  const sequence = afterSequence + 1
  return { upload: { ...emptyUpload(sequence, 10 * sequence), afterSequence, manifest } }
}

it('counts an upload only for the present process and epoch of the leader', () => {
  const { metadata, commit } = uploaded()
  expect(commit(after(1), 2)).toBe('NOT_LEADER_OR_FOLLOWER')
  expect(() => commit(after(1), 1, 99)).toThrow(/epoch/)
  metadata.elect(1)
  expect(commit(after(1))).toBe('NOT_LEADER_OR_FOLLOWER')
  expect(metadata.state?.endOffset).toBe(10)
})

it('counts one upload for a sequence, and confirms its repetition', () => {
  const { metadata, commit } = uploaded()
  const { image } = metadata
  expect([after(0), after(0, 'other'), after(2)].map((one) => commit(one))).toEqual([
    'NONE',
    outdated,
    outdated,
  ])
  expect(metadata.image).toBe(image)
})

it('keeps a start that has overtaken an upload', () => {
  const { metadata, commit } = uploaded()
  for (const change of [{ startOffset: 15 }, after(1), { startOffset: 3 }]) commit(change)
  expect(metadata.state).toMatchObject({ startOffset: 15, endOffset: 20 })
})

it('turns tiering off only with deletion, and refuses uploads from before', () => {
  const { metadata, commit } = uploaded()
  expect(metadata.configure({ 'remote.storage.enable': false })?.error).toBe('INVALID_CONFIG')
  metadata.configure({ 'remote.storage.enable': false, 'remote.log.delete.on.disable': true })
  expect(commit({})).toBe(outdated)
  metadata.configure({ 'remote.storage.enable': true })
  expect([commit({ startOffset: 7 }), commit(after(1))]).toEqual(['NONE', outdated])
  expect(metadata.state).toMatchObject({ manifest: '', startOffset: 7, endOffset: 7 })
})

it('counts one backup for a sequence, which covers its own record', () => {
  const { metadata } = uploaded()
  const request = { afterSequence: 0, sequence: 1, offset: metadata.image.offset }
  const commit = (atMs: number) =>
    metadata.apply(commitBackup(metadata.image, { ...request, atMs })).error
  expect([5, 5, 6].map(commit)).toEqual(['NONE', 'NONE', outdated])
  expect(metadata.image.backup).toMatchObject({ atMs: 5, offset: metadata.image.offset })
})

it('restores a deleted topic once, with a new id, a later epoch and one replica in sync', () => {
  const { metadata, commit, restore, topicId, leaderEpoch } = uploaded()
  metadata.deleteTopic()
  expect([restore(), restore(), commit(after(1))]).toEqual([
    'NONE',
    'UNKNOWN_TOPIC_ID',
    'UNKNOWN_TOPIC_ID',
  ])
  expect(metadata.state).toMatchObject({ folder: `${topicId}/0`, restoredEnd: 10 })
  expect(partition(metadata.image).isr).toHaveLength(1)
  expect(partition(metadata.image).leaderEpoch).toBeGreaterThan(leaderEpoch)
})

it('restores no topic over another', () => {
  const { metadata, restore } = uploaded()
  metadata.deleteTopic()
  metadata.createTopic({})
  expect(restore()).toBe('TOPIC_ALREADY_EXISTS')
})

it('forgets a deleted topic only after it has expired, and then restores it no more', () => {
  const { metadata, restore, topicId } = uploaded()
  const expire = (isEmptied: boolean) =>
    metadata.apply(expireTopic(metadata.image, { topicId, isEmptied }, 5))
  metadata.deleteTopic()
  expire(true)
  expire(false)
  expect([restore(), metadata.image.remoteLogs.size]).toEqual(['UNKNOWN_TOPIC_ID', 1])
  expire(true)
  expect([metadata.image.restorableTopics.size, metadata.image.remoteLogs.size]).toEqual([0, 0])
})
