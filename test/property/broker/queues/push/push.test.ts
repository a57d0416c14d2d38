// Random histories of a queue that pushes, with new leaders of which nodes learn late, lost links
// and killed nodes. No message is lost, none comes again while a connection that stayed holds or
// has accepted it, every repeat is marked, prefetch is exact, and the queue never looks unused.

import type { Lock, Receiver } from '@samsa/broker/queues/push/types'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { nodeIds, PushCluster, queueId } from '../../../../support/push-cluster.ts'
import { turns } from '../../../../support/turns.ts'

const work = ['publish', 'consume', 'get', 'accept', 'requeue', 'inform'] as const
const faults = ['close', 'elect', 'cut', 'kill', 'wait'] as const
const steps = fc.record({
  type: fc.constantFrom(...work, ...work, ...faults),
  nodeId: fc.constantFrom(...nodeIds),
  pick: fc.nat(11),
  pause: fc.nat(8),
})
type Step = typeof steps extends fc.Arbitrary<infer T> ? T : never

interface Channel {
  readonly nodeId: number
  readonly receiver: Receiver
  readonly held: Map<string, Lock>
}

class History {
  readonly problems: string[] = []
  readonly unaccepted = new Set<string>()
  channels: Channel[] = []
  readonly #cluster: PushCluster
  readonly #partitions: number
  readonly #seen = new Set<string>()
  /** The node that holds or has accepted each message. */
  readonly #owners = new Map<string, number>()
  #published = 0

  constructor(cluster: PushCluster, partitions: number) {
    this.#cluster = cluster
    this.#partitions = partitions
  }

  #open(nodeId: number): Channel {
    const channel = {
      nodeId,
      receiver: this.#cluster.node(nodeId).receiver(() => 1),
      held: new Map(),
    }
    this.channels.push(channel)
    return channel
  }

  #onMessage(channel: Channel, value: string, deliveryCount: number, lock: Lock): void {
    if (this.#owners.has(value)) this.problems.push(`${value} came twice`)
    if (this.#seen.has(value) && deliveryCount < 2) this.problems.push(`${value} is not marked`)
    this.#seen.add(value)
    this.#owners.set(value, channel.nodeId)
    channel.held.set(value, lock)
  }

  async consume(nodeId: number, prefetch: number, isShared: boolean): Promise<void> {
    const channel = this.#open(nodeId)
    if (isShared) channel.receiver.setPrefetch(prefetch)
    const lastFirsts = new Map<number, number>()
    const consumer = await channel.receiver.consume(queueId, {
      prefetch: isShared ? 0 : prefetch,
      priority: 0,
      isAutoAck: false,
      isExclusive: false,
      deliver: ({ value, deliveryCount, partition, offset }, lock) => {
        if (deliveryCount === 1) {
          const isLate = offset < (lastFirsts.get(partition) ?? 0)
          if (isLate) this.problems.push(`${String(value)} is late, and not marked`)
          lastFirsts.set(partition, offset)
        }
        this.#onMessage(channel, String(value), deliveryCount, lock)
        if (channel.held.size > prefetch)
          this.problems.push(`${String(value)} exceeds the prefetch`)
      },
      onCancelled: () => undefined,
    })
    if (consumer !== 'exclusive') consumer.start()
  }

  async #get(nodeId: number): Promise<void> {
    const channel = this.#open(nodeId)
    const got = await channel.receiver.get(queueId)
    if (got === null) return
    this.#onMessage(channel, String(got.message.value), got.message.deliveryCount, got.lock)
  }

  settle({ held }: Channel, value: string, outcome: 'accept' | 'requeue'): void {
    held.get(value)?.settle(outcome)
    held.delete(value)
    if (outcome === 'accept') this.unaccepted.delete(value)
    else this.#owners.delete(value)
  }

  async apply({ type, nodeId, pick }: Step): Promise<void> {
    const cluster = this.#cluster
    // The requests of a killed node fail.
    const ignore = () => undefined
    if (type === 'consume') void this.consume(nodeId, 1 + (pick % 4), pick > 7).catch(ignore)
    else if (type === 'get') void this.#get(nodeId).catch(ignore)
    else if (type === 'inform') cluster.inform(nodeId)
    else if (type === 'elect')
      cluster.elect(
        nodeId,
        nodeIds.filter((id) => id !== pick % 6),
      )
    else if (type === 'cut') cluster.gateways.cut(nodeId, (nodeId % 3) + 1)
    else if (type === 'wait') cluster.time.advance(200)
    else if (type === 'kill') this.#kill(1 + (pick % 2), nodeId)
    else if (type === 'close') {
      for (const { held, receiver } of this.channels.splice(pick % 4, 1)) {
        for (const value of held.keys()) this.#owners.delete(value)
        void receiver.close()
      }
    } else if (type === 'publish') {
      // The nodes share one log here. A real one gets new records only once it follows.
      cluster.inform(...cluster.deposed)
      const values = Array.from({ length: 1 + (pick % 5) }, () => String(this.#published++))
      for (const value of values) this.unaccepted.add(value)
      await cluster.append(values, { partition: pick % this.#partitions })
    } else {
      for (const channel of this.channels) {
        const value = [...channel.held.keys()][pick % channel.held.size]
        if (channel.nodeId === nodeId && value !== undefined) this.settle(channel, value, type)
      }
    }
  }

  #kill(nodeId: number, successor: number): void {
    this.#cluster.kill(nodeId)
    this.channels = this.channels.filter((channel) => channel.nodeId !== nodeId)
    for (const [value, owner] of this.#owners) if (owner === nodeId) this.#owners.delete(value)
    if (this.#cluster.leader === nodeId) this.#cluster.elect(successor)
    this.#cluster.start(nodeId)
  }
}

async function run(partitions: number, all: readonly Step[]): Promise<void> {
  const cluster = await PushCluster.open({ partitions, isAutoDelete: true, expiresMs: 100 })
  // Node 3 is never killed, and this consumer takes nothing.
  await cluster.consume(
    3,
    {},
    cluster.node(3).receiver(() => 0),
  )
  const history = new History(cluster, partitions)
  for (const step of all) {
    await history.apply(step)
    cluster.time.advance(50)
    await turns(step.pause)
  }
  cluster.inform(...nodeIds)
  await Promise.all([history.consume(3, 1000, false), cluster.pass(3000)])
  await cluster.pass()
  for (const channel of history.channels) {
    for (const value of channel.held.keys()) history.settle(channel, value, 'accept')
  }
  await cluster.pass()
  expect([...history.problems, ...cluster.errors, ...history.unaccepted]).toEqual([])
  cluster.elect(1)
  expect(await cluster.stats()).toMatchObject({ ready: 0, unacked: 0 })
}

it('keeps its promises through changes of leader, lost links and kills', async () => {
  const histories = fc.array(steps, { maxLength: 100, size: 'max' })
  const numRuns = Number(process.env.SAMSA_PUSH_HISTORIES ?? 20)
  await fc.assert(fc.property(fc.constantFrom(1, 2), histories, run), {
    numRuns,
    endOnFailure: true,
  })
}, 600_000)
