// `npm run bench -- failover`: how long each client waits when one of three nodes is restarted,
// killed or frozen, with Samsa and with Apache Kafka.

import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Admin } from '../../test/support/chaos/admin.ts'
import { quantile } from '../../test/support/chaos/check-progress.ts'
import { type Cluster, startCluster } from '../../test/support/conformance/cluster.ts'
import type { ClusterNode } from '../../test/support/conformance/cluster-node.ts'
import { waitFor } from '../../test/support/conformance/wait.ts'
import { chosen, printMachine } from '../micro.ts'
import { gatewayClients, kafkaClients, type Probe, partitions, startKafkaProbe } from './probes.ts'
import { actions } from './progress.ts'

const clientNames = [...Object.keys(kafkaClients), ...Object.keys(gatewayClients)]
const help = `Restarts, kills and freezes the nodes of a cluster in turn, under clients with
default settings. Prints the median and the worst of the longest wait on any partition, in seconds.

Usage: npm run bench -- failover [options]

  --faults NAME,...   restart, kill, freeze (default all)
  --clients NAME,...  ${clientNames.join(', ')} (default all)
  --systems NAME,...  samsa, kafka (default both)
  --rounds N          of each fault; every other one hits the active controller (default 20)
  --rest N            seconds before each fault, and before a killed node gets its partitions
                      back (default 10; a cluster by itself takes up to 300). With less, franz-go's
                      limit on refreshing metadata and librdkafka's backoff carry over
  --verbose           prints each round

A restart or a kill counts until the node is in sync and leads its partitions again. A freeze counts
until the clients have recovered, for at most 15 seconds; then the node is killed and started.
Kafka's clients wait on the socket of a frozen leader, so for them only the partitions of the other
nodes count. AMQP and MQTT clients use a node that stays up. Needs the set-ups java and clients.`

