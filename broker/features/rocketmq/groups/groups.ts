// Takes the requests of this node's consumers to the coordinators of their groups. Owns the offsets
// that are not committed yet: those of a group go out together, and before its other requests.

import { offsetsTopic } from '@samsa/controller/topic-names'
import { SerialTasks } from '@samsa/proto/limited-tasks'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { LinksOf } from '../../../peer/gateway/service.ts'
import { ensureOwnTopic } from '../../../protocols/shared/rules/topics.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { BrokerError, isRetriable } from '../../../runtime/errors.ts'
import type { calls, GroupAction, GroupResult, QueueOffset } from '../calls.ts'
import type { Clients } from '../cluster/clients.ts'
import type { Topics } from '../cluster/topics.ts'
import { commitEveryMs, patienceMs } from '../limits.ts'

export interface GroupsOptions {
  readonly services: BrokerServices
  readonly leaders: Leaders
  readonly links: LinksOf<typeof calls.groups>
  readonly topics: Topics
  readonly clients: Pick<Clients, 'topicsOf' | 'consumers'>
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
}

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
    await this.#unattended(group, this.call(group, { type: 'touch' }))
    line.isTouching = false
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
    for (const [group, { tasks, offsets, isTouching }] of this.#lines) {
      if (clients.consumers.get(group).size === 0) {
        if (tasks.isIdle && offsets.size === 0) this.#lines.delete(group)
      } else if (!isTouching && clients.topicsOf(group).length > 0) void this.touch(group)
    }
  }

  #unattended(group: string, request: Promise<unknown>): Promise<unknown> {
    return request.catch((error: unknown) => this.#options.onFailed(group, error))
  }

  #lineOf(group: string): Line {
    let line = this.#lines.get(group)
    if (line === undefined) {
      line = { tasks: new SerialTasks(), offsets: new Map(), commit: null, isTouching: false }
      this.#lines.set(group, line)
    }
    return line
  }

  async #call(group: string, action: GroupAction): Promise<GroupResult> {
    const { services, leaders, links, clients } = this.#options
    const { id: topicId } = await ensureOwnTopic(services, { name: offsetsTopic })
    const call = async ({ leader }: { leader: number }) => {
      const request = { group, topics: clients.topicsOf(group), action }
      return await links
        .linkTo(leader)
        .call(request, patienceMs)
        // Returned, so that it is not repeated.
        .catch((error: BrokerError) => (isRetriable(error) ? Promise.reject(error) : error))
    }
    const partition = services.groups.led.partitionFor(group)
    const deadlineMs = services.clock.monotonicMs() + patienceMs
    const result = await leaders.call({ topicId, partition }, call, deadlineMs)
    if (result === null) throw new BrokerError('COORDINATOR_NOT_AVAILABLE', 'no coordinator')
    if (result instanceof Error) throw result
    return result
  }
}
