// The faults of a chaos run. Each starts at once, returns a description of its target, and is ended
// by its heal function. All random choices come from the seeded generator.

import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterNode } from '../conformance/cluster-node.ts'
import type { SeededRandom } from '../conformance/random.ts'
import { samsaHttpPort } from '../conformance/samsa-server.ts'
import { waitFor } from '../conformance/wait.ts'
import { flipBit } from './bit-flip.ts'
import type { TestBed } from './test-bed.ts'

export interface FaultContext {
  readonly bed: TestBed
  readonly random: SeededRandom
  readonly topic: string
}

export interface ActiveFault {
  /** Description of the target. */
  readonly detail: string
  heal(): Promise<void>
}

export interface Fault {
  readonly needs: 'processes' | 'network' | 'disks' | 'samsa' | 'bucket' | 'brokers'
  readonly durationMs: readonly [min: number, max: number]
  begin(context: FaultContext): Promise<ActiveFault>
}

const nothing = () => Promise.resolve()
const hourMs = 3_600_000

function anyNode({ bed, random }: FaultContext): ClusterNode {
  return random.pick(bed.cluster.nodes)
}

async function killed(node: ClusterNode, what: string): Promise<ActiveFault> {
  await node.kill9()
  return { detail: `${what} node ${node.id}`, heal: () => node.start() }
}

async function paused(context: FaultContext): Promise<ActiveFault> {
  await nothing()
  const node = anyNode(context)
  node.pause()
  return {
    detail: `SIGSTOP of node ${node.id}`,
    async heal() {
      await nothing()
      node.resume()
    },
  }
}

function onNetwork(
  name: string,
  begin: (network: NonNullable<TestBed['network']>, id: number) => void,
): Fault {
  return {
    needs: 'network',
    durationMs: [3_000, 12_000],
    async begin(context) {
      await nothing()
      const { id } = anyNode(context)
      const { network } = context.bed
      if (network === undefined) throw new Error('no network of our own')
      begin(network, id)
      return {
        detail: `${name} node ${id}`,
        async heal() {
          await nothing()
          network.heal()
        },
      }
    },
  }
}

const processFaults = {
  kill: {
    needs: 'processes',
    durationMs: [0, 6_000],
    begin: (context) => killed(anyNode(context), 'kill -9 of'),
  },
  'kill-leader': {
    needs: 'processes',
    durationMs: [0, 6_000],
    async begin({ bed, random, topic }) {
      const led = random.pick(await bed.admin.partitions(topic))
      // A partition can be between two leaders, or look so to a broker with old metadata.
      // Another random draw here would shift all later faults of the seed.
      if (led.leader < 0) return killed(bed.cluster.nodeOf(led.replicas[0] as number), 'kill -9 of')
      return killed(bed.cluster.nodeOf(led.leader), `kill -9 of the leader of ${led.partition},`)
    },
  },
  'kill-controller': {
    needs: 'processes',
    durationMs: [0, 6_000],
    async begin({ bed }) {
      const { leader } = await bed.admin.quorum()
      return killed(bed.cluster.node(leader), 'kill -9 of the active controller,')
    },
  },
  'kill-all': {
    needs: 'processes',
    durationMs: [0, 2_000],
    async begin({ bed }) {
      await bed.cluster.kill9()
      return {
        detail: 'kill -9 of all nodes',
        heal: async () => {
          await Promise.all(bed.cluster.nodes.map((node) => node.start()))
        },
      }
    },
  },
  // The only fault in which leaders refuse batches for certain; those must not be in the log.
  'too-few-replicas': {
    needs: 'processes',
    durationMs: [2_000, 5_000],
    async begin(context) {
      const { bed, topic } = context
      const node = anyNode(context)
      // A smaller cluster has no controller without this node.
      if (bed.cluster.nodes.length < 3) return killed(node, 'kill -9 of')
      await node.kill9()
      // Otherwise each producer would go on retrying the batch that it had in flight.
      await bed.admin.partitionsWhere(topic, 60_000, (all) =>
        all.every(({ isr }) => isr.every((id) => bed.cluster.nodeOf(id) !== node)),
      )
      await bed.admin.configure(topic, 'min.insync.replicas', '3')
      return {
        detail: `kill -9 of node ${node.id}, and min.insync.replicas=3`,
        async heal() {
          await node.start()
          await bed.admin.configure(topic, 'min.insync.replicas', null)
        },
      }
    },
  },
  terminate: {
    needs: 'processes',
    durationMs: [0, 3_000],
    async begin(context) {
      const node = anyNode(context)
      await node.stop()
      return { detail: `stop of node ${node.id}`, heal: () => node.start() }
    },
  },
  pause: { needs: 'processes', durationMs: [500, 15_000], begin: paused },
} as const satisfies Record<string, Fault>

