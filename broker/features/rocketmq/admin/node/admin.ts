// What mqadmin needs of a node beyond its clients' parts, and the way to the other nodes. Knows no
// connection and no request. Owns the node's rates.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorByCode, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import { FairTasks } from '@samsa/proto/limited-tasks'
import type { LinksOf } from '../../../../peer/gateway/service.ts'
import { BrokerError, isRetriable } from '../../../../runtime/errors.ts'
import type { QueueOffset } from '../../calls.ts'
import type { Clients } from '../../cluster/clients.ts'
import type { QueuesOptions } from '../../cluster/queues.ts'
import { forwardMs, patienceMs, tickMs } from '../../limits.ts'
import type { Totals } from '../../metrics.ts'
import { concurrentRequestsMax } from '../limits.ts'
import { adminCalls } from './calls.ts'
import { deleteGroupHere, groupsHere, resetSharesHere, shareTopicsHere } from './group-list.ts'
import { type ResetCall, Resets, type ResetsOptions } from './resets.ts'
import { Search, type SearchOptions } from './search.ts'
import { Twins } from './twins.ts'

export interface AdminOptions
  extends SearchOptions,
    Pick<QueuesOptions, 'leaders'>,
    Omit<ResetsOptions, 'clock'> {
  readonly clients: Clients
  readonly totals: Totals
}

type Rates = Readonly<Record<'sent' | 'pulled', number>>

export class Admin {
  /** By connection. */
  readonly turns = new FairTasks(concurrentRequestsMax)
  readonly resets: Resets
  readonly search: Search
  readonly #options: AdminOptions
  readonly #twins: Twins
  readonly #lists: LinksOf<typeof adminCalls.groupLists>
  readonly #deletions: LinksOf<typeof adminCalls.groupDeletions>
  readonly #shares: LinksOf<typeof adminCalls.shareOffsets>
  readonly #rateLinks: LinksOf<typeof adminCalls.rates>
  #counted: Rates = { sent: 0, pulled: 0 }
  #rates: Rates = this.#counted

  constructor(options: AdminOptions) {
    const { services, gateway } = options
    this.#options = options
    this.resets = new Resets({ ...options, clock: services.clock })
    this.search = new Search(options)
    this.#twins = new Twins(gateway, services.clock)
    this.#lists = gateway.serve(adminCalls.groupLists, {
      onCall: async (_, { topic }) => ({ groups: await groupsHere(services, topic) }),
    })
    this.#deletions = gateway.serve(adminCalls.groupDeletions, {
      onCall: async (_, { group }) => ({ errorCode: await deleteGroupHere(services, group) }),
    })
    this.#shares = gateway.serve(adminCalls.shareOffsets, {
      onCall: async (_, { group, offsets }) => {
        if (offsets.length > 0) await resetSharesHere(services, group, offsets)
        return { topics: await shareTopicsHere(services, group) }
      },
    })
    this.#rateLinks = gateway.serve(adminCalls.rates, { onCall: () => this.#rates })
  }

  /** Of the whole cluster. Rejects rather than leave out those of a node. */
  async groups(topic: string | null): Promise<string[]> {
    const lists = await this.#atAll((id) => this.#lists.linkTo(id).call({ topic }, forwardMs))
    return [...new Set(lists.flatMap(({ groups }) => groups))].sort()
  }

  async deleteGroup(group: string): Promise<KafkaErrorName> {
    const ask = async (leader: number) => {
      const { errorCode } = await this.#deletions.linkTo(leader).call({ group }, patienceMs)
      const { name, text } = errorByCode(errorCode)
      const error = new BrokerError(name, text)
      if (isRetriable(error)) throw error
      return name
    }
    return (await this.#atCoordinator(group, ask)) ?? 'GROUP_ID_NOT_FOUND'
  }

  /** The topics of a group of gRPC consumers, after a reset to `offsets`. Null for other groups. */
  async shareTopics(group: string, offsets: QueueOffset[] = []): Promise<readonly string[] | null> {
    const ask = (leader: number) => this.#shares.linkTo(leader).call({ group, offsets }, patienceMs)
    return (await this.#atCoordinator(group, ask))?.topics ?? null
  }

  /** Null if the cluster has no groups yet. */
  #atCoordinator<T>(group: string, ask: (nodeId: number) => Promise<T>): Promise<T | null> {
    const { services, leaders } = this.#options
    const topicId = services.metadata().topicsByName.get(offsetsTopic)?.id ?? ''
    const partition = services.groups.led.partitionFor(group)
    const call = ({ leader }: { leader: number }) => ask(leader)
    return leaders.call({ topicId, partition }, call, services.clock.monotonicMs() + patienceMs)
  }

  /** Commits the offsets of one topic, and moves the running consumers to them. */
  async resetRunning(group: string, topicId: string, offsets: readonly QueueOffset[]) {
    const announce = (call: ResetCall) =>
      this.#atAll((id) => this.resets.links.linkTo(id).call(call, patienceMs))
    await announce({ group, topicId, offsets, isStored: false })
    await this.#options.groups.call(group, { type: 'commit', offsets })
    await announce({ group, topicId, offsets, isStored: true })
  }

  /** Whether an equal request has just come. In doubt it has not. */
  async isSecond(digest: string): Promise<boolean> {
    const link = this.#twins.links.linkTo(Math.min(...this.#nodes()))
    return await link.call({ digest }, forwardMs / 5).then(
      ({ isSecond }) => isSecond,
      () => false,
    )
  }

  /** Messages per second of RocketMQ's clients at all nodes. */
  async rates(): Promise<Rates> {
    const all = await this.#atAll((id) => this.#rateLinks.linkTo(id).call({}, forwardMs))
    return all.reduce((a, b) => ({ sent: a.sent + b.sent, pulled: a.pulled + b.pulled }))
  }

  tick(): void {
    const { sent, pulled } = this.#options.totals.messages
    const rate = (count: number) => (1000 * count) / tickMs
    const before = this.#counted
    this.#rates = { sent: rate(sent - before.sent), pulled: rate(pulled - before.pulled) }
    this.#counted = { sent, pulled }
    this.resets.tick()
    this.#twins.tick()
  }

  #atAll<T>(ask: (nodeId: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#nodes().map(ask))
  }

  #nodes(): number[] {
    const { nodeId, metadata } = this.#options.services
    const live = [...metadata().brokers.values()].filter((one) => !one.fenced).map(({ id }) => id)
    return [nodeId, ...live.filter((id) => id !== nodeId)]
  }
}
