// A node: starts its controller's thread, its connections to the cluster and its broker, according
// to its roles, and closes them in reverse order.

import type { Logger } from '@samsa/base/logger'
import { quorumReplaced } from '@samsa/controller/recovery/quorum-id'
import { emptyMetadataLog } from '@samsa/proto/readiness'
import { nativeState, turnOffNative } from '@samsa/proto/record/native'
import type { BrokerConfig } from '../config/broker-config.ts'
import { requireNodeProof } from '../config/node-checks.ts'
import type { ControllerThread } from '../controller-thread/controller-thread.ts'
import { closeToOthers } from '../disk/private-folder.ts'
import { features } from '../features/table.ts'
import { requireCluster, requireFounding, requireImport } from '../node/configured-cluster.ts'
import { heapBytesMax } from '../node/heap-limit.ts'
import { type NodeIdentity, readIdentity } from '../node/identity.ts'
import { type OpenedKeys, openKeys } from '../node/node-keys.ts'
import { registerClusterMetrics } from '../peer/cluster-metrics.ts'
import type { HttpServer } from '../protocols/metrics-port.ts'
import { registerProcessMetrics } from '../runtime/process-metrics.ts'
import { countersIn, Registry } from '../runtime/prometheus.ts'
import { randomUuid } from '../runtime/uuid.ts'
import { AuditLog } from './audit-log.ts'
import type { BrokerRole } from './broker-role.ts'
import type { ClusterLink, ClusterLinkOptions, ReachedController } from './cluster-link.ts'
import { startControllerThread } from './controller.ts'
import { openHttp } from './http.ts'
import { type BrokerReport, nodeStatus } from './node-status.ts'
import { Opened } from './opened.ts'

export interface NodeOptions {
  readonly config: BrokerConfig
  /** The id of the cluster that the node founds or joins; any by default. */
  readonly clusterId?: string | undefined
  readonly logger: Logger
  /** The audit log; `logger` by default. */
  readonly auditLogger?: Logger
  /** Called when samsa.log.level changes at run time. */
  readonly onLogLevel?: (level: string) => void
  /** Aborts the start, even while it waits for other nodes. */
  readonly signal?: AbortSignal
  /** The process's NODE_OPTIONS, which may limit the heap. */
  readonly nodeOptions?: string
  /** For one of the several brokers of a node. The first has the node's HTTP port. */
  readonly supervised?: {
    readonly restarts: number
    readonly others: (withMetrics: boolean) => Promise<readonly BrokerReport[]>
  }
}

export interface NodeFacts {
  /** The port of each client listener, by its name. */
  readonly ports: ReadonlyMap<string, number>
  readonly httpPort: number | null
  /** Port of the gRPC server for other nodes; null if there is none. */
  readonly grpcPort: number | null
  /** Port of this node's controller; null without a controller listener. */
  readonly controllerPort: number | null
  readonly clusterId: string
  /** What this start has restored from the bucket, and lost, in sentences; else empty. */
  readonly restoreReport: readonly string[]
  readonly nativeModule: ReturnType<typeof nativeState>
}

export interface RunningNode extends NodeFacts {
  /** Of this process alone. */
  readonly report: (withMetrics: boolean) => Promise<BrokerReport>
  /** Resolves with the reason when the node cannot continue and should be stopped. */
  readonly failed: Promise<Error>
  readonly close: () => Promise<void>
}

/**
 * Starts a node; resolves once it serves. If that fails, closes everything and rejects with the
 * reason.
 */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { signal } = options
  signal?.throwIfAborted()
  if (!options.config.usesNativeModule) turnOffNative()
  // Checked first: a node with invalid keys must not write to its disk.
  const keys = await openKeys(options.config, options.logger)
  const identity = await readIdentity(options.config, options.clusterId).catch((error: unknown) => {
    keys.close()
    throw error
  })
  closeDirectories(options)
  const node = new Node(options, identity, keys)
  const abort = () => void node.close()
  signal?.addEventListener('abort', abort, { once: true })
  try {
    return await node.start()
  } catch (error) {
    await node.close()
    signal?.throwIfAborted()
    throw node.startFault ?? error
  } finally {
    signal?.removeEventListener('abort', abort)
  }
}

