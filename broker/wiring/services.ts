// Joins the parts of a broker and its replicas to the services that protocols use.

import { supportedFeatures } from '@samsa/controller/features'
import type { MetadataImage } from '@samsa/controller/image'
import { offsetsTopic } from '@samsa/controller/topic-names'
import type { NodeDescription } from '@samsa/proto/kafka/describe-node'
import { Admissions } from '../access/security/admissions.ts'
import { PasswordLogIn } from '../access/security/password/log-in.ts'
import type { InternalTopics } from '../config/internal-topics.ts'
import { textOfKey } from '../coordinator/share/events.ts'
import type { FeatureServices } from '../features/feature.ts'
import type { LogConfig } from '../log/log-config.ts'
import { UnreadBudget } from '../network/unread.ts'
import type { LargeBatches } from '../partition/decompression-thread/large-batches.ts'
import { ClientAppends, type ClientAppendsOptions } from '../partition/io/client-appends.ts'
import { LookUps } from '../partition/io/look-up.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import type { BrokerCalls } from '../peer/broker-calls.ts'
import { serveEndOffsets } from '../peer/end-offsets.ts'
import { OwnAppends } from '../peer/own-appends.ts'
import { accessKeyOperations } from '../protocols/kafka/admin/access-keys.ts'
import { AdminOperations } from '../protocols/kafka/admin/admin-operations.ts'
import { describeNode } from '../protocols/kafka/admin/describe-node.ts'
import { alterStrayLogs } from '../protocols/kafka/admin/stray-logs.ts'
import { FencedBrokers } from '../protocols/kafka/fenced-brokers.ts'
import { handlers } from '../protocols/kafka/handlers/registry.ts'
import { advertised } from '../protocols/kafka/request/api-table.ts'
import type { Services } from '../protocols/kafka/services.ts'
import { tryOwnTopic } from '../protocols/shared/rules/topics.ts'
import type { TrafficMetrics } from '../protocols/shared/traffic-metrics.ts'
import { Lengths } from '../queues/backlog/lengths.ts'
import { ReadCache } from '../queues/read/cache.ts'
import { serveGroupCounts } from '../queues/share-groups/counts.ts'
import {
  isGroupIdTaken,
  type QueueGroupsOptions,
  serveQueueGroups,
} from '../queues/share-groups/queue-groups.ts'
import { serveQueueReplicas } from '../queues/share-groups/queue-replicas.ts'
import { serveSettleShares } from '../queues/share-groups/settle.ts'
import { makeDeadLetterTopics } from '../queues/share-partition/dead-letters/letter-topics.ts'
import { systemClock, systemTimers, systemTimers as timers } from '../runtime/system-time.ts'
import type { Features } from './features.ts'
import { GatewayService } from './gateway.ts'
import type { BrokerParts } from './parts.ts'
import { makeDelegationTokens, makeLogIn } from './security.ts'
import { makeSharePartitions } from './share-partitions.ts'

export interface NodeServices extends Services, FeatureServices {
  /** Appends the node's own batches to any partition, through its leader. */
  readonly ownAppends: OwnAppends
  readonly gateway: GatewayService
}

interface OpenedParts extends Pick<NodeServices, 'held' | 'grpcPorts'> {
  readonly replicas: ReplicaManager
  readonly features: Features
  readonly describe: () => Promise<NodeDescription>
}

export function makeServices(
  parts: BrokerParts,
  { replicas, held, features, describe, grpcPorts }: OpenedParts,
): NodeServices {
  const { nodeId, config, image, calls, largeBatches, client } = parts
  const { groups, transactions } = parts.coordinators
  const lookUps = new LookUps(largeBatches)
  const readCache = new ReadCache(systemTimers, config.broker.memory.limitBytes)
  const appends = makeAppends({
    nodeId,
    image,
    topicConfig: (topic) => config.topic(topic),
    replicas,
    calls,
    largeBatches,
    metrics: parts.traffic,
    ...features.appendChecks(),
    internalTopics: parts.staticConfig.internalTopics,
    admitOf: (log, isCopy) => shares.lengths.admitOf(log, isCopy),
  })
  const endOffsets = serveEndOffsets({ calls, image, replicas, lookUps })
  const shares: Shares = makeShares(
    parts,
    {
      replicas,
      held,
      lookUps,
      readCache,
      endOffsets,
      ...appends,
    },
    features,
  )
  const access = makeAccess(parts)
  const fencedBrokers = new FencedBrokers(image(), systemClock)
  client.subscribe((changed) => fencedBrokers.onMetadata(changed))
  const core = { config: () => config.broker, controller: client, replicas }
  const operations = [
    { row: alterStrayLogs, service: core },
    { row: describeNode, service: describe },
    ...accessKeyOperations({ ...core, ...access, metadata: image }),
    ...features.adminOperations(),
  ]
  return {
    ...core,
    nodeId,
    topicConfig: (topic) => config.topic(topic),
    metadata: image,
    ...appends,
    appendOnce: appends.ownAppends.append,
    acknowledgeWithReport: features.sole('acknowledgeWithReport'),
    fillTable: features.sole('fillTable'),
    lookUps,
    readCache,
    unread: new UnreadBudget(config.broker.memory.network.largeBytes, parts.timers, (count) =>
      parts.logger.warn({ count }, 'memory is short, so clients that do not read are disconnected'),
    ),
    endOffsets,
    matchPattern: parts.patterns.match,
    groups,
    ...access,
    adminOperations: new AdminOperations(operations, access),
    transactions: transactions.coordinator,
    transactionJoins: transactions.joins,
    producerIds: parts.producerIds,
    fetchSessions: parts.fetchSessions,
    failovers: parts.failovers,
    fencedBrokers,
    ...shares,
    isGroupIdTaken: (groupId) => isGroupIdTaken(queueGroupsOptions(parts), groupId),
    gateway: new GatewayService({ replicas, lookUps, readCache, ...appends }, parts, (name) =>
      features.openForCall(name),
    ),
    held,
    clock: systemClock,
    timers: parts.timers,
    metrics: parts.traffic,
    telemetry: parts.telemetry,
    advertisedApis: advertised(handlers),
    supportedFeatures,
    grpcPorts,
  }
}

