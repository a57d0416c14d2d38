// What mqadmin needs of a node beyond its clients' parts, and the way to the other nodes. Knows no
// connection and no request.

import { FairTasks } from '@samsa/base/limited-tasks'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorByCode, type KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { LinksOf } from '../../../../peer/gateway/service.ts'
import { BrokerError, isRetriable } from '../../../../runtime/errors.ts'
import type { QueueOffset } from '../../calls.ts'
import type { Clients } from '../../cluster/clients.ts'
import type { QueuesOptions } from '../../cluster/queues.ts'
import { forwardMs, patienceMs } from '../../limits.ts'
import { concurrentRequestsMax } from '../limits.ts'
import { adminCalls, type ProducerView, type Runtime } from './calls.ts'
import {
  deleteGroupHere,
  groupsHere,
  hasKafkaMembersHere,
  resetSharesHere,
  shareTopicsHere,
} from './group-list.ts'
import { type ResetCall, Resets, type ResetsOptions } from './resets.ts'
import { type Stats } from './stats.ts'
import { Twins } from './twins.ts'

export interface AdminOptions
  extends Pick<QueuesOptions, 'services' | 'leaders'>,
    Omit<ResetsOptions, 'clock'> {
  readonly clients: Clients
  readonly stats: Stats
}

export class Admin {
  /** By connection. */
  readonly turns = new FairTasks(concurrentRequestsMax)
  readonly resets: Resets
  readonly #options: AdminOptions
  readonly #twins: Twins
  readonly #lists: LinksOf<typeof adminCalls.groupLists>
  readonly #deletions: LinksOf<typeof adminCalls.groupDeletions>
  readonly #shares: LinksOf<typeof adminCalls.shareOffsets>
  readonly #kafkaMembers: LinksOf<typeof adminCalls.kafkaMembers>
  readonly #producers: LinksOf<typeof adminCalls.producers>
  readonly #stats: LinksOf<typeof adminCalls.stats>
  readonly #runtime: LinksOf<typeof adminCalls.runtime>

  constructor(options: AdminOptions) {
    const { services, gateway, stats, clients } = options
    this.#options = options
    this.resets = new Resets({ ...options, clock: services.clock })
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
    this.#kafkaMembers = gateway.serve(adminCalls.kafkaMembers, {
      onCall: async (_, { group }) => ({ hasSome: await hasKafkaMembersHere(services, group) }),
    })
    this.#producers = gateway.serve(adminCalls.producers, {
      onCall: () => ({ producers: producersHere(clients) }),
    })
    this.#stats = gateway.serve(adminCalls.stats, {
      onCall: (_, { keys }) => ({
        series: keys.map((key) => stats.figuresOf(key)),
        isComplete: stats.isComplete,
      }),
    })
    this.#runtime = gateway.serve(adminCalls.runtime, { onCall: () => runtimeHere(options) })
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

  async hasKafkaMembers(group: string): Promise<boolean> {
    const ask = (leader: number) => this.#kafkaMembers.linkTo(leader).call({ group }, patienceMs)
    return (await this.#atCoordinator(group, ask))?.hasSome ?? false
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
  async isSecond(digest: string, { isApart }: { isApart: boolean }): Promise<boolean> {
    const link = this.#twins.links.linkTo(Math.min(...this.#nodes()))
    return await link.call({ digest, isApart }, forwardMs / 5).then(
      ({ isSecond }) => isSecond,
      () => false,
    )
  }

  async producers(): Promise<ProducerView[]> {
    const all = await this.#atAll((id) => this.#producers.linkTo(id).call({}, forwardMs))
    return all.flatMap(({ producers }) => producers)
  }

  /** Of each node. */
  stats(keys: readonly string[]) {
    return this.#atAll((id) => this.#stats.linkTo(id).call({ keys }, forwardMs))
  }

  /** Of each node. */
  runtimes(): Promise<Runtime[]> {
    return this.#atAll((id) => this.#runtime.linkTo(id).call({}, forwardMs))
  }

  tick(): void {
    this.#options.stats.tick()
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

function producersHere({ producers }: Clients): ProducerView[] {
  return [...producers.keys()].flatMap((group) =>
    Array.from(producers.get(group), ({ view, producedMs }) => ({
      ...view,
      group,
      seenMs: producedMs,
    })),
  )
}

async function runtimeHere({ services, stats }: AdminOptions): Promise<Runtime> {
  const [disk = null] = (await services.replicas.logs.describe())
    .filter(({ usableBytes }) => usableBytes >= 0)
    .map(({ totalBytes, usableBytes }) => ({ totalBytes, usableBytes }))
    .sort(byFullness)
  const startedMs = Math.round(services.clock.nowMs() - 1000 * process.uptime())
  return { ...stats.sinceStart, startedMs, disk }
}

type Disk = NonNullable<Runtime['disk']>

/** The fullest first. */
export function byFullness(a: Disk, b: Disk): number {
  return a.usableBytes / a.totalBytes - b.usableBytes / b.totalBytes
}
