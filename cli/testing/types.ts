// What users of `samsa/testing` see: the options of a cluster, its addresses and its nodes.

import type { UrlProtocol } from '../serve/dev-properties.ts'

export interface SamsaOptions {
  /** The number of nodes, which are numbered from 1. Default: 1. */
  readonly nodes?: number | undefined
  /** Topics to create: names, or objects with more than a name. */
  readonly topics?: readonly (string | TopicOptions)[] | undefined
  /** With users, every protocol requires a log-in, and ACLs are checked. */
  readonly users?: readonly UserOptions[] | undefined
  /** Broker configs for all nodes, as in server.properties. */
  readonly configs?: Configs | undefined
  /** For tiers, backups and tables: true for a temporary folder, a folder, or s3://NAME/PREFIX. */
  readonly bucket?: boolean | string | undefined
  /** True prints the nodes' logs to stderr. A function gets each line instead. */
  readonly log?: boolean | ((line: string) => void) | undefined
  /** How long a node may take to start. Default: 60,000. */
  readonly startTimeoutMs?: number | undefined
}

export type Configs = Readonly<Record<string, string | number | boolean>>

export interface TopicOptions {
  readonly name: string
  /** Default: 1, or the broker config num.partitions. */
  readonly partitions?: number | undefined
  /** Default: the number of nodes, up to 3. */
  readonly replicationFactor?: number | undefined
  readonly configs?: Configs | undefined
}

export interface UserOptions {
  readonly name: string
  readonly password: string
  /** All that the user may do. A user without this list may do everything. */
  readonly acls?: readonly AclOptions[] | undefined
}

/** Allows operations on one resource, or with `prefixed` on all whose names begin so. */
export type AclOptions = (
  | { readonly topic: string }
  | { readonly group: string }
  | { readonly transactionalId: string }
  | { readonly cluster: true }
) & {
  readonly operations: readonly AclOperation[]
  readonly prefixed?: boolean | undefined
}

export type AclOperation =
  | 'All'
  | 'Read'
  | 'Write'
  | 'Create'
  | 'Delete'
  | 'Alter'
  | 'Describe'
  | 'DescribeConfigs'
  | 'AlterConfigs'
  | 'IdempotentWrite'

/** One URL for each protocol, such as `amqpUrl`. Those of a cluster lead to its first node. */
export type ProtocolUrls = { readonly [Protocol in UrlProtocol as `${Protocol}Url`]: string }

export interface ProtocolAddresses extends ProtocolUrls {
  /** For RocketMQ's clients: host:port of each node, separated by semicolons. */
  readonly rocketmqNameServer: string
}

/** Addresses stay the same when a node is killed and started again. */
export interface Addresses extends ProtocolAddresses {
  /** For Kafka's clients: host:port of each node, separated by commas. */
  readonly bootstrapServers: string
  /** The same addresses as an array, which KafkaJS takes. */
  readonly brokers: string[]
  /** For `bootstrap` of @samsa/client: host:port of each node, separated by commas. */
  readonly grpcServers: string
  readonly metricsUrl: string
}

export interface SamsaNode extends Addresses {
  /** Its broker id. */
  readonly id: number
  /** The id of its process; null while the node is down. */
  readonly pid: number | null
  /** Ends the node at once, as `kill -9` does. Its data stays. */
  kill(): Promise<void>
  /** Shuts the node down cleanly, so that other nodes first take over its partitions. */
  stop(): Promise<void>
  /** Resolves when the node serves clients again, which needs a majority of the controllers. */
  start(): Promise<void>
}

export interface Samsa extends Addresses, AsyncDisposable {
  readonly nodes: readonly SamsaNode[]
  /** Has a folder for each node, with its data and its server.properties. */
  readonly dataDir: string
  /** The folder or the URL of the bucket; null without one. */
  readonly bucket: string | null
  /** Throws if the cluster has no node with this id. */
  node(id: number): SamsaNode
  /** Ends all nodes and deletes their data. `await using` calls it, and it may be called again. */
  stop(): Promise<void>
}
