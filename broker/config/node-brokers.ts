// The configuration of each broker of a node that runs several (samsa.brokers). Pure. The first
// broker is the node as it would be alone; the others are ordinary brokers beside it.

import { join } from 'node:path'
import type { Endpoint } from '@samsa/controller/image'
import { type Address, addressText } from '@samsa/proto/address'
import { brokerIdStep, brokerIdsOf, brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { isEveryAddress } from '../runtime/address.ts'
import { type BrokerConfig, resolveBrokerConfig } from './broker-config.ts'
import { brokerConfigProblems } from './cross-checks.ts'
import { ConfigError } from './value.ts'

/** In each directory of the node, with a folder for every broker but the first. */
export const brokersFolder = 'brokers'

const stepKey = 'samsa.brokers.port.step'
const advertisedKey = 'samsa.brokers.advertised.listeners'

export function brokerFolder(directory: string, brokerId: number): string {
  return join(directory, brokersFolder, String(brokerId))
}

export interface Division {
  readonly count: number
  /** Of each broker. */
  readonly memoryLimitBytes: number | null
  /** Whether the system spreads a port's connections over the processes that listen there. */
  readonly sharesPorts: boolean
}

export function brokerConfigsOf(node: BrokerConfig, division: Division): BrokerConfig[] {
  const { count, memoryLimitBytes, sharesPorts } = division
  const { layers } = node.values
  const parent = { nodeId: node.nodeId, isGrpcDerived: node.isGrpcDerived }
  return brokerIdsOf(node.nodeId, count).map((id, index) => {
    const file = new Map(layers.file).set('samsa.brokers', String(count))
    const ofAll = { ...layers, file, memoryLimitBytes, sharesPorts: sharesPorts && count > 1 }
    if (index === 0) return resolveBrokerConfig(ofAll)
    const changes = { ...identity(node, id), ...addresses(node, id, sharesPorts) }
    for (const [key, text] of Object.entries(changes)) {
      if (text === null) file.delete(key)
      else file.set(key, text)
    }
    return resolveBrokerConfig({ ...ofAll, parent })
  })
}

/** Null removes a key. */
type Changes = Readonly<Record<string, string | null>>

function identity(node: BrokerConfig, id: number): Changes {
  const own = (path: string) => (path === '*' ? path : brokerFolder(path, id))
  return {
    'node.id': String(id),
    'broker.id': String(id),
    'process.roles': 'broker',
    'log.dirs': node.logDirs.map(own).join(),
    'log.dir': null,
    'metadata.log.dir': own(node.metadataLogDir),
    'cordoned.log.dirs': node.cordonedLogDirs.map(own).join() || null,
  }
}

function addresses(node: BrokerConfig, id: number, sharesPorts: boolean): Changes {
  const step = node.brokerPortStep
  const moved = <T extends Address>(one: T): T => {
    const port = one.port && one.port + Math.floor(id / brokerIdStep) * step
    if (port <= 65_535) return { ...one, port }
    throw new ConfigError(`${stepKey}=${step} leaves no port above ${one.port} for broker ${id}`)
  }
  const listeners = node.listeners.flatMap((one) => {
    if (!isForAnyBroker(node, one.listener)) return [moved(one)]
    return sharesPorts ? [one] : []
  })
  const given = advertisedByHand(node).filter((entry) => entry.id === id)
  const advertised = advertisedOf(node).map(
    (one) => given.find(({ listener }) => listener === one.listener)?.text ?? textOf(moved(one)),
  )
  const { grpcListener, grpcAdvertisedListener } = node
  return {
    listeners: listeners.map(textOf).join(),
    'advertised.listeners': advertised.join(),
    'samsa.grpc.listener': grpcListener && addressText(moved(grpcListener)),
    'samsa.grpc.advertised.listener':
      grpcAdvertisedListener && addressText(moved(grpcAdvertisedListener)),
    ...(node.isOnlyController && ownController(node)),
  }
}

/** Where it really listens: a controller that is alone may keep to loopback. */
function ownController({ controllerListeners }: BrokerConfig): Changes {
  const servers = controllerListeners
    .slice(0, 1)
    .map(({ host, port }) => addressText({ host: isEveryAddress(host) ? '127.0.0.1' : host, port }))
  return { 'controller.quorum.voters': null, 'controller.quorum.bootstrap.servers': servers.join() }
}

/** Its clients are told no addresses of brokers, and whichever they reach serves them. */
export function isForAnyBroker(config: BrokerConfig, listener: string): boolean {
  const protocol = config.listenerProtocols.get(listener)
  return config.catalog.listenerProtocols.some(
    (one) => one.protocol === protocol && !one.isAdvertised,
  )
}

function advertisedOf(node: BrokerConfig): Endpoint[] {
  return [...node.advertisedListeners, ...node.advertisedOtherListeners]
}

function textOf(endpoint: Endpoint): string {
  return `${endpoint.listener}://${addressText(endpoint)}`
}

function advertisedByHand(node: BrokerConfig) {
  const ids = brokerIdsOf(node.nodeId, brokersPerNodeMax).slice(1)
  const names = advertisedOf(node).map(({ listener }) => listener)
  return node.brokersAdvertisedListeners.map((entry) => {
    const [, id, text = '', name = ''] = /^(\d+)@((.+):\/\/.+)$/.exec(entry) ?? []
    const listener = name.toUpperCase()
    if (ids.includes(Number(id)) && names.includes(listener)) {
      return { id: Number(id), listener, text }
    }
    throw new ConfigError(
      `${advertisedKey} has ${entry}: write ID@LISTENER://host:port, with an id such as ` +
        `${ids[0]} or ${ids[1]}, and one of the listeners ${names.join(', ')}`,
    )
  })
}

/** Throws a ConfigError if the node cannot run the brokers that it is told to. */
export function checkNodeBrokers(node: BrokerConfig): void {
  const asked = node.values.string('samsa.brokers')
  if (asked === '1' || (asked === 'auto' && !node.isBroker)) return
  const refusal = (reason: string) => new ConfigError(`samsa.brokers=${asked} ${reason}`)
  if (!node.isBroker) throw refusal('needs broker in process.roles')
  if (node.nodeId >= brokerIdStep) {
    throw refusal(`needs a node.id below ${brokerIdStep}, as further brokers add that to it`)
  }
  if (node.isOnlyController && !node.controllerListeners[0]?.port) {
    throw refusal(
      'needs a port at which the brokers reach their controller: add ' +
        'CONTROLLER://127.0.0.1:9093 to listeners, and set controller.listener.names=CONTROLLER',
    )
  }
  const count = Math.max(2, node.brokerCount)
  const last = brokerConfigsOf(node, { count, memoryLimitBytes: null, sharesPorts: true }).at(-1)
  const [problem] = brokerConfigProblems(last ?? node)
  if (problem !== undefined) throw refusal(`makes the node a cluster, where ${problem}`)
}
