// Places the replicas of new partitions. Pure: takes brokers and a random function, returns lists
// of broker ids with the leader first. Spreads replicas over racks, then over brokers, and prefers
// unfenced brokers. Never places two replicas on one broker or chooses a fenced leader.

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
 * brokers.
 */
export function placeReplicas(request: PlacementRequest): BrokerId[][] {
  const { replicationFactor, random } = request
  const racks = racksOf(request.brokers)
  let unfencedCount = 0
  let brokerCount = 0
  for (const rack of racks) {
    unfencedCount += rack.unfenced.length
    brokerCount += rack.unfenced.length + rack.fenced.length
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
  const placed: BrokerId[][] = []
  for (let index = 0; index < request.partitionCount; index++) {
    // After one pass over all brokers the combinations would repeat, so shuffle again.
    const stripe = index % unfencedCount
    if (stripe === 0) shuffleRacks(racks, random)
    placed.push(placeOne(racks, stripe, replicationFactor))
  }
  return placed
}

function racksOf(brokers: Iterable<BrokerImage>): Rack[] {
  const racks = new Map<string | null, Rack>()
  for (const broker of brokers) {
    let rack = racks.get(broker.rack)
    if (rack === undefined) {
      rack = { unfenced: [], fenced: [] }
      racks.set(broker.rack, rack)
    }
    if (broker.fenced || broker.inControlledShutdown) rack.fenced.push(broker.id)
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
