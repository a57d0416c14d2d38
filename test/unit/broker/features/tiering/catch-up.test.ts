// Leaders that lack uploaded records, and the transactions that are open at the uploaded end.

import { expect, it } from 'vitest'
import {
  compacted,
  inTransaction,
  keptLocally,
  range,
  type Scene,
  scene,
  tiered,
} from '../../../../support/tiering/scene.ts'

/** The bucket ends at 3, within the aborted transaction of producer 7. */
async function uploadWithoutMarker(s: Scene): Promise<void> {
  await s.produce(1, inTransaction(7))
  await s.produce(2)
  await s.produce(1, inTransaction(8))
  await s.end(7, 'abort')
  await s.commit()
  await s.settle()
  expect(s.state.endOffset).toBe(3)
}

/** Of a replica that begins with the producers of the next manifest. */
async function openOnNewReplica(s: Scene): Promise<number | null> {
  await s.produce(1)
  await s.settle()
  await s.restart(2, 'wipe')
  await s.commit()
  expect(s.broker(2).log.logStartOffset).toBe(s.state.endOffset)
  return s.broker(2).log.firstOpenTransaction
}

function holdFrom(s: Scene, offset: number): void {
  s.logConfig = { holdsRecords: true }
  s.leader.log.setConfig({ ...s.leader.log.config, ...s.logConfig })
  s.leader.log.keepFrom = offset
}

it.each([tiered, compacted])('goes on after a power loss at each step, with %o', (configs) =>
  scene(configs, async (s) => {
    await uploadWithoutMarker(s)
    s.hasRounds = false
    await s.restart(2, 'wipe')
    for (let step = 0, isDone = false; !isDone; step++) {
      await s.restart(1, 'wipe', () => s.metadata.elect(1))
      const { disk } = s.leader
      const last = disk.operations + step
      const never = { kind: 'wait', until: new Promise<void>(() => {}) } as const
      disk.onOperation = ({ index }) => (index >= last ? never : undefined)
      await s.world.until('it leads or hangs', () => s.isLed || disk.operations > last)
      isDone = s.isLed
      await s.restart(1, 'power', () => s.metadata.elect(1))
      await s.commit([])
      expect([await s.offsets(), s.leader.log.lastStableOffset]).toEqual([[1, 2], 4])
    }
  })(),
)

it(
  'downloads the held records, and knows the producers before them',
  scene(keptLocally, async (s) => {
    holdFrom(s, 2)
    await s.produce(1, { producerId: 5, producerEpoch: 0, baseSequence: 0 })
    await s.produce(3)
    await s.settle()
    await s.loseAllDisks()
    expect([s.leader.log.logStartOffset, s.leader.log.logEndOffset]).toEqual([2, 4])
    expect(s.leader.log.lastBatchOf(5)?.baseOffset).toBe(0)
  }),
)

it(
  'hands no transaction to new replicas that was deleted before a loss',
  scene(keptLocally, async (s) => {
    await uploadWithoutMarker(s)
    await s.whole.deleteRecords(3)
    await s.loseAllDisks()
    expect(await openOnNewReplica(s)).toBeNull()
  }),
)

it(
  'gives a new replica the producers also if the log starts within a batch',
  scene(keptLocally, async (s) => {
    await s.produce(1, inTransaction(7))
    await s.write([
      ['a', '1'],
      ['b', '2'],
    ])
    await s.commit()
    await s.whole.deleteRecords(2)
    await s.restart(2, 'wipe')
    await s.commit()
    expect(s.broker(2).log.firstOpenTransaction).toBe(0)
  }),
)

it.each([false, true])(
  'never commits a transaction that the uploader did not know (unclean: %s)',
  (isUnclean) =>
    scene(keptLocally, async (s) => {
      await s.produce(1, inTransaction(7))
      await s.write([
        ['a', '1'],
        ['b', '2'],
      ])
      await s.produce(1)
      await s.whole.deleteRecords(2)
      await s.restart(2, 'wipe')
      // Without producers, like a replica that began before its topic was tiered.
      await s.broker(2).log.truncateFullyAndStartAt(2)
      await s.commit()
      await s.elect(2)
      await s.settle()
      expect([s.state.endOffset, s.broker(1).log.firstOpenTransaction]).toEqual([4, 0])
      // The first batch of an unknown producer is taken when it comes again.
      await s.produce(1, inTransaction(7, 1)).catch(() => s.produce(1, inTransaction(7, 1)))
      if (isUnclean) await s.restart(1, 'process', () => s.metadata.elect(1, true))
      else await s.elect(1)
      await s.commit()
      expect(s.leader.log.firstOpenTransaction).toBe(isUnclean ? null : 0)
      await s.end(7, 'abort')
      await s.commit()
      expect(await s.offsets()).toEqual([2, 3])
    })(),
)

it(
  'takes a later manifest if the cluster that it is restored from has swept its own',
  scene(tiered, async (s) => {
    await s.produce(4)
    await s.settle()
    const trial = await s.restored([1], s.bucket)
    await s.produce(4)
    await s.settle()
    await trial.start()
    await trial.commit()
    await s.settle()
    expect(await s.offsets(trial.leader.log)).toEqual(range(0, 8))
    await trial.restart(1, 'wipe', () => trial.metadata.elect(1, true))
    await trial.commit()
    expect([trial.leader.log.logStartOffset, trial.leader.log.logEndOffset]).toEqual([8, 8])
  }),
)
