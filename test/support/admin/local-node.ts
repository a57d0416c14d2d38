// The handlers for admin requests and a real controller with a log in memory, without sockets.
// Requests and responses are encoded and decoded, so that fields that a version lacks are dropped,
// as on the wire.

import { systemClock, systemTimers } from '@samsa/broker/runtime/system-time'
import { registeredFeatures } from '@samsa/controller/features'
import { QuorumController } from '@samsa/controller/quorum-controller'
import { type ApiName, apis } from '@samsa/proto/kafka/apis'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import { ClientQuotas } from '../../../broker/access/quota/client-quotas.ts'
import { applyChanges, replaceOverrides } from '../../../broker/config/alter.ts'
import { CurrentConfig } from '../../../broker/config/current-config.ts'
import { ProducerIds } from '../../../broker/coordinator/producer-ids.ts'
import type { RequestContext } from '../../../broker/protocols/kafka/handlers/handler.ts'
import { handlers } from '../../../broker/protocols/kafka/handlers/registry.ts'
import type { Services } from '../../../broker/protocols/kafka/services.ts'
import { MemoryDirectory } from '../../unit/raft/driver/memory-directory.ts'
import { loadBrokerConfig } from '../broker-config.ts'
import { soleVoterLog } from '../controller/controllers.ts'
import { matchPattern } from '../match-pattern.ts'
import { noAudit } from '../rights/fake-caller.ts'

export const brokerPort = 25_002
const properties = `
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:${brokerPort},CONTROLLER://127.0.0.1:25003
controller.listener.names=CONTROLLER
log.dirs=/tmp/samsa-local-node
offsets.topic.replication.factor=1
`

interface AnyMessage {
  encode(writer: Writer, value: unknown, version: number): void
  decode(reader: Reader, version: number): unknown
}

let uuids = 0

/** A counter in 16 bytes instead of a random UUID, so that runs can be compared. */
export function countedUuid(): string {
  const bytes = Buffer.alloc(16)
  bytes.writeUInt32BE(++uuids, 12)
  bytes.writeUInt32BE(0xc0ffee, 0)
  return bytes.toString('base64url')
}

export interface LocalNode {
  readonly services: Services
  readonly controller: QuorumController
  call(
    api: ApiName,
    version: number,
    request: unknown,
    context?: Partial<RequestContext>,
  ): Promise<unknown>
  close(): Promise<void>
}

export async function startLocalNode(
  options: { overrides?: readonly string[]; services?: Partial<Services> } = {},
): Promise<LocalNode> {
  const { overrides = [] } = options
  const { config } = loadBrokerConfig({ text: properties, overrides })
  const directoryId = countedUuid()
  const log = soleVoterLog(new MemoryDirectory())
  const controller = new QuorumController({
    nodeId: 1,
    clusterId: null,
    log,
    newUuid: countedUuid,
    nowMs: Date.now,
    random: () => 0,
    configRules: {
      isInternalTopic: (name) => config.internalTopics.has(name),
      change: (...change) => applyChanges(current.broker, ...change),
      replace: (...replacement) => replaceOverrides(current.broker, ...replacement),
    },
    numPartitionsDefault: config.numPartitions,
    replicationFactorDefault: config.defaultReplicationFactor,
    topicDefaults: {
      minInsyncReplicas: config.minInsyncReplicas,
      uncleanLeaderElection: config.uncleanLeaderElectionEnable,
    },
    onFault: (error) => {
      throw error
    },
  })
  const current = new CurrentConfig(config, () => controller.image())
  controller.subscribe(() => current.refresh())
  await controller.start()
  await controller.registerBroker({
    brokerId: 1,
    clusterId: controller.image().clusterId,
    features: registeredFeatures,
    previousBrokerEpoch: -1,
    incarnationId: countedUuid(),
    endpoints: config.advertisedListeners,
    rack: null,
    logDirs: [directoryId],
    fenced: false,
  })
  const services = {
    failovers: { ended: null },
    nodeId: 1,
    config: () => current.broker,
    topicConfig: (topic: string) => current.topic(topic),
    metadata: () => controller.image(),
    controller,
    producerIds: new ProducerIds(1, controller),
    audit: noAudit,
    quotas: new ClientQuotas({
      clientWindows: config.quotaWindows,
      controllerWindows: config.controllerQuotaWindows,
    }),
    matchPattern,
    fillTable: async () => null,
    clock: systemClock,
    timers: systemTimers,
    ...options.services,
  } as unknown as Services
  return {
    services,
    controller,
    call: (api, version, request, context = {}) => call(services, api, version, request, context),
    close: () => controller.close(),
  }
}

async function call(
  services: Services,
  api: ApiName,
  version: number,
  request: unknown,
  given: Partial<RequestContext>,
): Promise<unknown> {
  const registration = handlers.find((candidate) => candidate.api === api)
  if (registration === undefined) throw new Error(`${api} is not served`)
  const { request: requestMessage, response: responseMessage } = apis[api] as unknown as {
    request: AnyMessage
    response: AnyMessage
  }
  const caller = { listener: 'PLAINTEXT', clientId: 'test', connection: { client: null } }
  const context = { apiVersion: version, ...caller, ...given }
  const decoded = throughCodec(requestMessage, version, request)
  const handle = registration.handle as (...rest: unknown[]) => unknown
  const response = await handle(decoded, services, context)
  return throughCodec(responseMessage, version, response)
}

function throughCodec(message: AnyMessage, version: number, value: unknown): unknown {
  const writer = new Writer()
  message.encode(writer, value, version)
  return message.decode(new Reader(writer.toBuffer()), version)
}
