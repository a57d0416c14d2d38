// Creates server.properties for nodes of `samsa dev`. Settings that dev controls (ids, ports,
// directories, controllers) are rewritten at each start; other lines are kept. Initial settings
// that depend on the number of nodes are updated until the user changes them.

import { join } from 'node:path'
import { brokerPortOffset, portsOfNodes } from './dev-ports.ts'

const marker = '# Written by samsa dev.'
const controllerListener = 'CONTROLLER'
const protocolMapKey = 'samsa.listener.protocol.map'
const brokersKey = 'samsa.brokers'
const stepKey = 'samsa.brokers.port.step'
const namesKey = 'controller.listener.names'
const guestKey = 'samsa.guest.enable'
const anonymousKey = 'samsa.mqtt.anonymous.listeners'
const sometimesOwned = [protocolMapKey, guestKey, anonymousKey, brokersKey, stepKey, namesKey]

/** For another protocol than Kafka's, after which it is named. */
export type ListenerProtocol = UrlProtocol | 'rocketmq'
/** Its clients are given a URL. */
export type UrlProtocol = 'amqp' | 'stomp' | 'management' | 'mqtt' | 'registry' | 'rest' | 'catalog'

export interface DevListener {
  readonly protocol: ListenerProtocol
  /** Of the first node; see `portsOfNodes` for the others. */
  readonly port: number
  /** There is no room for RocketMQ's VIP ports. */
  readonly hasNoSidePort?: true
}

export interface DevCluster {
  readonly nodes: number
  /** Of each node, as samsa.brokers has it; one by default. */
  readonly brokers?: string | undefined
  readonly host: string
  /** Ports of the first node; node n uses ports n - 1 higher. */
  readonly kafkaPort: number
  readonly grpcPort: number
  readonly controllerPort: number
  readonly httpPort: number
  readonly listeners?: readonly DevListener[]
}

export interface DevNode {
  readonly cluster: DevCluster
  /** Numbered from 1. */
  readonly id: number
  /** Absolute, as the file can be used from any working directory. */
  readonly logDir: string
}

/** The log directory within a node's directory. */
export function logDirOf(nodeDir: string): string {
  return join(nodeDir, 'logs')
}

export function isDevProperties(text: string): boolean {
  return text.startsWith(marker)
}

/**
 * The number of controllers: odd, as an even number tolerates no more failures than the odd one
 * below it. Two nodes have one controller, as with two the failure of either would stop both.
 */
export function controllerCount(nodes: number): number {
  if (nodes < 3) return 1
  return nodes < 5 ? 3 : 5
}

/** `existing`: the current contents of the file, if it exists. */
export function devProperties(node: DevNode, existing: string | undefined): string {
  const { nodes } = node.cluster
  const owned = ownedSettings(node)
  const first = firstSettings(nodes)
  if (existing === undefined) return format(nodes, owned, linesOf(first))
  const nodesBefore = nodesOf(existing)
  const before = firstSettings(nodesBefore)
  const ownedBefore = ownedSettings({ ...node, cluster: { ...node.cluster, nodes: nodesBefore } })
  const users = existing
    .split('\n')
    .filter((line) => !line.startsWith('#') && line.trim() !== '')
    .filter((line) => !owned.has(keyOf(line)) && !ownedBefore.has(keyOf(line)))
    .filter((line) => !sometimesOwned.includes(keyOf(line)))
    .filter((line) => !isUntouched(line, before))
  const changed = new Set(users.map(keyOf))
  // An initial setting that is missing was removed by the user, and is not added again.
  const present = new Set(existing.split('\n').map(keyOf))
  const kept = [...first].filter(
    ([key]) => !changed.has(key) && (present.has(key) || !before.has(key)),
  )
  return format(nodes, owned, [...linesOf(kept), ...users])
}

function format(
  nodes: number,
  owned: ReadonlyMap<string, string>,
  others: readonly string[],
): string {
  const count = nodes === 1 ? 'the only node' : `one of ${nodes} nodes`
  return `${marker} This is ${count}.
# It keeps its process id in the file pid beside this one.
# The next start of samsa dev writes these lines again:
${linesOf(owned).join('\n')}

# These are yours to change:
${others.join('\n')}
`
}

