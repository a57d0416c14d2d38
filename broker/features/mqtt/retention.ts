// Holds the retention of a partition back for the persistent sessions that have messages in it. Its
// leader asks every shard of the sessions before it deletes. Beyond a limit of bytes it deletes all
// the same, but only once the shards have ended the sessions that lose messages by that.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import { type PartitionLog, wholeLog } from '../../log/partition-log.ts'
import type { Gateway, LinksOf } from '../../peer/gateway/service.ts'
import { firstWithin } from '../../queues/backlog/finished.ts'
import { BrokerError } from '../../runtime/errors.ts'
import { calls } from './calls.ts'
import { sourceId } from './feed/source-id.ts'
import type { Sessions } from './sessions.ts'

export interface RetentionOptions {
  readonly image: () => MetadataImage
  readonly mqttConfig: () => { readonly queuedBytesMax: number }
  readonly gateway: Gateway
  readonly sessions: Pick<Sessions, 'neededFrom'>
  readonly logger: Logger
}

/** A shard answers after a commit. Without an answer, the next check of retention asks again. */
const responseTimeoutMs = 10_000

export class Retention {
  readonly #options: RetentionOptions
  readonly #links: LinksOf<typeof calls.needs>

  constructor(options: RetentionOptions) {
    this.#options = options
    this.#links = options.gateway.serve(calls.needs, {
      onCall: async (_, call) => ({ neededFrom: await options.sessions.neededFrom(call) }),
    })
  }

  /** The log's start while a shard does not answer. */
  async neededFrom(log: PartitionLog, expiredEnd: number): Promise<number> {
    const { image, mqttConfig, logger } = this.#options
    const start = wholeLog(log).logStartOffset
    if (expiredEnd <= start) return expiredEnd
    const cutAt = await firstKept(log, image(), {
      expiredEnd,
      bytesMax: mqttConfig().queuedBytesMax,
    })
    const { topicsByName, brokers, backup } = image()
    const source = sourceId(log, backup.formerClusters.length)
    const shards = topicsByName.get(mqttSessionsTopic)?.partitions ?? []
    const asked = shards.map(async ({ leader }, shard) => {
      if (!brokers.has(leader)) return start
      const call = { shard, source, start, cutAt }
      const { neededFrom } = await this.#links.linkTo(leader).call(call, responseTimeoutMs)
      return neededFrom ?? expiredEnd
    })
    try {
      return Math.min(expiredEnd, ...(await Promise.all(asked)))
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      const { topic, partition } = log
      logger.debug({ topic, partition, error }, "retention waits for MQTT's sessions")
      return start
    }
  }
}

/** The first expired offset that fits into `bytesMax`, and into what retention.bytes leaves. */
async function firstKept(
  log: PartitionLog,
  image: MetadataImage,
  { expiredEnd, bytesMax }: { readonly expiredEnd: number; readonly bytesMax: number },
): Promise<number> {
  const { retentionBytes } = log.config
  const byLimit = await firstWithin(log, image, expiredEnd, bytesMax)
  if (retentionBytes < 0) return byLimit
  const byRetention = await firstWithin(log, image, log.highWatermark, retentionBytes)
  return Math.min(expiredEnd, Math.max(byLimit, byRetention))
}
