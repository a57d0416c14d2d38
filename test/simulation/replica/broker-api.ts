// Client requests to a simulated broker: calls the product's Produce, Fetch and ListOffsets
// handlers without sockets or codecs.

import type { ClientQuotas } from '@samsa/broker/access/quota/client-quotas'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import { catalog } from '@samsa/broker/features/table'
import { LargeBatches } from '@samsa/broker/partition/decompression-thread/large-batches'
import { ClientAppends } from '@samsa/broker/partition/io/client-appends'
import { fetch as fetchHandler } from '@samsa/broker/protocols/kafka/handlers/fetch'
import type { RequestContext } from '@samsa/broker/protocols/kafka/handlers/handler'
import { listOffsets } from '@samsa/broker/protocols/kafka/handlers/list-offsets'
import { produce as produceHandler } from '@samsa/broker/protocols/kafka/handlers/produce'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import type { TrafficMetrics } from '@samsa/broker/protocols/shared/traffic-metrics'
import { errorByCode, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { BrokerRun } from './broker-host.ts'

export interface PartitionAddress {
  readonly topic: string
  readonly topicId: string
  readonly index: number
}

export interface ProduceResponse {
  readonly error: KafkaErrorName
  readonly baseOffset: number
}

export interface FetchResponse {
  readonly error: KafkaErrorName
  readonly records: Buffer
  readonly logStartOffset: number
  readonly brokerId: number
}

export interface OffsetResponse {
  readonly error: KafkaErrorName
  readonly offset: number
}

const produceTimeoutMs = 400
const fetchWaitMs = 30
const fetchBytes = 1_000

/** Only the services that the handlers use; accessing any other fails. */
function servicesOf(run: BrokerRun): Services {
  const config: Partial<BrokerConfig> = {
    fetchMaxBytes: fetchBytes,
    replicaSelectorClass: '',
    internalTopics: catalog.internalTopics,
  }
  const metrics: Partial<TrafficMetrics> = { onFetched: () => {} }
  const services: Partial<Services> = {
    nodeId: run.host.brokerId,
    config: () => config as BrokerConfig,
    metadata: () => run.image,
    replicas: run.replicas,
    appends: new ClientAppends({
      largeBatches: new LargeBatches(run.process),
      mayWrite: (leading) => run.replicas.mayWrite({ leading }),
      onProduced: () => {},
    }),
    authorizer: () => null,
    quotas: { enforced: false } as ClientQuotas,
    clock: run.clock,
    timers: run.process,
    metrics: metrics as TrafficMetrics,
  }
  return services as Services
}

function contextOf(apiVersion: number): RequestContext {
  const context: Partial<RequestContext> = {
    apiVersion,
    listener: 'PLAINTEXT',
    // One signal per request: a killed broker's waits never end, and a shared one would leak them.
    signal: new AbortController().signal,
    allocate: (sizeBytes) => Buffer.allocUnsafe(sizeBytes),
    allocatableBytes: () => Number.POSITIVE_INFINITY,
  }
  return context as RequestContext
}

export async function produce(
  run: BrokerRun,
  { topic: name, topicId, index }: PartitionAddress,
  records: Buffer,
  acks: number,
): Promise<ProduceResponse> {
  const topicData = [{ name, topicId, partitionData: [{ index, records }] }]
  const request = { transactionalId: null, acks, timeoutMs: produceTimeoutMs, topicData }
  const response = await produceHandler(request, servicesOf(run), contextOf(13))
  const [result] = [...(response?.responses ?? [])][0]?.partitionResponses ?? []
  return { error: errorByCode(result?.errorCode ?? -1).name, baseOffset: result?.baseOffset ?? -1 }
}

/** A `currentLeaderEpoch` of -1 disables the epoch check. */
export async function fetch(
  run: BrokerRun,
  { topic, topicId, index: partition }: PartitionAddress,
  fetchOffset: number,
  currentLeaderEpoch: number,
): Promise<FetchResponse> {
  const asked = {
    partition,
    currentLeaderEpoch,
    fetchOffset,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    partitionMaxBytes: fetchBytes,
    replicaDirectoryId: '',
    highWatermark: 0n,
  }
  const request = {
    clusterId: null,
    replicaId: -1,
    replicaState: { replicaId: -1, replicaEpoch: -1 },
    maxWaitMs: fetchWaitMs,
    minBytes: 1,
    maxBytes: fetchBytes,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic, topicId, partitions: [asked] }],
    forgottenTopicsData: [],
    rackId: '',
    samsaStored: false,
  }
  const response = await fetchHandler(request, servicesOf(run), contextOf(17))
  const [result] = [...(response?.responses ?? [])][0]?.partitions ?? []
  return {
    error: errorByCode(result?.errorCode ?? -1).name,
    records: (result?.records as Buffer | undefined) ?? Buffer.alloc(0),
    logStartOffset: result?.logStartOffset ?? -1,
    brokerId: run.host.brokerId,
  }
}

/** The high watermark, from the leader. */
export async function latestOffset(
  run: BrokerRun,
  { topic: name, index: partitionIndex }: PartitionAddress,
  currentLeaderEpoch: number,
): Promise<OffsetResponse> {
  const partitions = [{ partitionIndex, currentLeaderEpoch, timestamp: -1 }]
  const topics = [{ name, partitions }]
  const request = { replicaId: -1, isolationLevel: 0, topics, timeoutMs: 0 }
  const response = await listOffsets(request, servicesOf(run), contextOf(9))
  const [result] = [...(response?.topics ?? [])][0]?.partitions ?? []
  return { error: errorByCode(result?.errorCode ?? -1).name, offset: result?.offset ?? -1 }
}