function linesOf(settings: Iterable<readonly [string, string]>): string[] {
  return [...settings].map(([key, value]) => `${key}=${value}`)
}

const nameOf = ({ protocol }: DevListener) => protocol.toUpperCase()

function ownedSettings({ cluster, id, logDir }: DevNode): Map<string, string> {
  const { host, nodes, brokers = '1', listeners = [] } = cluster
  const isAlone = nodes === 1 && brokers === '1'
  const index = id - 1
  const kafka = `PLAINTEXT://${host}:${cluster.kafkaPort + index}`
  const controllers = controllerCount(nodes)
  const isController = id <= controllers
  const controller = `${controllerListener}://${host}:${cluster.controllerPort + index}`
  const entryOf = (one: DevListener) =>
    `${nameOf(one)}://${host}:${portsOfNodes(one, listeners, id)[index]}`
  const others = listeners.map(entryOf)
  const routed = listeners.filter(({ protocol }) => protocol === 'rocketmq').map(entryOf)
  const settings = new Map([
    ['process.roles', isController ? 'broker,controller' : 'broker'],
    ['node.id', String(id)],
    ['listeners', [kafka, ...others, ...(!isAlone && isController ? [controller] : [])].join(',')],
    ['advertised.listeners', [kafka, ...routed].join(',')],
    ['samsa.grpc.listener', `${host}:${cluster.grpcPort + index}`],
    ['samsa.http.listener', `${host}:${cluster.httpPort + index}`],
    ['log.dirs', logDir.replaceAll('\\', '\\\\')],
  ])
  if (listeners.length > 0) {
    const map = listeners.map((one) => `${nameOf(one)}:${one.protocol}`)
    settings.set(protocolMapKey, map.join(',')).set(guestKey, 'true')
  }
  if (listeners.some(({ protocol }) => protocol === 'mqtt')) settings.set(anonymousKey, 'MQTT')
  if (listeners.some((one) => one.hasNoSidePort)) settings.set('samsa.rocketmq.vip.enable', 'false')
  if (brokers !== '1') settings.set(brokersKey, brokers).set(stepKey, String(brokerPortOffset))
  if (!isAlone) settings.set(namesKey, controllerListener)
  if (nodes === 1) return settings
  const voters = Array.from(
    { length: controllers },
    (_, voter) => `${voter + 1}@${host}:${cluster.controllerPort + voter}`,
  )
  return settings
    .set('controller.quorum.voters', voters.join(','))
    .set('controller.quorum.auto.join.enable', 'true')
}

/**
 * Initial settings: up to three replicas of everything, no delay for the first rebalance of a
 * group, and MQTT joined to amq.topic, as in RabbitMQ.
 */
function firstSettings(nodes: number): Map<string, string> {
  const copies = String(Math.min(3, nodes))
  const copiesInSync = nodes >= 3 ? '2' : '1'
  const settings = new Map([
    ['offsets.topic.replication.factor', copies],
    ['transaction.state.log.replication.factor', copies],
    ['transaction.state.log.min.isr', copiesInSync],
    ['group.initial.rebalance.delay.ms', '0'],
    ['samsa.mqtt.exchange.rules', '#=amq.topic'],
  ])
  if (nodes > 1) {
    settings.set('default.replication.factor', copies).set('min.insync.replicas', copiesInSync)
  }
  return settings
}

/** The number of nodes that a file was written for. */
export function nodesOf(text: string): number {
  return Number(/ one of (\d+) nodes\./.exec(text)?.[1] ?? 1)
}

export function brokersIn(text: string): string | undefined {
  return /^samsa\.brokers\s*=\s*(\S+)/m.exec(text)?.[1]
}

function isUntouched(line: string, settings: ReadonlyMap<string, string>): boolean {
  const key = keyOf(line)
  return line === `${key}=${settings.get(key) ?? ''}` && settings.has(key)
}

export function keyOf(line: string): string {
  return line.split(/[=:\s]/, 1)[0] ?? ''
}
