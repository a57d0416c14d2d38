// Places the replicas of new partitions. Pure: takes brokers and a random function, returns lists
// of broker ids with the leader first. Spreads replicas over racks, machines and brokers, and
// prefers unfenced brokers. Never places two replicas on one node or chooses a fenced leader.

import { nodeCount, nodeOf } from '@samsa/proto/node-brokers'
import { Refusal } from './decision.ts'
import type { BrokerId, BrokerImage } from './image.ts'

interface Rack {
  readonly unfenced: BrokerId[]
  readonly fenced: BrokerId[]
}

export interface PlacementRequest {
  readonly brokers: Iterable<BrokerImage>
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly random: (bound: number) => number
}

/**
 * Returns one replica list for each new partition. Throws a Refusal when there are not enough
 * nodes.
 */
export function placeReplicas(request: PlacementRequest): BrokerId[][] {
  const { replicationFactor, random } = request
  const brokers = [...request.brokers]
  const racks = racksOf(brokers)
  let unfencedCount = 0
  let brokerCount = 0
  for (const rack of racks) {
    unfencedCount += rack.unfenced.length
    brokerCount += rack.unfenced.length + rack.fenced.length
  }
  const nodes = nodeCount(brokers)
  if (replicationFactor > nodes && nodes < brokerCount) {
    throw new Refusal(
      'INVALID_REPLICATION_FACTOR',
      `Unable to replicate the partition ${replicationFactor} time(s): Each replica needs a node ` +
        `of its own, and the ${brokerCount} registered brokers are on only ${nodes} node(s).`,
    )
  }
  if (replicationFactor > brokerCount) {
    throw new Refusal(
      'INVALID_REPLICATION_FACTOR',
      `Unable to replicate the partition ${replicationFactor} time(s): The target replication factor of ` +
        `${replicationFactor} cannot be reached because only ${brokerCount} broker(s) are registered ` +
        'or some brokers have all their log directories cordoned.',
    )
  }
  if (unfencedCount === 0) {
    throw new Refusal(
      'INVALID_REPLICATION_FACTOR',
      `Unable to replicate the partition ${replicationFactor} time(s): All brokers are currently fenced.`,
    )
  }
  const machines = new Set(brokers.map(machineOf))
  const followers = Math.min(machines.size, nodes) < brokerCount ? new Followers(brokers) : null
  const placed: BrokerId[][] = []
  for (let index = 0; index < request.partitionCount; index++) {
    // After one pass over all brokers the combinations would repeat, so shuffle again.
    const stripe = index % unfencedCount
    if (stripe === 0) shuffleRacks(racks, random)
    placed.push(
      followers === null
        ? placeOne(racks, stripe, replicationFactor)
        : followers.choose(placeOne(racks, stripe, brokerCount), replicationFactor),
    )
  }
  return placed
}

/** A node that names no machine counts as alone on its own. */
export function machineOf(broker: BrokerImage): string | BrokerId {
  return broker.machine ?? nodeOf(broker)
}

const isAway = ({ fenced, inControlledShutdown }: BrokerImage) => fenced || inControlledShutdown

/**
 * Chooses followers where brokers share nodes or machines. Merely skipping such brokers would
 * favour the first one of each machine, so it counts how often each has followed.
 */
class Followers {
  readonly #brokers: ReadonlyMap<BrokerId, BrokerImage>
  readonly #followed = new Map<BrokerId, number>()

  constructor(brokers: readonly BrokerImage[]) {
    this.#brokers = new Map(brokers.map((broker) => [broker.id, broker]))
  }

