// Takes the requests of this node's consumers to the coordinators of their groups. Owns the offsets
// that are not committed yet: those of a group go out together, and before its other requests.

import { SerialTasks } from '@samsa/base/limited-tasks'
import { offsetsTopic } from '@samsa/controller/topic-names'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { LinksOf } from '../../../peer/gateway/service.ts'
import { ensureOwnTopic } from '../../../protocols/shared/rules/topics.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError, isRetriable } from '../../../runtime/errors.ts'
import type { calls, GroupAction, GroupResult, QueueOffset } from '../calls.ts'
import type { Client, Clients } from '../cluster/clients.ts'
import type { Topics } from '../cluster/topics.ts'
import { commitEveryMs, patienceMs } from '../limits.ts'
import { isPopGroup } from '../share-groups/kind.ts'

export interface GroupsOptions {
  readonly services: BrokerServices
  readonly leaders: Leaders
  readonly links: LinksOf<typeof calls.groups>
  readonly moves: LinksOf<typeof calls.moves>
  readonly topics: Topics
  readonly clients: Pick<Clients, 'topicsOf' | 'consumers' | 'announce'>
  /** For a request that no client waits for. */
  readonly onFailed: (group: string, error: unknown) => void
}

interface Line {
  readonly tasks: SerialTasks
  /** By topic and partition. */
  readonly offsets: Map<string, QueueOffset>
  /** Will send `offsets`. */
  commit: Promise<unknown> | null
  isTouching: boolean
  /** The clients that divide the queues themselves, and so pull even if the group is set to POP. */
  readonly pullers: WeakSet<Client>
  /** The coordinator counts consumers of this node. */
  isPresent: boolean
  /** Why this node's consumers cannot use the group, as the last `touch` has found. */
  refusal: BrokerError | null
}

const isOfOthers = (error: unknown): error is BrokerError =>
  error instanceof BrokerError &&
  ['INCONSISTENT_GROUP_PROTOCOL', 'GROUP_SUBSCRIBED_TO_TOPIC'].includes(error.kafkaError)

export class Groups {
  readonly #options: GroupsOptions
  readonly #lines = new Map<string, Line>()
  #timer: { cancel(): void } | null = null

  constructor(options: GroupsOptions) {
    this.#options = options
  }

