// Attacks a node while an honest client uses it, and prints what the attack costs in memory and
// response times. Fails if the node dies or the client gets an error; memory limits apply only with
// SAMSA_TEST_FIGURES=check. Attacker, client and node share a machine, so the client's times during
// the same attack on a second node are printed as a baseline. CI omits the baseline, because other
// suites distort all times there.

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { expect } from 'vitest'
import { Bystander } from './bystander.ts'
import { type Cluster, type ClusterOptions, startCluster } from './cluster.ts'
import { expectFigure } from './figures.ts'
import { createTopic, readWithKafkaJs } from './kafkajs-client.ts'
import { figuresAreJudged, isCi, sizeFromEnvironment } from './target.ts'
import { waitFor } from './wait.ts'

const topic = 'honest'
/** Minimum duration: enough for a few hundred sends, so that the p99 is not a single sample. */
const attackMs = 4_000
/** With few sends, the p99 of a single attack differs between runs by a factor of two or three. */
const repeats = sizeFromEnvironment('SAMSA_HOSTILE_REPEATS', 1)
const samplingMs = 50
/** Memory is returned to the system some time after a garbage collection. */
const calmDownMs = 60_000
const MiB = 1024 * 1024

export interface Attack {
  readonly name: string
  readonly run: (target: Cluster) => Promise<unknown>
  /** Limits for additional memory after the attack, and during it. */
  readonly keptMiBMax?: number
  readonly peakMiBMax?: number
  /** Limit for the total memory, instead of the additional one. */
  readonly totalMiBMax?: number
}

interface Round {
  /** Duration of the honest client's sends during the attack on the other node. */
  readonly elsewhereMs: readonly number[]
  readonly underAttackMs: readonly number[]
  readonly peakMiB: number
  readonly cpuSeconds: number
}

export class AttackedNode {
  readonly cluster: Cluster
  readonly #other: Cluster | null
  readonly #bystander: Bystander

  private constructor(cluster: Cluster, other: Cluster | null, bystander: Bystander) {
    this.cluster = cluster
    this.#other = other
    this.#bystander = bystander
  }

  static async start(options: ClusterOptions = {}): Promise<AttackedNode> {
    const cluster = await startOne(options)
    const other = isCi() ? null : await startOne(options)
    const bystander = await Bystander.start(cluster.bootstrap, topic)
    // This process is the attacker. It and the other node represent other machines, so they only
    // get the processor time that the attacked node and the honest client do not need.
    for (const pid of other === null ? [] : [process.pid, other.pid]) {
      execFileSync('chrt', ['--all-tasks', '--idle', '--pid', '0', String(pid)])
    }
    return new AttackedNode(cluster, other, bystander)
  }

  /** Runs `work` on both nodes. */
  async prepare(work: (target: Cluster) => Promise<unknown>): Promise<void> {
    await work(this.cluster)
    if (this.#other !== null) await work(this.#other)
  }

  get port(): number {
    return this.cluster.port
  }

  get rssMiB(): number {
    return rssBytes(this.cluster.pid) / MiB
  }

  /** Runs an attack and checks the results. */
  async withstands({ name, run, ...bounds }: Attack): Promise<void> {
    // Freed memory is returned to the system late and incompletely.
    const { keptMiBMax = 200, peakMiBMax = 100, totalMiBMax } = bounds
    const before = this.rssMiB
    const all: Round[] = []
    while (all.length < repeats) all.push(await this.#round(run))
    const elsewhere = all.flatMap((round) => round.elsewhereMs)
    const underAttack = all.flatMap((round) => round.underAttackMs)
    const peak = Math.max(...all.map((round) => round.peakMiB))
    const cpu = all.reduce((sum, round) => sum + round.cpuSeconds, 0) / all.length
    const [attackedMs, baselineMs] = [p99(underAttack), p99(elsewhere)]
    const compared =
      this.#other === null
        ? ''
        : ` (${(attackedMs / baselineMs).toFixed(1)} times that with the attack elsewhere)`
    const figures =
      `${cpu.toFixed(1)} CPU-s; memory ${before.toFixed(0)} MiB, ${peak.toFixed(0)} at most; the honest client's p99 ` +
      `${attackedMs.toFixed(1)} ms${compared}, ` +
      `${Math.max(...underAttack).toFixed(0)} at most (${underAttack.length} sends)`
    console.log(`${name}: ${figures}`)
    expectFigure(peak, totalMiBMax ?? before + peakMiBMax, 'MiB in the attack')
    if (!figuresAreJudged()) return
    await waitFor(() => this.rssMiB <= before + keptMiBMax, {
      what: `memory to be within ${keptMiBMax} MiB of ${before.toFixed(0)} MiB again`,
      timeoutMs: calmDownMs,
    })
  }

  async #round(run: Attack['run']): Promise<Round> {
    await this.#bystander.times()
    if (this.#other !== null) await Promise.all([run(this.#other), delay(attackMs)])
    const elsewhereMs = await this.#bystander.times()
    const cpuBefore = cpuSeconds(this.cluster.pid)
    let peakMiB = this.rssMiB
    const sampler = setInterval(() => {
      peakMiB = Math.max(peakMiB, this.rssMiB)
    }, samplingMs)
    try {
      await Promise.all([run(this.cluster), delay(attackMs)])
    } finally {
      clearInterval(sampler)
    }
    // The client must be served at least once, however short the attack was.
    const underAttackMs = await waitFor(
      async () => {
        const times = await this.#bystander.times()
        return times.length > 0 && times
      },
      { what: 'the honest client to be served', timeoutMs: calmDownMs },
    )
    return {
      elsewhereMs,
      underAttackMs,
      peakMiB,
      cpuSeconds: cpuSeconds(this.cluster.pid) - cpuBefore,
    }
  }

  /** Fails if the honest client got an error, or missed or repeated records. */
  async close(): Promise<void> {
    try {
      const sent = await this.#bystander.stop()
      const kept = await readWithKafkaJs(this.cluster.bootstrap, topic, sent)
      const isInOrder = kept.every(({ value }, index) => Number(value.toString()) === index)
      expect(kept.length === sent && isInOrder, `${sent} records, each once and in order`).toBe(
        true,
      )
    } finally {
      await Promise.all([this.cluster.close(), this.#other?.close()])
    }
  }
}

async function startOne(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, ...options })
  await createTopic(cluster.bootstrap, topic, 1)
  return cluster
}

function p99(times: readonly number[]): number {
  const sorted = times.toSorted((a, b) => a - b)
  return sorted[Math.floor(sorted.length * 0.99)] ?? Number.NaN
}

/** Processor time of all threads; the system counts in ticks of 10 ms. */
function cpuSeconds(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []
  return (Number(fields[11]) + Number(fields[12])) / 100
}

export function rssBytes(pid: number): number {
  const kib = /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
  if (kib === undefined) throw new Error(`process ${pid} has no resident memory`)
  return Number(kib) * 1024
}