  /** `order` has all brokers, the leader first; it decides between equally good ones. */
  choose(order: readonly BrokerId[], replicationFactor: number): BrokerId[] {
    const left = order.flatMap((id) => this.#brokers.get(id) ?? [])
    const chosen = left.splice(0, 1)
    while (chosen.length < replicationFactor) {
      const costs = left
        .filter((broker) => chosen.every((other) => nodeOf(other) !== nodeOf(broker)))
        .map((broker) => ({ broker, cost: this.#cost(broker, chosen) }))
      const { broker } = costs.reduce((best, one) => (isLower(one.cost, best.cost) ? one : best))
      chosen.push(broker)
      this.#followed.set(broker.id, (this.#followed.get(broker.id) ?? 0) + 1)
    }
    return chosen.map(({ id }) => id)
  }

  /** The most important figure first. */
  #cost(broker: BrokerImage, chosen: readonly BrokerImage[]): number[] {
    let [inRack, onMachine] = [0, 0]
    for (const other of chosen) {
      if (other.rack === broker.rack) inRack++
      if (machineOf(other) === machineOf(broker)) onMachine++
    }
    const followed = this.#followed.get(broker.id) ?? 0
    return [Math.min(inRack, 1), onMachine, inRack, Number(isAway(broker)), followed]
  }
}

function isLower(one: readonly number[], other: readonly number[]): boolean {
  const at = one.findIndex((criterion, index) => criterion !== other[index])
  return (one[at] ?? 0) < (other[at] ?? 0)
}

function racksOf(brokers: Iterable<BrokerImage>): Rack[] {
  const racks = new Map<string | null, Rack>()
  for (const broker of brokers) {
    let rack = racks.get(broker.rack)
    if (rack === undefined) {
      rack = { unfenced: [], fenced: [] }
      racks.set(broker.rack, rack)
    }
    if (isAway(broker)) rack.fenced.push(broker.id)
    else rack.unfenced.push(broker.id)
  }
  return [...racks.values()]
}

function shuffleRacks(racks: Rack[], random: (bound: number) => number): void {
  shuffle(racks, random)
  for (const rack of racks) {
    shuffle(rack.unfenced, random)
    shuffle(rack.fenced, random)
  }
}

function shuffle(items: unknown[], random: (bound: number) => number): void {
  for (let index = items.length - 1; index > 0; index--) {
    const other = random(index + 1)
    const item = items[index]
    items[index] = items[other]
    items[other] = item
  }
}

/**
 * Takes one broker from each rack in turn, starting with the leader at the rack that `stripe`
 * selects. The starting broker shifts by one for each further rack, to vary which brokers share
 * partitions. With racks of equal size, every broker leads and follows equally often.
 */
function placeOne(racks: readonly Rack[], stripe: number, replicationFactor: number): BrokerId[] {
  const round = Math.floor(stripe / racks.length)
  const cursors = racks.map((_, distance) => {
    const rack = racks[(stripe + distance) % racks.length] as Rack
    return new RackCursor(rack, round + distance)
  })
  const replicas: BrokerId[] = []
  for (let step = 0; replicas.length < replicationFactor; step++) {
    const cursor = cursors[step % cursors.length] as RackCursor
    const broker = replicas.length === 0 ? cursor.nextUnfenced() : cursor.next()
    if (broker !== undefined) replicas.push(broker)
  }
  return replicas
}

/**
 * Iterates over the brokers of one rack for one partition: unfenced ones first, beginning at
 * `start`.
 */
class RackCursor {
  readonly #rack: Rack
  readonly #start: number
  #taken = 0

  constructor(rack: Rack, start: number) {
    this.#rack = rack
    this.#start = start
  }

  nextUnfenced(): BrokerId | undefined {
    const { unfenced } = this.#rack
    if (this.#taken >= unfenced.length) return undefined
    return unfenced[(this.#start + this.#taken++) % unfenced.length]
  }

  next(): BrokerId | undefined {
    const { unfenced, fenced } = this.#rack
    if (this.#taken < unfenced.length) return this.nextUnfenced()
    const index = this.#taken - unfenced.length
    if (index >= fenced.length) return undefined
    this.#taken++
    return fenced[(this.#start + index) % fenced.length]
  }
}