/** For calm runs. */
const slowFaults = {
  'short-pause': { needs: 'processes', durationMs: [300, 8_000], begin: paused },
  // As the kernel enforces a quota: the process stands still for the rest of each period.
  throttle: {
    needs: 'processes',
    durationMs: [3_000, 8_000],
    async begin(context) {
      await nothing()
      const node = anyNode(context)
      let ticks = 0
      const timer = setInterval(() => (++ticks % 4 === 0 ? node.resume() : node.pause()), 25)
      return {
        detail: `node ${node.id} runs a quarter of the time`,
        async heal() {
          await nothing()
          clearInterval(timer)
          node.resume()
        },
      }
    },
  },
} as const satisfies Record<string, Fault>

const brokerFaults = {
  'kill-broker': {
    needs: 'brokers',
    durationMs: [0, 3_000],
    async begin(context) {
      await nothing()
      const node = anyNode(context)
      const [id, pid] = context.random.pick([...node.brokerPids].sort(([a], [b]) => a - b))
      process.kill(pid, 'SIGKILL')
      const isReady = () =>
        fetch(`http://${node.host}:${samsaHttpPort(node.port)}/readyz`).then(
          ({ ok }) => ok,
          () => false,
        )
      const isBack = async () => (node.brokerPids.get(id) ?? pid) !== pid && (await isReady())
      const heal = async () => {
        await waitFor(isBack, { what: `broker ${id} to be started again`, timeoutMs: 120_000 })
      }
      return { detail: `kill -9 of broker ${id}`, heal }
    },
  },
  'kill-supervisor': {
    needs: 'brokers',
    durationMs: [0, 3_000],
    async begin(context) {
      const node = anyNode(context)
      await node.kill9('the supervisor')
      return { detail: `kill -9 of the supervisor of node ${node.id}`, heal: () => node.start() }
    },
  },
} as const satisfies Record<string, Fault>

const networkFaults = {
  isolate: onNetwork('no packets to or from', (network, id) => network.isolate(id)),
  'isolate-peers': onNetwork('no packets between the others and', (network, id) =>
    network.isolateFromPeers(id),
  ),
  mute: onNetwork('nobody hears', (network, id) => network.mute(id)),
  loss: onNetwork('a third of the packets lost to', (network, id) => network.lose(id, 33)),
  slow: onNetwork('a slow link of', (network, id) => network.slowDown(id)),
  'one-way': {
    needs: 'network',
    durationMs: [3_000, 12_000],
    async begin({ bed, random }) {
      await nothing()
      const from = random.pick(bed.cluster.nodes).id
      const to = random.pick(bed.cluster.nodes.filter(({ id }) => id !== from)).id
      bed.network?.cutOneWay(from, to)
      return {
        detail: `nothing from node ${from} to node ${to}`,
        async heal() {
          await nothing()
          bed.network?.heal()
        },
      }
    },
  },
} as const satisfies Record<string, Fault>

