// Which logs the replica manager opens and deletes, on a real log manager.

import { lostDirectoryId } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { describe, expect, it } from 'vitest'
import {
  appendAll,
  batchOf,
  openLog,
  openManager,
  otherTopicId,
  readAll,
} from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'
import { imageWith, LoneBroker, quiet } from '../../../../support/replica/lone-broker.ts'

describe('a start with metadata that has another topic under the name of a stored log', () => {
  async function restarted(): Promise<LoneBroker> {
    const disk = new MemoryDisk()
    const logs = await openManager(disk)
    await appendAll(await openLog(logs), [batchOf(['acknowledged'])])
    await logs.close()
    const broker = await LoneBroker.open(disk)
    broker.isRegistered = false
    await broker.start(imageWith([{}], otherTopicId))
    return broker
  }

  it('keeps the log if that topic has since been deleted and recreated', async () => {
    const broker = await restarted()
    broker.apply(emptyImage)
    await quiet()
    broker.isRegistered = true
    broker.apply(imageWith([{}]))
    const { log } = await broker.partition().lead()
    expect(await readAll(log)).toEqual([[0, 'acknowledged']])
  })

  it('replaces the log once up-to-date metadata confirms the other topic id', async () => {
    const broker = await restarted()
    broker.isRegistered = true
    broker.apply(imageWith([{}], otherTopicId))
    const { log } = await broker.partition(0, otherTopicId).lead()
    expect([log.topicId, log.logEndOffset]).toEqual([otherTopicId, 0])
  })
})

it('retries creating a log after a full disk, and logs the error only once', async () => {
  const broker = await LoneBroker.open()
  broker.disk.onOperation = ({ kind }) => {
    return kind === 'write' ? { kind: 'error', code: 'ENOSPC' } : undefined
  }
  await broker.start(imageWith([{}]))
  broker.time.advance(1_000)
  await quiet()
  expect(broker.partition().openError).toMatchObject({ kafkaError: 'KAFKA_STORAGE_ERROR' })
  broker.disk.onOperation = () => undefined
  broker.time.advance(1_000)
  await quiet()
  expect(broker.leaderships).toEqual(['elected'])
  expect(broker.logger.messages('error')).toEqual(['partition is offline: its log is unusable'])
})

it('leaves no timer when it is closed while it starts', async () => {
  const broker = await LoneBroker.open()
  const started = broker.start(imageWith([{}]))
  await broker.replicas.close()
  await started
  expect(broker.time.pendingCount).toBe(0)
})

describe('a damaged follower outside the ISR', () => {
  const outside = { leader: 2, isr: [2] }
  const lost = { ...outside, directories: [lostDirectoryId], partitionEpoch: 1 }

  async function replaced(): Promise<LoneBroker> {
    const broker = await LoneBroker.open()
    await broker.start(imageWith([outside]))
    broker.replicas.onDamage(broker.partition(), new Error('a bit has flipped'))
    await quiet()
    expect(broker.replicas.metrics.healedLogs).toBe(0)
    expect(broker.replicas.givesUp(broker.partition())).toBe(true)
    broker.apply(imageWith([lost]))
    await quiet()
    expect(broker.replicas.metrics.healedLogs).toBe(1)
    broker.time.advance(1_000)
    expect(broker.replicas.givesUp(broker.partition())).toBe(true)
    return broker
  }

  it('counts as lost until the leader knows that its log is empty', async () => {
    const broker = await replaced()
    const asked = broker.follows.at(-1)
    const update = { records: Buffer.alloc(0), highWatermark: 0, logStartOffset: 0 }
    asked?.subscriber.onData(asked.follow, update)
    broker.time.advance(1_000)
    expect(broker.replicas.givesUp(broker.partition())).toBe(false)
  })

  it('no longer counts as lost after a leader change', async () => {
    const broker = await replaced()
    broker.apply(imageWith([{ ...lost, leader: -1, leaderEpoch: 1, partitionEpoch: 2 }]))
    broker.time.advance(1_000)
    expect(broker.replicas.givesUp(broker.partition())).toBe(false)
  })
})
