// Connects a broker with its bucket. The store's thread exists only if one is set.

import { isTiered } from '@samsa/controller/bucket/state'
import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import { type Bucket, BucketError, type Verifier } from '../features/tiering/bucket/bucket.ts'
import { BucketThread } from '../features/tiering/bucket/bucket-thread.ts'
import { RemoteStore } from '../features/tiering/log/remote-store.ts'
import { registerTieringMetrics } from '../features/tiering/metrics.ts'
import { Tiering, type TieringOptions, withoutBucket } from '../features/tiering/tiering.ts'
import { LookUps } from '../partition/io/look-up.ts'
import { freeBuffer } from '../runtime/free-buffer.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { randomUuid } from '../runtime/uuid.ts'
import type { BrokerParts } from './parts.ts'

const refuse = () => Promise.reject(new BucketError(withoutBucket))
const noBucket: Bucket & Verifier = {
  put: refuse,
  get: refuse,
  verify: refuse,
  keyIds: refuse,
  list: refuse,
  remove: refuse,
  close: async () => {},
}

export function makeTiering(
  parts: BrokerParts,
  node: Pick<TieringOptions, 'replicas' | 'brokerEpoch' | 'isRegistered'>,
) {
  const { file, config, nodeId, image, logger } = parts
  if (file.bucket === null) refuseTieredTopics(parts)
  const bucket = file.bucket === null ? noBucket : new BucketThread(file.bucket)
  const store = new RemoteStore({
    bucket,
    config: () => config.broker.tiering,
    clock: systemClock,
    timers: systemTimers,
    free: freeBuffer,
  })
  const topicConfig = (topic: string) => config.topic(topic)
  const lookUps = new LookUps(parts.largeBatches)
  const tiering = new Tiering({
    loweringOf: async (topic) =>
      topic === mqttSessionsTopic
        ? (await import('../features/mqtt/coordinator/restored-records.ts')).restoredSessionValue
        : null,
    ...node,
    nodeId,
    store,
    image,
    logger,
    url: file.bucket?.url ?? null,
    controller: parts.client,
    newId: randomUuid,
    topicConfig,
    unpackerOf: (log) => lookUps.unpackerOf(log),
  })
  const start = (onFault: (error: Error) => void) => {
    const { rounds } = tiering
    const isUsed = file.bucket !== null
    const looks = { partitions: () => rounds.partitions(), problem: () => tiering.problem }
    registerTieringMetrics(parts.registry, { store, image, topicConfig, isUsed, ...looks })
    if (isUsed) rounds.run().catch(onFault)
  }
  const close = () => {
    store.close()
    return bucket.close()
  }
  return { tiering, start, close }
}

/** As Kafka does: this broker could neither serve their old records nor free its disk. */
function refuseTieredTopics({ image }: BrokerParts): void {
  const topic = [...image().topicsByName.keys()].find((name) => isTiered(image(), name))
  if (topic === undefined) return
  throw new BucketError(`topic ${topic} is tiered: start with its samsa.bucket (--bucket)`)
}