const { values: options } = parseArgs({
  options: {
    faults: { type: 'string', default: 'restart,kill,freeze' },
    clients: { type: 'string', default: clientNames.join() },
    systems: { type: 'string', default: 'samsa,kafka' },
    rounds: { type: 'string', default: '20' },
    rest: { type: 'string', default: '10' },
    verbose: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})
const clients = options.clients.split(',')
const restMs = 1_000 * Number(options.rest)
const frozenMsMax = 15_000
const recoveryMsMax = 120_000

const systems: Record<string, () => Promise<Cluster>> = {
  samsa: () =>
    startCluster({
      kind: 'samsa',
      nodes: 3,
      listeners: { AMQP: 'PLAINTEXT', MQTT: 'PLAINTEXT' },
      configs: {
        'samsa.listener.protocol.map': 'AMQP:amqp,MQTT:mqtt',
        'samsa.guest.enable': 'true',
        'samsa.mqtt.anonymous.listeners': 'MQTT',
      },
    }),
  kafka: () => startCluster({ kind: 'kafka', nodes: 3 }),
}

/** A client, and those of its partitions that count in a round. */
interface Watched {
  readonly name: string
  readonly probe: Probe
  readonly partitions: readonly number[]
}

/** Resolves when all clients have had a second without a wait, all of it after this call. */
async function untilSteady(watched: readonly Watched[], timeoutMs = recoveryMsMax): Promise<void> {
  await delay(1_000)
  const isSteady = () => {
    const span = { fromMs: performance.now() - 1_000, toMs: performance.now() }
    return watched.every((one) =>
      actions.every(
        (action) => one.probe.progress.longestGapMs(action, one.partitions, span) < 700,
      ),
    )
  }
  await waitFor(isSteady, { what: 'the clients to recover', timeoutMs, everyMs: 200 })
}

class Rounds {
  readonly #cluster: Cluster
  readonly #admin: Admin
  /** By name, which is also that of the client's topic. */
  readonly #kafkaProbes = new Map<string, Probe>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#admin = new Admin(cluster.nodes)
  }

  async start(): Promise<void> {
    for (const name of clients.filter((one) => !(one in gatewayClients))) {
      const command = await chosen(kafkaClients, name)()
      await this.#admin.createTopic(name, partitions.length)
      this.#kafkaProbes.set(name, startKafkaProbe(command, this.#cluster.bootstrap, name))
    }
  }

  /** Returns the longest wait of each client and action. */
  async run(fault: string, round: number): Promise<Map<string, number>> {
    const { leader } = await this.#admin.quorum(recoveryMsMax)
    const node = this.#cluster.node(round % 2 === 0 ? leader : 1 + (leader % 3))
    const watched = await this.#watch(node, fault === 'freeze')
    await Promise.all([untilSteady(watched), delay(restMs)])
    const fromMs = performance.now()
    const toMs = await chosen(this.#faults, fault)(node, watched)
    const gaps = new Map<string, number>()
    for (const { name, probe, partitions: counted } of watched) {
      for (const action of actions) {
        gaps.set(
          `${name} ${action}`,
          probe.progress.longestGapMs(action, counted, { fromMs, toMs }),
        )
      }
      if (name in gatewayClients) await probe.close()
    }
    return gaps
  }

  close(): void {
    for (const probe of this.#kafkaProbes.values()) probe.close()
  }

  /** Each returns when its measurement ended. */
  readonly #faults: Record<string, (node: ClusterNode, all: Watched[]) => Promise<number>> = {
    restart: (node, watched) => this.#replace(node, node.stop(), watched, 0),
    kill: (node, watched) => this.#replace(node, node.kill9(), watched, restMs),
    freeze: async (node, watched) => {
      node.pause()
      // A client that does not recover shows in its figure.
      await untilSteady(watched, frozenMsMax - 1_000).catch(() => undefined)
      const toMs = performance.now()
      // After a node that wakes up, Samsa would wait longer for the next one.
      await node.kill9()
      await node.start()
      await this.#untilBalanced()
      return toMs
    },
  }

  async #replace(
    node: ClusterNode,
    ended: Promise<unknown>,
    watched: Watched[],
    waitMs: number,
  ): Promise<number> {
    await ended
    await untilSteady(watched)
    await Promise.all([node.start(), delay(waitMs)])
    await this.#untilBalanced()
    await untilSteady(watched)
    return performance.now()
  }

  async #watch(victim: ClusterNode, isFreeze: boolean): Promise<Watched[]> {
    const watched: Watched[] = []
    for (const [name, probe] of this.#kafkaProbes) {
      const all = await this.#admin.partitions(name, recoveryMsMax)
      const counted = all.filter(({ leader }) => !isFreeze || leader !== victim.id)
      watched.push({ name, probe, partitions: counted.map(({ partition }) => partition) })
    }
    for (const [name, start] of Object.entries(gatewayClients)) {
      if (this.#cluster.kind !== 'samsa' || !clients.includes(name)) continue
      const probe = await start(this.#cluster.node(1 + (victim.id % 3)))
      watched.push({ name, probe, partitions })
    }
    return watched
  }

  async #untilBalanced(): Promise<void> {
    const isBalanced = async () => {
      if ((await this.#admin.brokers(recoveryMsMax)).length < 3) return false
      await this.#admin.electPreferred(recoveryMsMax)
      const topics = [...this.#kafkaProbes.keys()]
      const all = await Promise.all(topics.map((one) => this.#admin.partitions(one, recoveryMsMax)))
      return all
        .flat()
        .every(({ leader, replicas, isr }) => leader === replicas[0] && isr.length === 3)
    }
    await waitFor(isBalanced, { what: 'the node to lead', timeoutMs: recoveryMsMax, everyMs: 300 })
  }
}

const seconds = (ms: number) => (ms / 1000).toFixed(2)

async function measure(rounds: Rounds, fault: string): Promise<void> {
  const all = new Map<string, number[]>()
  for (let round = 0; round < Number(options.rounds); round++) {
    const gaps = await rounds.run(fault, round)
    for (const [name, gapMs] of gaps) all.set(name, [...(all.get(name) ?? []), gapMs])
    if (options.verbose)
      console.log(`    round ${round}:`, [...gaps.values()].map(seconds).join(' '))
  }
  for (const [name, gapsMs] of all) {
    const [median, worst] = [quantile(gapsMs, 0.5), Math.max(...gapsMs)].map(seconds)
    console.log(`  ${name.padEnd(20)} median ${median}, worst ${worst}`)
  }
}

if (options.help) console.log(help)
else {
  printMachine()
  for (const system of options.systems.split(',')) {
    for (const fault of options.faults.split(',')) {
      console.log(`${system}, ${fault}`)
      const cluster = await chosen(systems, system)()
      const rounds = new Rounds(cluster)
      try {
        await rounds.start()
        await measure(rounds, fault)
      } finally {
        rounds.close()
        await cluster.close()
      }
    }
  }
}
