// A cluster for tests with faults. In a sandbox each node has its own network and disk; otherwise
// the nodes share the loopback interface, and only their processes can be killed or stopped.

import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Cluster, startCluster } from '../conformance/cluster.ts'
import type { TargetKind } from '../conformance/target.ts'
import { Admin } from './admin.ts'
import { FaultDisks } from './disks.ts'
import { FaultNetwork } from './network.ts'
import { isInSandbox } from './sandbox.ts'

const clockPreload = fileURLToPath(new URL('./clock-preload.js', import.meta.url))
const sandboxPort = 9_092
// Disks are sparse files. Must hold half an hour of writes plus a node's reserved space.
const diskMegabytesDefault = 8_192

/** Records are only in the bucket after some seconds, and garbage is swept at once. */
const tiering = {
  'remote.log.manager.task.interval.ms': '1000',
  'samsa.backup.max.lag.ms': '20000',
  'samsa.table.sweep.interval.ms': '20000',
  'log.local.retention.ms': '3000',
  'log.retention.check.interval.ms': '1000',
  'log.segment.delete.delay.ms': '1000',
}
const tieredTopic = { 'remote.storage.enable': 'true', 'segment.ms': '5000' }

export interface TestBedOptions {
  readonly kind?: TargetKind
  readonly nodes: number
  readonly brokers?: number
  readonly spares?: number
  readonly configs?: Record<string, string>
  readonly listeners?: Record<string, string>
  readonly diskMegabytes?: number
  /** Gives the nodes a folder as their bucket, and tiers all topics of the test. */
  readonly isTiered?: boolean
}

export class TestBed {
  readonly cluster: Cluster
  readonly admin: Admin
  readonly network: FaultNetwork | undefined
  readonly disks: FaultDisks | undefined
  readonly #dir: string

  private constructor(
    dir: string,
    parts: Breakables & { readonly cluster: Cluster },
    isTiered: boolean,
  ) {
    this.#dir = dir
    this.cluster = parts.cluster
    this.network = parts.network
    this.disks = parts.disks
    this.admin = new Admin(parts.cluster.brokers, isTiered ? tieredTopic : {})
  }

  /** Resolves when all nodes serve; cleans up if one does not. */
  static async start(options: TestBedOptions): Promise<TestBed> {
    const dir = mkdtempSync(join(tmpdir(), 'chaos-'))
    mkdirSync(join(dir, 'clocks'))
    const { isTiered = false } = options
    const bucket = join(dir, 'bucket')
    mkdirSync(bucket)
    const ids = Array.from(
      { length: options.nodes + (options.spares ?? 0) },
      (_, index) => index + 1,
    )
    const breakable = isInSandbox() ? breakables(dir, ids, options) : {}
    try {
      const cluster = await startCluster({
        ...(options.kind === undefined ? {} : { kind: options.kind }),
        ...(isInSandbox() ? { port: sandboxPort } : {}),
        nodes: options.nodes,
        brokers: options.brokers ?? 1,
        spares: options.spares ?? 0,
        listeners: options.listeners ?? {},
        configs: { ...(isTiered && { ...tiering, 'samsa.bucket': bucket }), ...options.configs },
        place: (id) => ({
          ...breakable.network?.place(id),
          ...(breakable.disks === undefined ? {} : { dataDir: breakable.disks.dataDir(id) }),
          env: {
            NODE_OPTIONS: `--import=${clockPreload}`,
            CHAOS_CLOCK_FILE: join(dir, 'clocks', String(id)),
          },
        }),
      })
      return new TestBed(dir, { cluster, ...breakable }, isTiered)
    } catch (error) {
      takeAway(dir, ids, breakable)
      throw error
    }
  }

  /** Makes every request to the bucket fail, until the returned function is called. */
  takeBucketAway(): () => void {
    const [bucket, away] = [join(this.#dir, 'bucket'), join(this.#dir, 'away')]
    renameSync(bucket, away)
    return () => renameSync(away, bucket)
  }

  /** Shifts a node's wall clock. */
  shiftClock(id: number, offsetMs: number): void {
    writeFileSync(join(this.#dir, 'clocks', String(id)), String(offsetMs))
  }

  async close(): Promise<void> {
    const ids = this.cluster.all.map(({ id }) => id)
    this.network?.heal()
    for (const id of ids) this.disks?.thaw(id)
    try {
      await this.cluster.close()
    } finally {
      takeAway(this.#dir, ids, this)
    }
  }
}

interface Breakables {
  readonly network?: FaultNetwork | undefined
  readonly disks?: FaultDisks | undefined
}

function breakables(dir: string, ids: readonly number[], options: TestBedOptions): Breakables {
  return {
    network: new FaultNetwork(ids),
    disks: new FaultDisks(dir, ids, options.diskMegabytes ?? diskMegabytesDefault),
  }
}

function takeAway(dir: string, ids: readonly number[], { network, disks }: Breakables): void {
  disks?.close(ids)
  network?.close()
  rmSync(dir, { recursive: true, force: true })
}
