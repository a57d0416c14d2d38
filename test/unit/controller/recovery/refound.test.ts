// Which replicas may lead after a recovery, and what a copy keeps.

import { describe, expect, it } from 'vitest'
import { atOnce } from '../../../../broker/runtime/time-slices.ts'
import { imageAfter } from '../../../../controller/image/advance.ts'
import { emptyImage } from '../../../../controller/image/draft.ts'
import { encodeRecord } from '../../../../controller/records/record.ts'
import {
  copyOf,
  decodeCopyFile,
  encodeCopyFile,
  imageOfCopy,
} from '../../../../controller/recovery/copy.ts'
import { epochGap, foundingTime, leaderEpochJump } from '../../../../controller/recovery/epochs.ts'
import { KraftReplay } from '../../../../controller/recovery/kraft-replay.ts'
import { refound } from '../../../../controller/recovery/refound.ts'

const uuid = (byte: number) => Buffer.alloc(16, byte).toString('base64url')
const topicId = uuid(9)
const topic = { type: 'topic', name: 'orders', topicId } as const
const partition = {
  type: 'partition',
  topicId,
  partitionId: 0,
  replicas: [1, 2, 3],
  leader: 1,
} as const

function recovered(state: { isr: number[] }, disks: string) {
  const image = imageAfter(emptyImage, [
    { type: 'cluster', clusterId: 'ours' },
    topic,
    { ...partition, leaderEpoch: 7, directories: [1, 2, 3].map(uuid), ...state },
  ])
  const told = disks
    .split(' ')
    .flatMap((disk, index) =>
      disk === 'silent' ? [] : [[index + 1, [uuid(disk === 'kept' ? index + 1 : 99)]] as const],
    )
  return refound(image, { nowMs: 5e12 / 4, recoveredAtMs: 1e12, directories: new Map(told) })
}

it.each([
  [{ isr: [1, 2, 3] }, 'lost lost kept', [3], undefined],
  [{ isr: [1, 2, 3] }, 'silent kept kept', [2, 3], undefined],
  [{ isr: [1], eligibleLeaderReplicas: [2] }, 'kept kept kept', [1], undefined],
  [{ isr: [1], eligibleLeaderReplicas: [2] }, 'lost kept kept', [2], undefined],
  [{ isr: [], lastKnownElr: [2] }, 'kept kept kept', [2], undefined],
  [{ isr: [1, 2] }, 'lost silent kept', [2], 'waiting'],
  [{ isr: [1, 2] }, 'lost lost kept', [3], 'behind'],
  [{ isr: [1, 2] }, 'lost lost lost', [1, 2], 'lost'],
])('with %j and the disks %s, %j may lead', (state, disks, isr, risk) => {
  const { image, risks } = recovered(state, disks)
  expect(image.topicsById.get(topicId)?.partitions).toMatchObject([{ isr, leader: -1, elr: [] }])
  const named = Object.entries(risks).find(([, names]) => names.includes('orders:0'))
  expect(named?.[0]).toBe(risk)
})

it('gives the recoveries of different controllers different epochs, whenever they run', () => {
  const founders = new Map<number, number>()
  for (const id of [0, 1, 2, 100, 200, 300]) {
    for (let nowMs = 1e12; nowMs < 1e12 + 2000; nowMs += 7) {
      const range = leaderEpochJump(foundingTime(id, nowMs)) / epochGap
      expect(founders.get(range) ?? id).toBe(id)
      founders.set(range, id)
    }
  }
})

describe('a file with the recovered metadata', () => {
  const file = atOnce(encodeCopyFile(copyOf(recovered({ isr: [1] }, 'kept').image, {})))

  it('is ahead of all that the lost quorum may have handed out', () => {
    const image = imageOfCopy(decodeCopyFile(file))
    expect(image).toMatchObject({ clusterId: 'ours', recoveredAtMs: 1e12, offset: 1e12 })
    expect(image.nextProducerId).toBeGreaterThan(1e12)
    expect(image.topicsById.get(topicId)?.partitions[0]?.leaderEpoch).toBeGreaterThan(1000)
  })

  it('is refused with any byte changed, and if it is cut anywhere', () => {
    for (let at = 0; at < file.length; at++) {
      const changed = Buffer.from(file.map((byte, index) => (index === at ? byte ^ 1 : byte)))
      for (const bytes of [changed, file.subarray(0, at)]) {
        expect(() => decodeCopyFile(bytes)).toThrow(/copy of the metadata/)
      }
    }
  })
})

describe("Kafka's metadata", () => {
  const marker = (type: number) => Buffer.from([1, type, 0, 0])
  const named = (name: string) => encodeRecord({ type: 'topic', name, topicId: uuid(name.length) })
  const replayed = (...records: Buffer[]) => {
    const replay = new KraftReplay()
    for (const record of records) replay.add(record)
    return replay.finish(0)
  }

  it('has only the transactions that have ended', () => {
    const [begin, end, abort] = [marker(23), marker(24), marker(25)]
    const image = replayed(
      begin,
      named('aborted'),
      abort,
      begin,
      named('ended'),
      end,
      begin,
      named('open'),
    )
    expect([...image.topicsByName.keys()]).toEqual(['ended'])
  })

  it('loses the eligible replicas that Kafka has cleared', () => {
    const eligible = encodeRecord({ ...partition, isr: [1], eligibleLeaderReplicas: [2] })
    const image = replayed(encodeRecord(topic), eligible, Buffer.from([1, 28, 0, 1, 0]))
    expect(image.topicsById.get(topicId)?.partitions).toMatchObject([
      { elr: [], directories: { length: 3 } },
    ])
  })

  it('is refused with a record of a later release', () => {
    expect(() => replayed(marker(29))).toThrow('type 29')
    expect(() => replayed(Buffer.from([1, 2, 1, 0]))).toThrow('version 1')
  })
})
