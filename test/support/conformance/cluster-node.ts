// A node of a test cluster: its process, and ways to stop, freeze or wipe it. Signals only go to
// the process that it started, and to that one's brokers.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { brokerIdsOf } from '@samsa/proto/node-brokers'
import { allEnded, brokerPids } from './broker-processes.ts'
import {
  brokerPortStep,
  type ClusterPlan,
  type NodePlan,
  type RunningServer,
  type ServerProgram,
} from './server.ts'

export class ClusterNode {
  readonly #plan: NodePlan
  readonly #cluster: ClusterPlan
  readonly #program: ServerProgram
  #running: RunningServer | undefined
  #isPaused = false

  constructor(plan: NodePlan, cluster: ClusterPlan, program: ServerProgram) {
    this.#plan = plan
    this.#cluster = cluster
    this.#program = program
  }

  get id(): number {
    return this.#plan.id
  }

  get host(): string {
    return this.#plan.host
  }

  get port(): number {
    return this.#plan.port
  }

  /** Bootstrap address of a listener other than PLAINTEXT. */
  bootstrapOf(listener: string): string {
    const port = this.#plan.listenerPorts[listener]
    if (port === undefined) throw new Error(`node ${this.id} has no listener ${listener}`)
    return `${this.host}:${port}`
  }

  /** The node's folder, with the configuration and output of the server. */
  get dir(): string {
    return this.#plan.dir
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  get pid(): number {
    if (this.#running === undefined) throw new Error(`node ${this.id} is not running`)
    return this.#running.pid
  }

  /** The folder with the `topic-partition` folders. */
  get dataDir(): string {
    return this.#program.logDir(this.#plan)
  }

  get brokers() {
    const { id: nodeId, host, port } = this
    const isRunning = () => this.isRunning
    return brokerIdsOf(nodeId, this.#cluster.brokers).map((id, index) => ({
      id,
      host,
      port: port + index * brokerPortStep,
      dataDir: index === 0 ? this.dataDir : join(this.dataDir, 'brokers', String(id)),
      get isRunning() {
        return isRunning()
      },
    }))
  }

  /** By their ids; empty if the node has only one broker. */
  get brokerPids(): ReadonlyMap<number, number> {
    return this.isRunning ? brokerPids(this.pid) : new Map()
  }

  get controllerPort(): number {
    return this.#program.controllerPort(this.#plan)
  }

  /** The id of its log directory, which is part of the voter's identity. */
  get directoryId(): string {
    const text = readFileSync(join(this.dataDir, 'meta.properties'), 'utf8')
    const id = /^directory\.id=(.+)$/m.exec(text)?.[1]
    if (id === undefined) throw new Error(`node ${this.id} has no directory id`)
    return id.trim()
  }

  /** Deletes the data of the stopped node, like a new disk. */
  async wipe(): Promise<void> {
    if (this.isRunning) throw new Error(`node ${this.id} is running`)
    await this.#program.wipe(this.#plan)
  }

  /** Resolves when the node serves. */
  async start(): Promise<void> {
    if (this.#running !== undefined) throw new Error(`node ${this.id} runs already`)
    this.#running = await this.#program.start(this.#plan, this.#cluster)
  }

  /** Stops the node, and from now on runs it by the `samsa` command at this path. */
  async restartAs(main: string): Promise<void> {
    await this.stop()
    this.#plan.main = main
    await this.start()
  }

  /** Kills with SIGKILL. Brokers that have lost only their supervisor stop by themselves. */
  async kill9(whom: 'all' | 'the supervisor' = 'all'): Promise<void> {
    const running = this.#running
    const brokers = [...this.brokerPids.values()]
    // Stopped first, or it would start the brokers again.
    if (whom === 'all' && brokers.length > 0) this.#signal('SIGSTOP')
    if (whom === 'all') for (const pid of brokers) process.kill(pid, 'SIGKILL')
    this.#running = undefined
    this.#isPaused = false
    await running?.kill9()
    await allEnded(brokers)
  }

  /** Shuts down cleanly and returns the exit code; undefined if it was not running. */
  async stop(): Promise<number | null | undefined> {
    const running = this.#running
    if (running === undefined) return undefined
    this.resume()
    const code = await running.stop()
    this.#running = undefined
    return code
  }

  /** Freezes the process (SIGSTOP): its sockets stay open without responses. */
  pause(): void {
    this.#signal('SIGSTOP')
    this.#isPaused = true
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#signal('SIGCONT')
    this.#isPaused = false
  }

  #signal(signal: NodeJS.Signals): void {
    for (const pid of [this.pid, ...this.brokerPids.values()]) process.kill(pid, signal)
  }
}