function makeAccess(parts: BrokerParts) {
  const { audit, config, image } = parts
  const delegationTokens = makeDelegationTokens(parts.security)
  const admissions = new Admissions({
    config: () => config.broker,
    metadata: image,
    clock: systemClock,
    timers: systemTimers,
  })
  // After the subscription of metadata-changes.ts, which refreshes the config.
  parts.client.subscribe(() => admissions.onMetadata())
  return {
    admissions,
    audit,
    authorizer: () => parts.authorizer,
    delegationTokens,
    logIn: makeLogIn(parts.security, { delegationTokens, admissions }, audit),
    passwordLogIn: new PasswordLogIn({
      config: () => config.broker,
      metadata: image,
      audit,
      timers: systemTimers,
    }),
    quotas: parts.quotas,
  }
}

type Shares = ReturnType<typeof makeShares>

function makeShares(
  parts: BrokerParts,
  services: Pick<
    NodeServices,
    'replicas' | 'held' | 'lookUps' | 'readCache' | 'endOffsets' | 'ownAppends'
  >,
  features: Features,
) {
  const { replicas, lookUps, readCache, ownAppends } = services
  const { config, image, calls, logger } = parts
  const { shareState } = parts.coordinators
  const { persister } = shareState
  const createState = serveQueueGroups(queueGroupsOptions(parts))
  const sharePartitions = makeSharePartitions(config, {
    image,
    replicas,
    lookUps,
    readCache,
    persister,
    createState,
    timers: parts.timers,
    onPurged: features.onPurged,
    deadLetters: makeDeadLetterTopics({
      config,
      image,
      controller: parts.client,
      append: ownAppends.append,
      logger,
    }),
    logger,
  })
  const topicConfig = (topic: string) => config.topic(topic)
  const lengths = new Lengths({ image, replicas, shares: sharePartitions, logger })
  return {
    shareCoordinator: shareState.coordinator,
    sharePersister: persister,
    createShareState: createState,
    sharePartitions,
    lengths,
    queueReplicas: serveQueueReplicas({
      ...queueGroupsOptions(parts),
      replicas,
      sharePartitions,
      statePartitionOf: (key) => shareState.coordinator.led.partitionFor(textOfKey(key)),
    }),
    settleShares: serveSettleShares({ calls, image, sharePartitions }),
    groupCounts: serveGroupCounts({ ...services, calls, image, topicConfig, sharePartitions }),
  }
}

interface AppendsOptions
  extends Pick<ClientAppendsOptions, 'admitOf' | 'checkSchemas' | 'checkTopic'> {
  readonly internalTopics: InternalTopics
  readonly nodeId: number
  readonly image: () => MetadataImage
  readonly topicConfig: (topic: string) => LogConfig
  readonly replicas: ReplicaManager
  readonly calls: BrokerCalls
  readonly largeBatches: LargeBatches
  readonly metrics: Pick<TrafficMetrics, 'onProduced'>
}

/**
 * Appends to partitions: batches of clients to those led here, and batches of the node itself to
 * any partition, through its leader. Also serves the appends of other nodes.
 */
function makeAppends(options: AppendsOptions) {
  const { replicas, metrics, topicConfig } = options
  const appends = new ClientAppends({
    ...options,
    mayWrite: (leading) => replicas.mayWrite({ leading }),
    untilSure: () => replicas.untilSure(),
    onProduced: (topic, bytes, records) => metrics.onProduced(topic, bytes, records),
    holdContext: ({ deliveryTarget }) => ({
      target: deliveryTarget === '' ? null : topicConfig(deliveryTarget),
    }),
  })
  return { appends, ownAppends: new OwnAppends({ ...options, appends }) }
}

/** Connects the share groups of queues to the coordinators of a broker. */
function queueGroupsOptions(parts: BrokerParts): QueueGroupsOptions {
  const { image, client, calls, config } = parts
  const { groups, shareState } = parts.coordinators
  const services = { config: () => config.broker, metadata: image, controller: client, timers }
  const createOffsetsTopic = () => tryOwnTopic(services, offsetsTopic)
  return {
    image,
    client,
    calls,
    groups,
    persister: shareState.persister,
    createOffsetsTopic,
    timers,
  }
}
