// A test cluster with one or more nodes: real processes with free ports and their own data. Every
// node is both broker and controller.

import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { brokerIdStep } from '@samsa/proto/node-brokers'
import { ClusterNode } from './cluster-node.ts'
import { kafkaProgram } from './kafka-server.ts'
import { freePort } from './ports.ts'
import { samsaProgram } from './samsa-server.ts'
import { brokerPortStep, type ClusterPlan, type NodePlan, type ServerProgram } from './server.ts'
import { keptLogsDir, nodeCount, type TargetKind, targetKind } from './target.ts'

export interface ClusterOptions {
  kind?: TargetKind
  /** Port of the first node; those of the others follow. */
  port?: number
  nodes?: number
  /** In each node. */
  brokers?: number
  /** Additional nodes that are configured but not started, to join the quorum later. */
  spares?: number
  /** Additional configuration of every node. */
  configs?: Record<string, string>
  /** Protocols (such as SSL or SASL_SSL) of additional listeners, or of CONTROLLER, by name. */
  listeners?: Record<string, string>
  /**
   * Network and disk of each node; by default the loopback interface and the folder of its
   * configuration.
   */
  place?: (
    id: number,
  ) => Partial<Pick<NodePlan, 'host' | 'dataDir' | 'launcher' | 'main' | 'env' | 'configs'>>
}

/** Offsets from a node's own port. */
const listenerOffset = 200
const listenersApart = 20

const programs: Record<TargetKind, ServerProgram> = { samsa: samsaProgram, kafka: kafkaProgram }

export class Cluster {
  readonly kind: TargetKind
  /** Bootstrap addresses of the initial nodes. */
  readonly bootstrap: string
  readonly nodes: readonly ClusterNode[]
  /** Configured but not started. */
  readonly spares: readonly ClusterNode[]
  readonly #baseDir: string

  private constructor(kind: TargetKind, plan: ClusterPlan, baseDir: string) {
    this.kind = kind
    this.#baseDir = baseDir
    const made = (joins: boolean) =>
      plan.nodes
        .filter((node) => node.joins === joins)
        .map((node) => new ClusterNode(node, plan, programs[kind]))
    this.nodes = made(false)
    this.spares = made(true)
    this.bootstrap = plan.nodes
      .filter(({ joins }) => !joins)
      .map(({ host, port }) => `${host}:${port}`)
      .join(',')
  }

  static async start(options: ClusterOptions): Promise<Cluster> {
    const kind = options.kind ?? targetKind()
    const baseDir = mkdtempSync(join(tmpdir(), `conformance-${kind}-`))
    const plan = await planOf(kind, options, baseDir)
    await programs[kind].prepare(plan)
    const cluster = new Cluster(kind, plan, baseDir)
    try {
      await Promise.all(cluster.nodes.map((node) => node.start()))
    } catch (error) {
      await cluster.kill9()
      throw error
    }
    return cluster
  }

  /** The initial nodes and the spare ones. */
  get all(): readonly ClusterNode[] {
    return [...this.nodes, ...this.spares]
  }

  /** Of all nodes. */
  get brokers() {
    return this.all.flatMap((node) => node.brokers)
  }

  /** The node that runs this broker. */
  nodeOf(brokerId: number): ClusterNode {
    return this.node(brokerId % brokerIdStep)
  }

  get first(): ClusterNode {
    return this.node(1)
  }

  get port(): number {
    return this.first.port
  }

  get pid(): number {
    return this.first.pid
  }

  /** Folder of the first node with the `topic-partition` folders. */
  get dataDir(): string {
    return this.first.dataDir
  }

  node(id: number): ClusterNode {
    const found = this.all.find((node) => node.id === id)
    if (found === undefined) throw new Error(`the cluster has no node ${id}`)
    return found
  }

  /** Kills all nodes with SIGKILL. */
  async kill9(): Promise<void> {
    await Promise.all(this.all.map((node) => node.kill9()))
  }

  /** Restarts all nodes with their data; stops running ones first. */
  async restart(): Promise<void> {
    await this.stop()
    await Promise.all(this.nodes.map((node) => node.start()))
  }

  /** Shuts down all nodes and keeps their data; throws if one fails. */
  async stop(): Promise<void> {
    // Java returns 143 (128 + SIGTERM) after a clean shutdown; Samsa must return 0.
    const clean = this.kind === 'kafka' ? [0, 143] : [0]
    const codes = await Promise.all(this.all.map((node) => node.stop()))
    for (const [index, code] of codes.entries()) {
      if (code === undefined || (code !== null && clean.includes(code))) continue
      throw new Error(`node ${this.all[index]?.id} stopped with ${code}`)
    }
  }

  /** Keeps the output of the nodes if a folder for it is configured. */
  #keepLogs(): void {
    const kept = keptLogsDir()
    if (kept === undefined) return
    for (const { dir, id } of this.all) {
      for (const name of readdirSync(dir).filter((file) => file.endsWith('.log'))) {
        const to = join(kept, basename(this.#baseDir), `node-${id}`)
        mkdirSync(to, { recursive: true })
        copyFileSync(join(dir, name), join(to, name))
      }
    }
  }

  /** Stops the nodes and deletes their data. */
  async close(): Promise<void> {
    try {
      await this.stop()
    } finally {
      await this.kill9()
      this.#keepLogs()
      rmSync(this.#baseDir, { recursive: true, force: true })
    }
  }
}

async function planOf(
  kind: TargetKind,
  options: ClusterOptions,
  baseDir: string,
): Promise<ClusterPlan> {
  const count = options.nodes ?? nodeCount()
  const ids = Array.from({ length: count + (options.spares ?? 0) }, (_, index) => index + 1)
  const listeners = Object.keys(options.listeners ?? {})
    .filter((name) => name !== 'CONTROLLER')
    .map((name, index) => [name, listenerOffset + index * listenersApart] as const)
  const offsets = [...programs[kind].portOffsets, ...listeners.map(([, offset]) => offset)]
  const { brokers = 1 } = options
  const more = Array.from({ length: brokers }, (_, index) => index * brokerPortStep)
    .flatMap((step) => ids.flatMap((id) => [0, ...offsets].map((one) => one + step + id - 1)))
    .slice(1)
  const first = options.port ?? (await freePort(more))
  const nodes = ids.map((id) => ({
    id,
    host: '127.0.0.1',
    port: first + id - 1,
    listenerPorts: Object.fromEntries(
      listeners.map(([name, offset]) => [name, first + offset + id - 1]),
    ),
    dir: join(baseDir, `node-${id}`),
    launcher: [],
    env: {},
    configs: {},
    joins: id > count,
    ...options.place?.(id),
  }))
  return { nodes, brokers, listeners: options.listeners ?? {}, configs: options.configs ?? {} }
}

export function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start(options)
}
