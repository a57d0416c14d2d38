// The controller's work for a failover follows the partitions that move, not the size of the
// cluster. Work is counted, not timed: reads of partitions, records, bytes and appends.

import type { MetadataImage, PartitionImage } from '@samsa/controller/image'
import { expect, it, vi } from 'vitest'
import { brokerRecordOf, makeController, newTopic } from '../../support/controller/controllers.ts'
import { ScriptedLog } from '../../support/controller/scripted-log.ts'

const failed = 1
const partitionsOf = (image: MetadataImage) =>
  [...image.topicsById.values()].flatMap(({ partitions }) => partitions)

async function cluster(size: { brokers: number; topics: number; width: number }) {
  const log = new ScriptedLog()
  log.writeSnapshot = async () => {}
  const controller = makeController({ log })
  await controller.start()
  log.commitForeign(Array.from({ length: size.brokers }, (_, id) => brokerRecordOf({ id })))
  log.elect(controller.image().controllerId)
  const topics = Array.from({ length: size.topics }, (_, topic) => {
    const assignments = Array.from({ length: size.width }, (_, partitionIndex) => ({
      partitionIndex,
      brokerIds: [0, 1, 2].map((at) => (topic * size.width + partitionIndex + at) % size.brokers),
    }))
    return newTopic(`t${topic}`, { numPartitions: -1, replicationFactor: -1, assignments })
  })
  while (topics.length > 0) {
    await controller.createTopics({
      topics: topics.splice(0, 5_000 / size.width),
      validateOnly: false,
    })
  }
  return { controller, log }
}

/** Puts a proxy in the place of each partition; the result counts the reads of their fields. */
function countReads(image: MetadataImage) {
  const reads = { count: 0 }
  const counting: ProxyHandler<PartitionImage> = {
    get(partition, name) {
      reads.count++
      return Reflect.get(partition, name)
    },
  }
  for (const { partitions } of image.topicsById.values()) {
    for (const one of partitions) Reflect.set(partitions, one.index, new Proxy(one, counting))
  }
  return reads
}

/** The work for each partition that has a replica on the failed broker. */
async function failover(size: Parameters<typeof cluster>[0]) {
  const { controller, log } = await cluster(size)
  const moving = (3 * size.topics * size.width) / size.brokers
  const withFailed = () =>
    partitionsOf(controller.image()).filter(({ isr, leader }) => isr.includes(failed) || leader < 0)
  expect(withFailed()).toHaveLength(moving)
  const reads = countReads(controller.image())
  const append = vi.spyOn(log, 'append')
  await controller.fenceBroker(failed, failed)
  const readCount = reads.count
  expect(withFailed()).toHaveLength(0)
  expect(append).toHaveBeenCalledOnce()
  const records = append.mock.lastCall?.[1] ?? []
  expect(records).toHaveLength(moving + 1)
  return { reads: readCount / moving, bytes: Buffer.concat(records).length / moving }
}

it.each([
  { brokers: 20, topics: 100, width: 100 },
  { brokers: 100, topics: 20_000, width: 10 },
  { brokers: 100, topics: 200, width: 1_000 },
])(
  'a partition costs as much among $brokers brokers and $topics topics of $width as among three',
  { timeout: 300_000 },
  async (size) => {
    const small = await failover({ brokers: 3, topics: 3, width: 10 })
    const large = await failover(size)
    expect(large.reads).toBeGreaterThan(0)
    expect(large.reads).toBeLessThanOrEqual(small.reads)
    expect(large.bytes).toBeLessThanOrEqual(small.bytes)
  },
)
