// A cluster created by `samsa dev` that can be grown, restarted node by node and switched to
// another version, following the instructions in README.md and operating/upgrading.md.

import { appendFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { freePort } from '../conformance/ports.ts'
import { readyTimeoutMs } from '../conformance/server.ts'
import { ServerProcess } from '../conformance/server-process.ts'
import { waitFor } from '../conformance/wait.ts'
import type { Program } from './program.ts'

const grpcPortOffset = 10_000
const controllerPortOffset = 15_000
const httpPortOffset = 20_000
const stopTimeoutMs = 60_000

export class DevCluster {
  readonly port: number
  readonly #dir: string
  /** `samsa dev`, while it runs. */
  #dev: ServerProcess | null = null
  /** Nodes started individually with `samsa node`. */
  readonly #nodes = new Map<number, ServerProcess>()
  /** The log file of each started process. */
  readonly #logs: { readonly file: string; readonly program: Program }[] = []

  private constructor(port: number, dir: string) {
    this.port = port
    this.#dir = dir
  }

  /** `dir` holds the logs and `data` and may already exist; defaults to a new temporary folder. */
  static async make(nodesMax: number, dir?: string): Promise<DevCluster> {
    const ids = Array.from({ length: nodesMax }, (_, index) => index)
    const offsets = [0, grpcPortOffset, controllerPortOffset, httpPortOffset]
    const others = offsets.flatMap((offset) => ids.map((id) => offset + id)).slice(1)
    const place = dir ?? mkdtempSync(join(tmpdir(), 'samsa-month-'))
    return new DevCluster(await freePort(others), place)
  }

  addressOf(node: number): string {
    return `127.0.0.1:${this.port + node - 1}`
  }

  httpAddressOf(node: number): string {
    return `127.0.0.1:${this.port + httpPortOffset + node - 1}`
  }

  get dataDir(): string {
    return join(this.#dir, 'data')
  }

  /** Configuration files of all nodes, including stopped ones. */
  get configFiles(): string[] {
    const nodes = readdirSync(this.dataDir).filter((name) => name.startsWith('node-'))
    return nodes.map((name) => join(this.dataDir, name, 'server.properties'))
  }

  /** Adds lines to the configuration of every node; the next start reads them. */
  configure(lines: readonly string[]): void {
    for (const file of this.configFiles) appendFileSync(file, `${lines.join('\n')}\n`)
  }

  /** Runs `samsa dev --nodes N`, like `npm start`. */
  async start(program: Program, nodes: number): Promise<void> {
    const place = ['--port', String(this.port), '--data-dir', this.dataDir]
    const args = [program.main, 'dev', '--nodes', String(nodes), ...place]
    this.#dev = await this.#started(program, args, `dev --nodes ${nodes}`)
  }

  /** Stops all nodes, as Ctrl-C does. */
  async stop(): Promise<void> {
    const nodes = [...this.#nodes.values()]
    this.#nodes.clear()
    await Promise.all(nodes.map((node) => node.stop()))
    const dev = this.#dev
    this.#dev = null
    // `samsa dev` exits by itself once all its nodes were restarted. Its exit code is then ignored,
    // because the released version (program.ts) exits with an error.
    if (dev === null || dev.hasEnded) return
    const code = await dev.stop()
    if (code !== 0) throw new Error(`samsa dev stopped with ${code}`)
  }

  /** Kills all nodes with SIGKILL. */
  async kill9(): Promise<void> {
    for (const file of this.configFiles) {
      const pid = readPid(join(dirname(file), 'pid'))
      if (pid !== undefined) process.kill(pid, 'SIGKILL')
    }
    const launched = [...this.#nodes.values(), ...(this.#dev === null ? [] : [this.#dev])]
    await Promise.all(launched.map((one) => one.kill9()))
    this.#nodes.clear()
    this.#dev = null
  }

  /** Stops one node cleanly and restarts it, possibly with another version. */
  async restartNode(id: number, program: Program): Promise<void> {
    await this.stopNode(id)
    await this.startNode(id, program)
  }

  async stopNode(id: number): Promise<void> {
    const pid = readPid(join(this.#nodeDir(id), 'pid'))
    if (pid === undefined) throw new Error(`node ${id} does not run`)
    process.kill(pid, 'SIGTERM')
    await waitFor(() => !isAlive(pid), { what: `node ${id} to stop`, timeoutMs: stopTimeoutMs })
    this.#nodes.delete(id)
  }

  async startNode(id: number, program: Program): Promise<void> {
    const config = join(this.#nodeDir(id), 'server.properties')
    const node = await this.#started(program, [program.main, 'node', '--config', config], 'node')
    this.#nodes.set(id, node)
  }

  /**
   * Log lines above `info` from this program's nodes, except those caused by an overloaded machine,
   * and those about a peer that is not running, which the steps stop on purpose.
   */
  warnings(of: Program): LogLine[] {
    const lines = this.#linesOf(of)
    const isSlow = ({ msg }: LogLine) => msg.includes('was slow, not dead')
    const isStarved = (line: LogLine) =>
      isSlow(line) ||
      line.reason === 'session timed out' ||
      line.msg === 'the controller has fenced this broker'
    // With a grown timeout, the last controller still leads when its own broker stops.
    const hasGrown = lines.some(isSlow)
    const isStoppedPeer = ({ reason }: LogLine) =>
      reason === 'nothing listens there' ||
      String(reason).endsWith(' is not running') ||
      (hasGrown && reason === 'connection refused')
    return lines.filter(
      (line) =>
        line.level !== 'info' && line.level !== 'debug' && !isStarved(line) && !isStoppedPeer(line),
    )
  }

  #linesOf(program: Program): LogLine[] {
    return this.#logs
      .filter((log) => log.program === program)
      .flatMap(({ file }) => readFileSync(file, 'utf8').split('\n'))
      .flatMap((line) => {
        const json = line.indexOf('{')
        return json < 0 ? [] : [JSON.parse(line.slice(json)) as LogLine]
      })
  }

  async close(): Promise<void> {
    try {
      await this.stop()
    } finally {
      await this.#dev?.kill9()
      rmSync(this.#dir, { recursive: true, force: true })
    }
  }

  async #started(program: Program, args: readonly string[], what: string): Promise<ServerProcess> {
    const file = join(this.#dir, `${this.#logs.length}.log`)
    this.#logs.push({ file, program })
    const launched = new ServerProcess(program.nodePath, args, file)
    await launched.ready(() => /^samsa ready/m.test(launched.stdout), {
      what: `samsa ${what} by ${program.name}`,
      timeoutMs: readyTimeoutMs,
    })
    return launched
  }

  #nodeDir(id: number): string {
    return join(this.dataDir, `node-${id}`)
  }
}

export interface LogLine {
  readonly level: string
  readonly msg: string
  readonly [field: string]: unknown
}

function readPid(file: string): number | undefined {
  return existsSync(file) ? Number(readFileSync(file, 'utf8')) : undefined
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}
