// Reads Apache Kafka's metadata log from its newest snapshot to its end, and gives the result this
// release's feature levels, and only configs that it accepts. Only reads.

import { join } from 'node:path'
import { isTiered } from '@samsa/controller/bucket/state'
import { bootstrapRecords, kafkaPlacementRecord } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { imageAfter } from '@samsa/controller/image/advance'
import { MetadataDraft } from '@samsa/controller/image/draft'
import { resourceOf } from '@samsa/controller/image/snapshot'
import { KraftReplay } from '@samsa/controller/recovery/kraft-replay'
import {
  baseOffset,
  batchHeaderBytes,
  isControl,
  lastOffset,
  leaderEpoch,
} from '@samsa/proto/record/batch'
import { batchRecords } from '@samsa/proto/record/records'
import { acceptedOverrides } from '../config/alter.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { nodeDisk as disk } from '../disk/node-disk.ts'
import { scanBatches } from '../log/segment/segment-scan.ts'
import { ImportError } from '../node/import-marks.ts'
import { isSegment, type MetadataFolder } from './kafka-directory.ts'

export interface KafkaMetadata {
  readonly image: MetadataImage
  /** Of the last batch. */
  readonly epoch: number
}

export async function readKafkaMetadata({ folder, files }: MetadataFolder): Promise<KafkaMetadata> {
  const replay = new KraftReplay()
  const take = (buffer: Buffer, at: number) => {
    if (isControl(buffer, at)) return
    for (const { value } of batchRecords(buffer, at)) if (value) replay.add(Buffer.from(value))
  }
  const names = files.map(({ name }) => name)
  const snapshot = names.findLast((name) => !isSegment(name)) ?? '0-0'
  let [nextOffset = 0, epoch = 0] = snapshot.split('-').map((part) => Number.parseInt(part, 10))
  // One at offset 0 has what the storage tool was given; the log repeats that.
  if (nextOffset > 0) await readBatches(join(folder, snapshot), take, { mayBeTorn: false })

  const segments = names.filter(isSegment)
  const first = segments.findLastIndex((name) => Number.parseInt(name, 10) <= nextOffset)
  const takeNext = (buffer: Buffer, at: number) => {
    if (lastOffset(buffer, at) < nextOffset) return
    if (baseOffset(buffer, at) !== nextOffset) {
      throw new ImportError(`${folder} lacks the metadata from offset ${nextOffset} on`)
    }
    take(buffer, at)
    nextOffset = lastOffset(buffer, at) + 1
    epoch = leaderEpoch(buffer, at)
  }
  for (const name of segments.slice(Math.max(0, first))) {
    await readBatches(join(folder, name), takeNext, { mayBeTorn: name === segments.at(-1) })
  }
  if (nextOffset === 0) throw new ImportError(`${folder} has no metadata of Apache Kafka`)
  return { image: replay.finish(nextOffset - 1), epoch }
}

async function readBatches(
  path: string,
  onBatch: (buffer: Buffer, at: number) => void,
  { mayBeTorn }: { readonly mayBeTorn: boolean },
): Promise<void> {
  const opened = await disk.open(path, 'read')
  try {
    const to = await opened.sizeBytes()
    const whole = { from: 0, to, nextOffset: 0, checkCrc: true, onBatch }
    const { damage, position } = await scanBatches({
      ...whole,
      file: { use: (work) => work(opened) },
    })
    if (damage === null) return
    const head = Buffer.alloc(batchHeaderBytes)
    await opened.read(head, 0, head.length, position)
    if (mayBeTorn && (damage.isIncomplete || head.every((byte) => byte === 0))) return
    throw new ImportError(
      `${path} is damaged at byte ${position} (${damage.reason}): start Kafka, which repairs it ` +
        'from the other controllers, and stop it again',
    )
  } finally {
    await opened.close()
  }
}

/** Without one of these, records would be missing or be deleted. */
const vital = /^(log\.)?(retention|cleanup)\./

export function adapted(
  kafka: MetadataImage,
  clusterId: string,
  config: BrokerConfig,
): { image: MetadataImage; leftOut: string[] } {
  const plain = new MetadataDraft(kafka)
  for (const name of kafka.features.keys()) plain.features.delete(name)
  for (const key of kafka.configs.keys()) plain.setConfigs(resourceOf(key), new Map())
  // The coordinators' logs are copied as they are, so their keys must be looked up as Kafka does.
  const first = [...bootstrapRecords(clusterId, config), kafkaPlacementRecord()]
  const draft = new MetadataDraft(imageAfter(plain.finish(0, -1).image, first))

  const leftOut: string[] = []
  for (const [key, overrides] of kafka.configs) {
    const resource = resourceOf(key)
    if (resource.type === 'topic' && isTiered(kafka, resource.name)) {
      throw new ImportError(
        `cannot import topic ${resource.name}: with remote.storage.enable, only Kafka can read ` +
          'its older records; move this cluster by samsa mirror',
      )
    }
    const { accepted, refused } = acceptedOverrides(config, resource, overrides)
    for (const [name, value] of accepted) draft.setConfig(resource, name, value)
    for (const [name, reason] of refused) {
      const what = `${name} of ${resource.type} ${resource.name || 'defaults'} (${reason})`
      if (!vital.test(name)) leftOut.push(what)
      else throw new ImportError(`cannot import ${what}: move this cluster by samsa mirror`)
    }
  }
  return { image: draft.finish(kafka.offset, -1).image, leftOut }
}