function closeDirectories({ config, logger }: NodeOptions): void {
  for (const directory of new Set([
    config.metadataLogDir,
    ...(config.isBroker ? config.logDirs : []),
  ])) {
    const error = closeToOthers(directory)
    if (error !== null) logger.warn({ directory, error }, 'other accounts may read a directory')
  }
}

/** Whether a node that has failed with this error only has to be started again. */
export function needsRestart(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === quorumReplaced
}

class Node {
  readonly #options: NodeOptions
  readonly #staticConfig: BrokerConfig
  readonly #link: ClusterLinkOptions
  readonly #keys: OpenedKeys
  readonly #registry = new Registry()
  readonly #auditLog: AuditLog
  readonly #opened: Opened
  #closing: Promise<void> | null = null
  #fail: (error: Error) => void = () => {}
  readonly #failed = new Promise<Error>((resolve) => {
    this.#fail = resolve
  })
  #isStarting = true
  /** The fault that has ended the start; the start itself only notices that it was closed. */
  startFault: Error | null = null
  #thread: ControllerThread | null = null
  #cluster: ClusterLink | null = null
  #broker: BrokerRole | null = null

  constructor(options: NodeOptions, identity: NodeIdentity, keys: OpenedKeys) {
    this.#options = options
    this.#keys = keys
    this.#opened = new Opened('node', options.logger)
    // Cannot reject: nothing has been closed yet.
    void this.#opened.add(() => keys.close())
    this.#staticConfig = options.config
    this.#auditLog = new AuditLog(
      this.#staticConfig,
      this.#registry,
      options.auditLogger ?? options.logger,
    )
    void this.#opened.add(() => this.#auditLog.audit.close())
    this.#link = {
      config: options.config,
      identity,
      incarnationId: randomUuid(),
      logger: options.logger,
      onFault: (error) => this.#onFault(error),
    }
  }

  /**
   * A fault during the start closes the node: `failed` is not awaited yet, and the start could wait
   * forever for the failed part.
   */
  #onFault(error: Error): void {
    this.#fail(error)
    if (!this.#isStarting || this.#closing !== null) return
    this.startFault = error
    void this.close()
  }

  async start(): Promise<RunningNode> {
    const starting = this.#staticConfig.isController ? this.#startController() : null
    // The error is reported where the port is awaited.
    starting?.catch(() => {})
    // Loaded while the controller's thread starts, on another core.
    const [{ makeClusterLink }, { BrokerRole: Broker }, copies] = await Promise.all([
      import('./cluster-link.ts'),
      import('./broker-role.ts'),
      import('../recovery/stored-copy.ts'),
      ...features.map((feature) => feature.loadService()),
    ])
    const stored = (await copies.storedCopy(this.#staticConfig, this.#options.logger)).header
    const own = await starting
    const link = { ...this.#link, keys: this.#keys }
    const cluster = makeClusterLink({ ...link, own, stored })
    this.#cluster = cluster
    await this.#opened.add(() => cluster.client.close())
    const http = await this.#openHttp(cluster)
    await copies.serveCopyUntil(cluster.client.start(), link)
    if (stored.offset < 0) requireImport(this.#staticConfig, cluster.client.image())
    else requireFounding(this.#staticConfig, cluster.client.image(), stored.foundedAtMs)
    // The only controller cannot tell from its configuration that there are other brokers.
    const others = [...cluster.client.image().brokers.keys()].filter(
      (id) => id !== this.#staticConfig.nodeId,
    )
    if (others.length > 0) requireNodeProof(this.#staticConfig)
    const { clusterId: configuredId } = this.#options
    if (configuredId !== undefined) requireCluster(cluster.client.image().clusterId, configuredId)
    const broker = this.#staticConfig.isBroker ? await this.#makeBroker(Broker, cluster) : null
    const opened = await broker?.start()
    if (this.#closing !== null) throw new Error('the node was closed while it started')
    this.#isStarting = false
    return {
      ports: opened?.ports ?? new Map<string, number>(),
      httpPort: http?.port ?? null,
      grpcPort: opened?.grpcPort ?? null,
      controllerPort: own?.port || null,
      clusterId: cluster.client.image().clusterId,
      restoreReport: opened?.restoreReport ?? [],
      nativeModule: nativeState(),
      report: (withMetrics) => this.#report(withMetrics),
      failed: this.#failed,
      close: () => this.close(),
    }
  }

  async #startController(): Promise<ReachedController> {
    const { thread, port } = await startControllerThread(this.#link, this.#auditLog.audit)
    this.#thread = thread
    await this.#opened.add(() => thread.close())
    return { port, calls: thread.calls }
  }

  async #makeBroker(Broker: typeof BrokerRole, cluster: ClusterLink): Promise<BrokerRole> {
    const { identity, incarnationId, logger, onFault } = this.#link
    const broker = new Broker({
      heapBytesMax: heapBytesMax(this.#options.nodeOptions ?? ''),
      staticConfig: this.#staticConfig,
      identity,
      incarnationId,
      cluster,
      keys: this.#keys,
      registry: this.#registry,
      logger,
      auditLog: this.#auditLog,
      onLogLevel: (level) => this.#options.onLogLevel?.(level),
      onFault,
    })
    this.#broker = broker
    await this.#opened.add(() => broker.close())
    return broker
  }

  async #openHttp({ client }: ClusterLink): Promise<HttpServer | null> {
    if (this.#staticConfig.http === null) return null
    registerClusterMetrics(this.#registry, { client, controller: this.#thread })
    registerProcessMetrics(this.#registry, this.#staticConfig.memory.limitBytes)
    const { supervised } = this.#options
    if (supervised !== undefined) {
      const help = 'Times that this broker was started again since its node started.'
      countersIn(this.#registry)('samsa_broker_restarts_total', help, () => supervised.restarts)
    }
    if (this.#staticConfig.parentNodeId !== null) return null
    const own = (withMetrics: boolean) => this.#report(withMetrics)
    const http = await openHttp({
      staticConfig: this.#staticConfig,
      http: this.#staticConfig.http,
      image: () => client.image(),
      logger: this.#options.logger,
      emit: (event) => this.#auditLog.audit.record(event),
      certificates: () => this.#broker?.certificatesText() ?? '',
      ...nodeStatus(own, supervised?.others),
    })
    await this.#opened.add(() => http.close())
    return http
  }

  async #report(withMetrics: boolean): Promise<BrokerReport> {
    const metrics = withMetrics
      ? `${await this.#registry.metrics()}${this.#broker?.telemetryText() ?? ''}`
      : ''
    return { brokerId: this.#staticConfig.nodeId, notReady: await this.#notReady(), metrics }
  }

  async #notReady(): Promise<string | null> {
    const controller = this.#isStarting ? await this.#thread?.status() : null
    if (this.#closing !== null) return 'the node is stopping'
    if (controller?.isLogEmpty === true) return emptyMetadataLog
    const notCaughtUp = this.#cluster?.client.follower.notCaughtUp() ?? null
    // A running broker serves by the metadata it has, until its session is fenced.
    if (this.#broker === null)
      return notCaughtUp ?? (this.#staticConfig.isBroker ? 'starting' : null)
    return this.#broker.notReady()
  }

  /** Idempotent, and limited in time. */
  close(): Promise<void> {
    this.#closing ??= this.#opened.close()
    return this.#closing
  }
}
