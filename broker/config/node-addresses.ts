// Where a node listens for other nodes, and what it tells them. Kafka's files name no gRPC listener
// and open a plaintext controller to everyone, so both are worked out here. Pure. Nothing that is
// derived may be reachable from further away than the listener that it is derived from.

import type { Endpoint } from '@samsa/controller/image'
import type { Address } from '@samsa/proto/address'
import { isEveryAddress } from '../runtime/address.ts'
import { isLoopback, parseHostPort } from './checks.ts'
import type { BrokerValues } from './layers.ts'
import type { Listeners } from './listeners.ts'
import { hasOnlySecrets } from './node-security.ts'

const loopback = '127.0.0.1'
/** Not 10,000: files of Kafka often have 9092, 19092 and 29092 side by side. */
const grpcPortOffset = 1_000
const portMax = 65_535

/** A listener as it is opened, and as others reach it. */
interface Reached {
  readonly opened: Endpoint
  readonly advertised: Endpoint
}

export function readNodeAddresses(values: BrokerValues, listeners: Listeners, interBroker: string) {
  const roles = values.list('process.roles')
  const isBroker = roles.includes('broker')
  const isController = roles.includes('controller')
  const voters = readVoters(values)
  const servers = values
    .list('controller.quorum.bootstrap.servers')
    .flatMap((text) => parseHostPort(text) ?? [])
  const named = [...voters.values(), ...servers]
  const broker = brokerListener(listeners, interBroker)
  const ownVoter = voters.get(values.number('node.id'))
  const configured = isController ? controllerListener(listeners, ownVoter) : null
  const isOnlyController =
    isController && voters.size <= 1 && servers.every((one) => isOwn(one, configured, broker))
  const isOneMachine =
    named.length > 0 &&
    named.every(({ host }) => isLocalhost(host)) &&
    (configured === null || coversLocalhost(configured.advertised.host))
  const staysLocal =
    listeners.nodeProtocols.controllers === 'PLAINTEXT' &&
    !values.flag('samsa.nodes.without.tls.enable') &&
    (isOneMachine || (isOnlyController && isBroker && !hasOnlySecrets(values)))
  const isNarrowed = staysLocal && configured !== null && !isLoopback(configured.opened.host)
  const controller = isNarrowed ? onLoopback(configured) : configured
  const ofBroker = staysLocal && broker !== null ? onLoopback(broker) : broker
  const beside = isController ? controller : ofBroker
  const derived = isBroker && beside && broker ? grpcBeside(beside, broker, listeners) : null
  return {
    controllerListeners: withFirst(listeners.controller, controller?.opened),
    advertisedControllerListeners: withFirst(
      listeners.advertisedController,
      controller?.advertised,
    ),
    /** The controller listens on loopback, although its listener names another address. */
    isControllerNarrowed: isNarrowed,
    /** controller.quorum.voters, by node id. */
    staticVoters: voters,
    bootstrapServers: servers,
    /** No other controller is configured, so gRPC need not be loaded until a node connects. */
    isOnlyController,
    /**
     * Whether an empty disk becomes a quorum of one without a list of voters. Addresses alone do
     * not tell a new cluster from a lost disk, so a controller that has them waits, unless it names
     * only itself, no other machine can reach it, and it is not told to join.
     */
    foundsAlone:
      voters.size === 0 &&
      (servers.length === 0 ||
        (isOnlyController &&
          isLoopback(controller?.advertised.host ?? '') &&
          !values.flag('controller.quorum.auto.join.enable'))),
    ...grpcFields(values, derived),
  }
}

function readVoters(values: BrokerValues): ReadonlyMap<number, Address> {
  const voters = new Map<number, Address>()
  for (const entry of values.list('controller.quorum.voters')) {
    const [id = '', text = ''] = entry.split('@')
    const address = parseHostPort(text)
    if (address !== null) voters.set(Number(id), address)
  }
  return voters
}

function brokerListener(listeners: Listeners, name: string): Reached | null {
  const { advertised, protocols } = listeners
  const broker = listeners.broker.filter(({ listener }) => !protocols.has(listener))
  const opened = broker.find(({ listener }) => listener === name) ?? broker[0]
  if (opened === undefined) return null
  return {
    opened,
    advertised: advertised.find(({ listener }) => listener === opened.listener) ?? opened,
  }
}

/** Without a host of its own it has that of its voter: others may not resolve a container's name. */
function controllerListener(listeners: Listeners, voter: Address | undefined): Reached | null {
  const [opened] = listeners.controller
  if (opened === undefined) return null
  const [advertised = opened] = listeners.advertisedController
  const isNamed =
    isEveryAddress(advertised.host) && voter?.port === advertised.port && !isLoopback(voter.host)
  return { opened, advertised: isNamed ? { ...advertised, host: voter.host } : advertised }
}

function isOwn({ host, port }: Address, own: Reached | null, broker: Reached | null): boolean {
  if (own === null) return false
  const { opened, advertised } = own
  if (host === advertised.host && port === advertised.port) return true
  if (port !== opened.port) return false
  if (isLocalhost(host)) return coversLocalhost(opened.host)
  // A host that maps the broker's port to another may be a proxy for several nodes.
  const isOfBroker =
    host === broker?.advertised.host && broker.advertised.port === broker.opened.port
  return host === opened.host || (isEveryAddress(opened.host) && isOfBroker)
}

/** Other loopback addresses may belong to other nodes. */
function isLocalhost(host: string): boolean {
  return host === 'localhost' || host === loopback
}

function coversLocalhost(host: string): boolean {
  return isLocalhost(host) || isEveryAddress(host)
}

function onLoopback({ opened }: Reached): Reached {
  const local = { ...opened, host: loopback }
  return { opened: local, advertised: local }
}

function withFirst(all: readonly Endpoint[], first: Endpoint | undefined): readonly Endpoint[] {
  return first === undefined ? all : all.with(0, first)
}

/** Between machines the port is fixed, for firewalls; on loopback any free one avoids clashes. */
function grpcBeside({ opened, advertised }: Reached, broker: Reached, listeners: Listeners) {
  const taken = new Set([...listeners.broker, ...listeners.controller].map((one) => one.port))
  let port = broker.opened.port + grpcPortOffset
  while (taken.has(port)) port++
  if (isLoopback(opened.host) || broker.opened.port === 0 || port > portMax) port = 0
  const reportedHost = isLoopback(opened.host) ? opened.host : advertised.host
  return { opened: { host: opened.host, port }, advertised: { host: reportedHost, port } }
}

function grpcFields(values: BrokerValues, derived: ReturnType<typeof grpcBeside> | null) {
  const configured = parseHostPort(values.string('samsa.grpc.listener') ?? '')
  const advertised = parseHostPort(values.string('samsa.grpc.advertised.listener') ?? '')
  const isGrpcDerived = configured === null && derived !== null
  return {
    grpcListener: isGrpcDerived ? derived.opened : configured,
    grpcAdvertisedListener: advertised ?? (isGrpcDerived ? derived.advertised : null),
    /** Then it is for nodes only: nobody has asked for the storage API. */
    isGrpcDerived: values.layers.parent?.isGrpcDerived ?? isGrpcDerived,
  }
}
