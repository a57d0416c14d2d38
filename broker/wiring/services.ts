// Joins the parts of a broker and its replicas to the services that protocols use.

import { supportedFeatures } from '@samsa/controller/features'
import { Admissions } from '../access/security/admissions.ts'
import { PasswordLogIn } from '../access/security/password/log-in.ts'
import type { AskRegistry } from '../features/schemas/types.ts'
import type { Tiering } from '../features/tiering/tiering.ts'
import { LookUps } from '../partition/io/look-up.ts'
import type { ReplicaManager } from '../partition/replica/replica-manager.ts'
import { serveEndOffsets } from '../peer/end-offsets.ts'
import type { OwnAppends } from '../peer/own-appends.ts'
import { handlers } from '../protocols/kafka/handlers/registry.ts'
import { advertised } from '../protocols/kafka/request/api-table.ts'
import type { Services } from '../protocols/kafka/services.ts'
import { Lengths } from '../queues/backlog/lengths.ts'
import { serveCountShares } from '../queues/share-groups/counts.ts'
import { serveQueueGroups } from '../queues/share-groups/queue-groups.ts'
import { serveSettleShares } from '../queues/share-groups/settle.ts'
import { makeDeadLetterTopics } from '../queues/share-partition/dead-letters/letter-topics.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import { GatewayService } from './gateway.ts'
import { makeManagement } from './management.ts'
import { MessagingService } from './messaging.ts'
import { MirrorService } from './mirrors.ts'
import { MqttService } from './mqtt.ts'
import { makeAppends } from './own-appends.ts'
import type { BrokerParts } from './parts.ts'
import { makeRegistryApi } from './registry-api.ts'
import { makeSchemaValidation } from './schema-validation.ts'
import { makeSchemaService, type SchemaService } from './schemas.ts'
import { makeDelegationTokens, makeLogIn } from './security.ts'
import { queueGroupsOptions } from './share-groups.ts'
import { makeSharePartitions } from './share-partitions.ts'

export interface NodeServices extends Services {
  /** Appends the node's own batches to any partition, through its leader. */
  readonly ownAppends: OwnAppends
  readonly tiering: Tiering
  readonly lengths: Lengths
  readonly mirrors: MirrorService
  readonly gateway: GatewayService
  readonly messaging: MessagingService
  readonly mqtt: MqttService
  readonly schemaService: SchemaService
  readonly validation: ReturnType<typeof makeSchemaValidation>
}

type CoreServices = Omit<
  NodeServices,
  'mirrors' | 'gateway' | 'messaging' | 'mqtt' | 'schemaService'
>

interface OpenedParts extends Pick<NodeServices, 'held' | 'tiering'> {
  readonly replicas: ReplicaManager
  readonly isDiskFull: () => boolean
}

export function makeServices(
  parts: BrokerParts,
  { replicas, held, tiering, isDiskFull }: OpenedParts,
): NodeServices {
  const { nodeId, config, image, calls, largeBatches, logger } = parts
  const { groups, transactions } = parts.coordinators
  const lookUps = new LookUps(largeBatches)
  const schemas = makeSchemaUsers(parts, lookUps, (...args) => onGateway.schemaService.ask(...args))
  const appends = makeAppends({
    nodeId,
    image,
    topicConfig: (topic) => config.topic(topic),
    replicas,
    calls,
    largeBatches,
    metrics: parts.traffic,
    checkSchemas: schemas.validation.check,
    admitOf: (log, isCopy) => shares.lengths.admitOf(log, isCopy),
  })
  const shares: Shares = makeShares(parts, { replicas, held, lookUps, ...appends })
  const services: CoreServices = {
    nodeId,
    config: () => config.broker,
    topicConfig: (topic) => config.topic(topic),
    metadata: image,
    controller: parts.client,
    replicas,
    ...appends,
    lookUps,
    endOffsets: serveEndOffsets({ calls, image, replicas, lookUps }),
    matchPattern: parts.patterns.match,
    groups,
    ...makeAccess(parts),
    transactions: transactions.coordinator,
    transactionJoins: transactions.joins,
    producerIds: parts.producerIds,
    fetchSessions: parts.fetchSessions,
    ...shares,
    management: (caller, request) => management(caller, request),
    mqttAdmin: (...args) => onGateway.mqtt.admin(...args),
    ...schemas,
    tiering,
    held,
    clock: systemClock,
    timers: systemTimers,
    metrics: parts.traffic,
    telemetry: parts.telemetry,
    advertisedApis: advertised(handlers),
    supportedFeatures,
  }
  const onGateway = makeGatewayUsers({ ...services, isDiskFull }, parts)
  const management = makeManagement(services, onGateway.messaging, logger)
  return { ...services, ...onGateway, mirrors: new MirrorService(services, parts, onGateway.mqtt) }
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
  services: Pick<NodeServices, 'replicas' | 'held' | 'lookUps' | 'ownAppends'>,
) {
  const { replicas, held, lookUps, ownAppends } = services
  const { config, image, calls, logger } = parts
  const { shareState } = parts.coordinators
  const { persister } = shareState
  const sharePartitions = makeSharePartitions(config, {
    image,
    replicas,
    lookUps,
    persister,
    createState: serveQueueGroups(queueGroupsOptions(parts)),
    deadLetters: makeDeadLetterTopics({
      config,
      image,
      controller: parts.client,
      append: ownAppends.append,
      logger,
    }),
    logger,
  })
  const lengths = new Lengths({ image, replicas, shares: sharePartitions, logger })
  return {
    shareCoordinator: shareState.coordinator,
    sharePersister: persister,
    sharePartitions,
    lengths,
    settleShares: serveSettleShares({ calls, image, sharePartitions }),
    countShares: serveCountShares({ calls, replicas, sharePartitions, held }),
  }
}

function makeSchemaUsers(parts: BrokerParts, lookUps: LookUps, schemas: AskRegistry) {
  const { audit, config, logger, image, registry: metrics } = parts
  const time = { clock: systemClock, timers: systemTimers }
  const topicConfig = (topic: string) => config.topic(topic)
  return {
    schemas,
    registryApi: makeRegistryApi({ schemas, metrics, audit, logger, metadata: image }),
    validation: makeSchemaValidation({ schemas, metrics, topicConfig, lookUps, ...time }),
  }
}

/** Another node's first message loads the part that it is for. */
function makeGatewayUsers(
  services: CoreServices & Pick<OpenedParts, 'isDiskFull'>,
  parts: BrokerParts,
) {
  const gateway: GatewayService = new GatewayService(services, parts, async (name) => {
    await messaging.openIfUsed()
    if (name.startsWith('mqtt-')) await mqtt.open()
    else if (name.startsWith('schemas')) await schemaService.open()
    else if (name !== 'appends' && name !== 'reads') await messaging.open()
  })
  const mqtt = new MqttService({ ...services, loadModel: () => messaging.load() }, parts, gateway)
  const messaging: MessagingService = new MessagingService(
    { ...services, mqtt: mqtt.side },
    parts,
    gateway,
  )
  const schemaService = makeSchemaService(services, parts, gateway)
  return { gateway, messaging, mqtt, schemaService }
}
