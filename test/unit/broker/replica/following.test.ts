// A followed partition on a real log: which batches it accepts after an append has failed.

import { expect, it } from 'vitest'
import { batchOf } from '../../../support/disk/log-fixture.ts'
import { imageWith, LoneBroker, quiet } from '../../../support/replica/lone-broker.ts'

const batchAt = (baseOffset: number) =>
  batchOf([`record ${baseOffset}`], { baseOffset, leaderEpoch: 0 })

it('ignores batches sent after a refused one, and requests that one again', async () => {
  const broker = await LoneBroker.open()
  await broker.start(imageWith([{ leader: 2 }]))
  await quiet()
  const send = (records: Buffer) => {
    const asked = broker.follows.at(-1)
    asked?.subscriber.onData(asked.follow, { records, highWatermark: 0, logStartOffset: 0 })
  }
  const damaged = batchAt(1)
  damaged.writeUInt8(0xff, damaged.length - 2)
  for (const records of [batchAt(0), damaged, batchAt(2)]) send(records)
  await quiet()
  expect(broker.progress).toEqual([1])

  broker.time.advance(1_000)
  await quiet()
  expect(broker.follows.map(({ logEndOffset }) => logEndOffset)).toEqual([0, 1])
  for (const records of [batchAt(1), batchAt(2)]) send(records)
  await quiet()
  expect(broker.progress).toEqual([1, 3])
})
