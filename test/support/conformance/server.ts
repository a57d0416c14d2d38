// The interface between the suites and a server program: how to configure a cluster, start a node
// and control its process. Implemented by samsa-server.ts and kafka-server.ts; cluster.ts picks
// one.

export interface NodePlan {
  /** 1, 2, 3... */
  id: number
  host: string
  port: number
  /** Ports of the listeners other than PLAINTEXT, by name. */
  listenerPorts: Readonly<Record<string, number>>
  /** This node's own directory; the server chooses its layout. */
  dir: string
  /** Data directory, if not inside `dir`: for example on a small or slow disk. */
  dataDir?: string | undefined
  /** Prefix for the server's command that runs the node in its own network namespace. */
  launcher: readonly string[]
  /** The `samsa` command of another checkout. */
  main?: string
  env: Readonly<Record<string, string>>
  /** server.properties settings for this node only. */
  configs: Readonly<Record<string, string>>
  /** Not an initial voter: the node starts later and joins the quorum. */
  joins: boolean
}

/** Leaves room for five nodes, and for four brokers before the next listener. */
export const brokerPortStep = 5

export interface ClusterPlan {
  /** In each node; only Samsa has more than one. */
  brokers: number
  nodes: readonly NodePlan[]
  /** Security protocols of the listeners other than PLAINTEXT, by name: SSL, SASL_SSL. */
  listeners: Readonly<Record<string, string>>
  /** Additional server.properties settings for every node. */
  configs: Readonly<Record<string, string>>
}

export interface RunningServer {
  /** The server's process, which kill9() targets. */
  pid: number
  /** Kills the server immediately, with no chance to write anything. */
  kill9(): Promise<void>
  /** Asks the server to stop and returns its exit code. */
  stop(): Promise<number | null>
}

export interface ServerProgram {
  /** The node's other ports, as offsets from its listener port. */
  portOffsets: readonly number[]
  /** Writes each node's configuration and anything else that its first start needs. */
  prepare(plan: ClusterPlan): Promise<void>
  /** Resolves when the node serves. */
  start(node: NodePlan, plan: ClusterPlan): Promise<RunningServer>
  /** The directory that holds the `topic-partition` directories. */
  logDir(node: NodePlan): string
  /** The port of the node's controller listener. */
  controllerPort(node: NodePlan): number
  /** Deletes a stopped node's data but keeps its configuration, as if its disk were replaced. */
  wipe(node: NodePlan): Promise<void>
}

// Generous: the suites also run on machines that are busy with other work.
export const readyTimeoutMs = 120_000
export const stopTimeoutMs = 60_000

/** Replication factor for a cluster of this size. */
export function replicasIn(nodes: number): number {
  return Math.min(nodes, 3)
}

/** A node's listeners and their protocols; `controller` is its controller listener's address. */
export function listenerConfigs(
  { host, port, listenerPorts }: NodePlan,
  { listeners }: ClusterPlan,
  controller: string,
): Record<string, string> {
  const others = Object.entries(listenerPorts).map(([name, at]) => `${name}://${host}:${at}`)
  const all = [`PLAINTEXT://${host}:${port}`, ...others, `CONTROLLER://${controller}`].join(',')
  const protocols = { PLAINTEXT: 'PLAINTEXT', CONTROLLER: 'PLAINTEXT', ...listeners }
  const map = Object.entries(protocols).map(([name, protocol]) => `${name}:${protocol}`)
  return {
    listeners: all,
    'advertised.listeners': all,
    'listener.security.protocol.map': map.join(','),
  }
}

/** Replication settings for internal and new topics in a cluster of this size. */
export function replicationConfigs(nodes: number): Record<string, string> {
  const replicas = String(replicasIn(nodes))
  const inSync = String(Math.max(1, replicasIn(nodes) - 1))
  return {
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': inSync,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': inSync,
    ...(nodes === 1
      ? {}
      : { 'default.replication.factor': replicas, 'min.insync.replicas': inSync }),
  }
}

/** The text of a properties file. */
export function propertiesText(settings: Readonly<Record<string, string>>): string {
  return `${Object.entries(settings)
    .map(([key, value]) => `${key}=${value}`)
    .join('\n')}\n`
}