const diskFaults = {
  'stuck-disk': {
    needs: 'disks',
    durationMs: [500, 6_000],
    async begin(context) {
      await nothing()
      const { id } = anyNode(context)
      const { disks } = context.bed
      disks?.freeze(id)
      return {
        detail: `no write to the disk of node ${id} ends`,
        async heal() {
          await nothing()
          disks?.thaw(id)
        },
      }
    },
  },
  'slow-disk': {
    needs: 'disks',
    durationMs: [3_000, 10_000],
    async begin(context) {
      await nothing()
      const { id } = anyNode(context)
      const { disks } = context.bed
      let isFrozen = false
      const flip = () => {
        isFrozen = !isFrozen
        if (isFrozen) disks?.freeze(id)
        else disks?.thaw(id)
      }
      const timer = setInterval(flip, 150)
      return {
        detail: `the disk of node ${id} stands still half of the time`,
        async heal() {
          await nothing()
          clearInterval(timer)
          disks?.thaw(id)
        },
      }
    },
  },
  'full-disk': {
    needs: 'disks',
    durationMs: [2_000, 8_000],
    async begin(context) {
      await nothing()
      const { id } = anyNode(context)
      const { disks } = context.bed
      disks?.fill(id)
      return {
        detail: `the disk of node ${id} is full`,
        async heal() {
          await nothing()
          disks?.empty(id)
        },
      }
    },
  },
} as const satisfies Record<string, Fault>

const otherFaults = {
  'bit-flip': {
    needs: 'samsa',
    durationMs: [0, 2_000],
    async begin(context) {
      const node = anyNode(context)
      await node.kill9()
      const detail = flipBit(node.dataDir, context.topic, context.random)
      return { detail: `node ${node.id}, killed: ${detail}`, heal: () => node.start() }
    },
  },
  clock: {
    needs: 'samsa',
    durationMs: [1_000, 8_000],
    async begin(context) {
      await nothing()
      const { id } = anyNode(context)
      const offsetMs = context.random.pick([-hourMs, -30_000, 30_000, hourMs, 24 * hourMs])
      context.bed.shiftClock(id, offsetMs)
      return {
        detail: `the clock of node ${id} is off by ${offsetMs / 1_000} s`,
        async heal() {
          context.bed.shiftClock(id, 0)
          // Wait before the next fault: delayed delivery tolerates one wrong clock at a time, and
          // nodes remember the last few heartbeats.
          await delay(2_000)
        },
      }
    },
  },
  elect: {
    needs: 'processes',
    durationMs: [0, 500],
    async begin({ bed }) {
      await bed.admin.electPreferred()
      return { detail: 'preferred leaders for all partitions', heal: nothing }
    },
  },
  reassign: {
    needs: 'processes',
    durationMs: [500, 4_000],
    async begin({ bed, random, topic }) {
      const partitions = await bed.admin.partitions(topic)
      // With one broker in each node, a draw here would shift the later faults of a seed.
      const ids = bed.cluster.nodes.map(({ id, brokers }) =>
        brokers.length === 1 ? id : random.pick(brokers).id,
      )
      const shuffled = new Map(
        partitions.map(({ partition }) => {
          const order = [...ids].sort(() => random.next() - 0.5)
          return [partition, order.slice(0, 2 + random.below(2))]
        }),
      )
      const whole = new Map(
        [...shuffled].map(([partition, some]) => [partition, [...new Set([...some, ...ids])]]),
      )
      await bed.admin.reassign(topic, shuffled)
      return {
        detail: `replicas ${[...shuffled.values()].map((some) => some.join(',')).join(' ')}`,
        heal: () => bed.admin.reassign(topic, whole),
      }
    },
  },
} as const satisfies Record<string, Fault>

/** Elections, starts and new replicas must not need the store: they heal before it returns. */
function duringOutage(fault: Fault): Fault {
  return {
    needs: 'bucket',
    durationMs: [2_000, 10_000],
    async begin(context) {
      const giveBack = context.bed.takeBucketAway()
      const other = await fault.begin(context)
      return {
        detail: `no bucket, and ${other.detail}`,
        async heal() {
          await other.heal()
          await context.bed.admin.partitionsWhere(context.topic, 60_000, (all) =>
            all.every(({ isr, replicas }) => isr.length === replicas.length),
          )
          giveBack()
        },
      }
    },
  }
}

export const faults = {
  ...processFaults,
  ...slowFaults,
  ...brokerFaults,
  ...networkFaults,
  ...diskFaults,
  ...otherFaults,
  'outage-and-kill': duringOutage(processFaults['kill-leader']),
  'outage-and-reassign': duringOutage(otherFaults.reassign),
} as const satisfies Record<string, Fault>

export type FaultName = keyof typeof faults
export const faultNames = Object.keys(faults) as FaultName[]
export const calmFaults: readonly FaultName[] = ['short-pause', 'throttle', 'slow-disk']
