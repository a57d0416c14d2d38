// Builds an image from the metadata records of Apache Kafka 3.7 to 4.3. Most have our layouts; this
// file has the differences. A record that is not known is refused, never skipped. Pure.

import { Reader } from '@samsa/proto/wire/reader'
import { zeroUuid } from '@samsa/proto/wire/types'
import { MetadataRecordError } from '../errors.ts'
import { emptyImage, MetadataDraft } from '../image/draft.ts'
import type { MetadataImage } from '../image.ts'
import { decodeRecord } from '../records/record.ts'
import { recordTypes } from '../records/records.ts'
import { replay } from '../replay.ts'

const kraft = {
  fenceBroker: 7,
  unfenceBroker: 8,
  zkMigrationState: 21,
  beginTransaction: 23,
  endTransaction: 24,
  abortTransaction: 25,
  clearElr: 28,
} as const

/** Versions that only add a tagged field to ours: the cordoned directories, which are also configs. */
const taggedVersions = new Map<number, number>([
  [recordTypes.registerBroker.id, 4],
  [recordTypes.brokerRegistrationChange.id, 3],
])

/** The frame version, the type and its version, each of which is below 128. */
const headerBytes = 3

export class KraftReplay {
  #draft = new MetadataDraft(emptyImage)
  /** The records of an open transaction (KIP-868), which count only once it has ended. */
  #transaction: Buffer[] | null = null

  /** Keeps `bytes`. */
  add(bytes: Buffer): void {
    const type = bytes[1]
    if (type === kraft.beginTransaction) this.#transaction = []
    else if (type === kraft.abortTransaction) this.#transaction = null
    else if (type === kraft.endTransaction) {
      for (const record of this.#transaction ?? []) this.#apply(record)
      this.#transaction = null
    } else if (this.#transaction === null) this.#apply(bytes)
    else this.#transaction.push(bytes)
  }

  #apply(bytes: Buffer): void {
    const [, type = -1, version = -1] = bytes
    // All brokers of an imported cluster start fenced.
    if (type === kraft.fenceBroker || type === kraft.unfenceBroker) return
    if (type === kraft.zkMigrationState) return
    if (type === kraft.clearElr) return this.#clearElr(new Reader(bytes.subarray(headerBytes)))
    const known =
      Object.values(recordTypes).find(({ id }) => id === type)?.schema.versions.max ?? -1
    if (version > (taggedVersions.get(type) ?? known)) {
      throw new MetadataRecordError(
        `the metadata has a record of type ${type}, version ${version}, which Apache Kafka 4.3 ` +
          'does not write: move this cluster by samsa mirror',
      )
    }
    bytes[2] = Math.min(version, known)
    replay(this.#draft, decodeRecord(bytes))
  }

  /** Of one topic, or of all if the name is empty. */
  #clearElr(reader: Reader): void {
    const name = reader.text(reader.stringLength(true))
    for (const topic of this.#settled().topicsById.values()) {
      if (name !== '' && topic.name !== name) continue
      for (const partition of topic.partitions) {
        this.#draft.setPartition(topic, { ...partition, elr: [], lastKnownElr: [] })
      }
    }
  }

  #settled(): MetadataImage {
    const { image } = this.#draft.finish(0, -1)
    this.#draft = new MetadataDraft(image)
    return image
  }

  finish(offset: number): MetadataImage {
    for (const topic of this.#settled().topicsById.values()) {
      for (const partition of topic.partitions) {
        // Metadata versions before 3.7-IV2 have no directories.
        if (partition.directories.length === partition.replicas.length) continue
        const directories = partition.replicas.map(() => zeroUuid)
        this.#draft.setPartition(topic, { ...partition, directories })
      }
    }
    return this.#draft.finish(offset, -1).image
  }
}
