// The assignment of replicas to brokers while a plan is computed, with each broker's load. It
// starts as the cluster's current state, and the planning steps change nothing else.

import { nodeOf } from '@samsa/proto/node-brokers'
import type { BrokerLoad, PlanBroker, PlanPartition } from './model.ts'

/**
 * While all partitions together have less traffic, it is ignored: about 250 small requests a second
 * are worth no copying.
 */
const trafficMin = 4 * 1024 * 1024

/** What is balanced beside the numbers of replicas and leaders. */
export type Measure = 'sizeBytes' | 'traffic'
type Amounts = Record<Measure, number>

/** A partition with its planned replicas. */
export interface Item extends Readonly<Amounts> {
  readonly partition: PlanPartition
  /** This and the next are changed only by Layout. */
  isMovable: boolean
  replicas: number[]
}

interface Load extends Amounts {
  readonly items: Set<Item>
  readonly led: Set<Item>
  readonly asLeader: Amounts
}

export class Layout {
  /** Brokers that may receive replicas, sorted by id. */
  readonly targets: readonly number[]
  readonly items: readonly Item[]
  readonly hasTraffic: boolean
  readonly #totalTraffic: number
  readonly #racks: ReadonlyMap<number, string | null>
  readonly #machines: ReadonlyMap<number, string | undefined>
  readonly #nodes: ReadonlyMap<number, number>
  readonly #loads = new Map<number, Load>()

  /** `brokers`: all of the cluster; `targets`: those that may receive replicas. */
  constructor(
    partitions: readonly PlanPartition[],
    options: {
      readonly brokers: readonly PlanBroker[]
      readonly targets: readonly number[]
      readonly isMovable?: (partition: PlanPartition) => boolean
    },
  ) {
    const { brokers, targets, isMovable = () => true } = options
    this.targets = [...new Set(targets)].sort((a, b) => a - b)
    this.#racks = new Map(brokers.map(({ id, rack }) => [id, rack]))
    this.#machines = new Map(brokers.map(({ id, machine }) => [id, machine]))
    this.#nodes = new Map(brokers.map((broker) => [broker.id, nodeOf(broker)]))
    this.items = partitions.map((partition) => ({
      partition,
      isMovable: isMovable(partition),
      replicas: [...partition.replicas],
      sizeBytes: partition.sizeBytes,
      // Whole numbers, whose sums do not depend on the order of the moves.
      traffic: Math.round(partition.traffic ?? 0),
    }))
    this.#totalTraffic = this.items.reduce((sum, { traffic }) => sum + traffic, 0)
    this.hasTraffic = this.#totalTraffic >= trafficMin
    for (const item of this.items) this.#count(item, 1)
  }

  /** Keeps these topics out of the further steps. */
  pin(topics: ReadonlySet<string>): void {
    for (const item of this.items) if (topics.has(item.partition.topic)) item.isMovable = false
  }

  load(broker: number): Load {
    let load = this.#loads.get(broker)
    if (load === undefined) {
      const none = { sizeBytes: 0, traffic: 0 }
      load = { items: new Set(), led: new Set(), ...none, asLeader: none }
      this.#loads.set(broker, load)
    }
    return load
  }

  rackOf(broker: number): string {
    return this.#racks.get(broker) ?? ''
  }

  rackCount(brokers: readonly number[]): number {
    return new Set(brokers.map((broker) => this.rackOf(broker))).size
  }

  nodeOf(broker: number): number {
    return this.#nodes.get(broker) ?? broker
  }

  /** Whether none of `brokers` is on the node of `broker`. */
  isApart(broker: number, brokers: readonly number[]): boolean {
    const node = this.nodeOf(broker)
    return brokers.every((id) => this.nodeOf(id) !== node)
  }

  /** Whether one of `brokers`, other than `broker` itself, is on its machine. */
  sharesMachine(broker: number, brokers: readonly number[]): boolean {
    const machine = this.#machines.get(broker)
    if (machine === undefined) return false
    return brokers.some((id) => id !== broker && this.#machines.get(id) === machine)
  }

  setReplicas(item: Item, replicas: readonly number[]): void {
    this.#count(item, -1)
    item.replicas = [...replicas]
    this.#count(item, 1)
  }

  /** Replaces broker `from` by `to` in the item's replicas. */
  replace(item: Item, from: number, to: number): void {
    this.setReplicas(item, replaced(item.replicas, from, to))
  }

  /** Makes `leader` the first replica, by swapping it with the current first one. */
  prefer(item: Item, leader: number): void {
    const [first = leader] = item.replicas
    this.setReplicas(
      item,
      item.replicas.map((id) => (id === leader ? first : id === first ? leader : id)),
    )
  }

  /** Whether `to` can replace `from` without lowering the number of nodes, racks or machines. */
  canReplace(item: Item, from: number, to: number): boolean {
    if (!item.isMovable || item.replicas.includes(to)) return false
    if (!this.isApart(to, item.replicas) && this.isApart(to, [from])) return false
    const joinsAnother = this.sharesMachine(to, item.replicas) && !this.sharesMachine(to, [from])
    if (joinsAnother && !this.sharesMachine(from, item.replicas)) return false
    if (this.rackOf(from) === this.rackOf(to)) return true
    return this.rackCount(replaced(item.replicas, from, to)) >= this.rackCount(item.replicas)
  }

  /** The loads of these brokers; by default of the targets. */
  loads(brokers: readonly number[] = this.targets): BrokerLoad[] {
    return brokers.map((id) => {
      const { items, led, sizeBytes, asLeader } = this.load(id)
      return {
        id,
        replicas: items.size,
        leaders: led.size,
        sizeBytes,
        leaderBytes: asLeader.sizeBytes,
        ...(this.hasTraffic && { trafficFraction: asLeader.traffic / this.#totalTraffic }),
      }
    })
  }

  #count(item: Item, sign: 1 | -1): void {
    for (const [position, broker] of item.replicas.entries()) {
      const load = this.load(broker)
      change(load.items, item, sign)
      add(load, item, sign)
      if (position > 0) continue
      change(load.led, item, sign)
      add(load.asLeader, item, sign)
    }
  }
}

function add(amounts: Amounts, item: Item, sign: 1 | -1): void {
  amounts.sizeBytes += sign * item.sizeBytes
  amounts.traffic += sign * item.traffic
}

function change(items: Set<Item>, item: Item, sign: 1 | -1): void {
  if (sign > 0) items.add(item)
  else items.delete(item)
}

function replaced(replicas: readonly number[], from: number, to: number): number[] {
  return replicas.map((id) => (id === from ? to : id))
}
