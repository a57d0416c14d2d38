// Loads the imported logs of the coordinators as a leader will, and checks that each group,
// transactional id and share partition can be read, and lies where requests for it will go.

import { isPlacedAsKafka } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { offsetsTopic, shareStateTopic, transactionTopic } from '@samsa/controller/topic-names'
import { GroupShard } from '../coordinator/group/group-shard.ts'
import { Isolation, type Replayer } from '../coordinator/isolation.ts'
import { kafkaPartition, placedPartition } from '../coordinator/key-partition.ts'
import { ShareStateShard } from '../coordinator/share/share-state-shard.ts'
import { isPrepared } from '../coordinator/transaction/transaction.ts'
import { TransactionShard } from '../coordinator/transaction/transaction-shard.ts'
import { ImportError } from '../node/import-marks.ts'
import { visitBatch } from '../partition/io/internal-topic.ts'
import type { KafkaLog } from './kafka-directory.ts'

export interface CoordinatorFindings {
  groupCount: number
  offsetCount: number
  transactionalIdCount: number
  /** Transactions that have not ended. */
  openCount: number
  sharePartitionCount: number
  /** A sentence for each one that lies elsewhere, and is not counted. */
  readonly notFound: string[]
}

export interface LogCheck {
  readonly onBatch: (batch: Buffer) => void
  readonly end: () => void
}

export class CoordinatorCheck {
  readonly findings: CoordinatorFindings = {
    groupCount: 0,
    offsetCount: 0,
    transactionalIdCount: 0,
    openCount: 0,
    sharePartitionCount: 0,
    notFound: [],
  }
  readonly #image: MetadataImage

  constructor(image: MetadataImage) {
    this.#image = image
  }

  /** Null for the logs of other topics. */
  of(log: KafkaLog): LogCheck | null {
    if (!this.#image.topicsByName.has(log.topic)) return null
    if (log.topic === offsetsTopic) return this.#ofGroups(log)
    if (log.topic === transactionTopic) return this.#ofTransactions(log)
    return log.topic === shareStateTopic ? this.#ofShareState(log) : null
  }

  #ofGroups(log: KafkaLog): LogCheck {
    const shard = new GroupShard()
    return loading(log, shard, () => {
      const { groups, offsets, pendingOffsets } = shard.state
      for (const id of new Set([
        ...groups.keys(),
        ...offsets.keys(),
        ...pendingOffsets.groupIds(),
      ])) {
        if (!this.#isFound(log, 'group', id)) continue
        this.findings.groupCount++
        this.findings.offsetCount += offsets.get(id)?.committedCount ?? 0
      }
    })
  }

  #ofTransactions(log: KafkaLog): LogCheck {
    const shard = new TransactionShard()
    return loading(log, shard, () => {
      for (const one of shard.transactions()) {
        if (!this.#isFound(log, 'transactional id', one.transactionalId)) continue
        this.findings.transactionalIdCount++
        if (one.state === 'Ongoing' || isPrepared(one)) this.findings.openCount++
      }
    })
  }

  #ofShareState(log: KafkaLog): LogCheck {
    const shard = new ShareStateShard()
    return loading(log, shard, () => {
      for (const [key, isReadable] of shard.stored()) {
        if (!isReadable) throw unreadable(log, key)
        if (this.#isFound(log, 'share partition', key)) this.findings.sharePartitionCount++
      }
    })
  }

  #isFound({ topic, partition, folder }: KafkaLog, what: string, key: string): boolean {
    const count = this.#image.topicsByName.get(topic)?.partitions.length ?? 0
    const placement = {
      partitionCount: () => count,
      isPlacedAsKafka: () => isPlacedAsKafka(this.#image),
    }
    const home =
      topic === shareStateTopic ? kafkaPartition(key, count) : placedPartition(key, placement)
    if (home === partition) return true
    this.findings.notFound.push(
      `${what} ${JSON.stringify(key)} is in ${folder}, but clients get what partition ${home} ` +
        'has of it: Kafka leaves such records behind when partitions are added to that topic',
    )
    return false
  }
}

function loading(log: KafkaLog, core: Replayer, count: () => void): LogCheck {
  const isolation = new Isolation()
  const visitor = isolation.visitorOf(core)
  return {
    // Copied, because the state may keep views, and the scan uses its buffer again.
    onBatch: (batch) => visitBatch(visitor, Buffer.from(batch), 0),
    end() {
      if (isolation.endReading() === null) return count()
      const [subject = 'an unknown key'] = isolation.unreadable()
      throw unreadable(log, subject)
    },
  }
}

function unreadable({ folder }: KafkaLog, subject: string): ImportError {
  return new ImportError(
    `cannot read the records of ${subject} in ${folder}: delete it in Kafka, or move this cluster ` +
      'by samsa mirror',
  )
}