  /** Commits the offset within a second, unless the node fails. */
  note(group: string, offset: QueueOffset): void {
    this.#lineOf(group).offsets.set(`${offset.partition} ${offset.topic}`, offset)
    this.#timer ??= this.#options.services.timers.schedule(commitEveryMs, () => {
      // It never rejects.
      void this.flushAll()
    })
  }

  /** Commits the offsets that were noted. */
  flush(group: string): Promise<unknown> {
    const line = this.#lineOf(group)
    line.commit ??= line.tasks.run(async () => {
      const offsets = [...line.offsets.values()]
      line.offsets.clear()
      line.commit = null
      if (offsets.length > 0) await this.#call(group, { type: 'commit', offsets })
    })
    return line.commit
  }

  /** Rejects with a BrokerError or a RocketMqError. */
  call(group: string, action: GroupAction): Promise<GroupResult> {
    const line = this.#lineOf(group)
    if (line.offsets.size > 0) void this.#unattended(group, this.flush(group))
    return line.tasks.run(() => this.#call(group, action))
  }

  /** Tells the coordinator what this node's consumers subscribe to. Never rejects. */
  async touch(group: string): Promise<void> {
    const line = this.#lineOf(group)
    line.isTouching = true
    try {
      await this.call(group, { type: 'touch' })
      if (line.refusal !== null) this.#options.clients.announce(group)
      line.refusal = null
    } catch (error) {
      if (isOfOthers(error)) line.refusal = error
      this.#options.onFailed(group, error)
    }
    line.isTouching = false
  }

  /** Call when the client asks for the group's consumers, to divide the queues. Never rejects. */
  async onDividing(group: string, client: Client): Promise<void> {
    if (!client.consumers.has(group)) return
    const line = this.#lineOf(group)
    line.pullers.add(client)
    if (!line.isPresent && this.#topicsOf(group).length > 0) await this.touch(group)
  }

  /** Why the client cannot pull for the group at present; null if it can, or does not want to. */
  refusalOf(group: string, client: Client): BrokerError | null {
    const line = this.#lines.get(group)
    const consumer = line?.refusal && client.consumers.get(group)
    if (!consumer || consumer.messageModel === 'BROADCASTING') return null
    const isPulling = line.pullers.has(client) || !isPopGroup(this.#options.services, group)
    return isPulling ? line.refusal : null
  }

  /** Makes it a share group that goes on from its offsets. Rejects with a BrokerError. */
  async share(group: string, { isCheck = false } = {}): Promise<void> {
    const { moves } = this.#options
    await this.#atCoordinator(group, (leader) =>
      moves.linkTo(leader).call({ group, isCheck }, patienceMs),
    )
  }

  /** Never rejects. */
  async flushAll(): Promise<void> {
    this.#timer?.cancel()
    this.#timer = null
    const due = [...this.#lines].filter(([, { offsets }]) => offsets.size > 0)
    await Promise.all(due.map(([group]) => this.#unattended(group, this.flush(group))))
  }

  tick(): void {
    const { clients } = this.#options
    for (const [group, { tasks, offsets, isTouching, isPresent }] of this.#lines) {
      if (clients.consumers.get(group).size === 0) {
        if (tasks.isIdle && offsets.size === 0) this.#lines.delete(group)
      } else if (!isTouching && (isPresent || this.#topicsOf(group).length > 0)) {
        void this.touch(group)
      }
    }
  }

  #unattended(group: string, request: Promise<unknown>): Promise<unknown> {
    return request.catch((error: unknown) => this.#options.onFailed(group, error))
  }

  #lineOf(group: string): Line {
    let line = this.#lines.get(group)
    if (line === undefined) {
      line = {
        tasks: new SerialTasks(),
        offsets: new Map(),
        commit: null,
        isTouching: false,
        pullers: new WeakSet(),
        isPresent: false,
        refusal: null,
      }
      this.#lines.set(group, line)
    }
    return line
  }

  /** Those that this node's consumers pull. */
  #topicsOf(group: string): string[] {
    const { services, clients } = this.#options
    const pulls = (client: Client) => this.#lines.get(group)?.pullers.has(client)
    const isPopped = isPopGroup(services, group) && ![...clients.consumers.get(group)].some(pulls)
    return isPopped ? [] : clients.topicsOf(group)
  }

  #call(group: string, action: GroupAction): Promise<GroupResult> {
    return this.#atCoordinator(group, (leader) => {
      const topics = this.#topicsOf(group)
      this.#lineOf(group).isPresent = topics.length > 0
      return this.#options.links.linkTo(leader).call({ group, topics, action }, patienceMs)
    })
  }

  async #atCoordinator<T>(group: string, ask: (nodeId: number) => Promise<T>): Promise<T> {
    const { services, leaders } = this.#options
    const { id: topicId } = await ensureOwnTopic(services, { name: offsetsTopic })
    const call = ({ leader }: { leader: number }) =>
      // `leaders.call` retries after a rejection, so a final error is passed out as a result.
      ask(leader).catch((error: BrokerError) =>
        isRetriable(error) ? Promise.reject(error) : error,
      )
    const partition = services.groups.led.partitionFor(group)
    const deadlineMs = services.clock.monotonicMs() + patienceMs
    const result = await leaders.call({ topicId, partition }, call, deadlineMs)
    if (result === null) throw new BrokerError('COORDINATOR_NOT_AVAILABLE', 'no coordinator')
    if (result instanceof Error) throw result
    return result
  }
}
