// A group of RocketMQ's consumers at its coordinator. Owns the locks of orderly consumers, and what
// the nodes have said of their consumers. Serves one request at a time. The owner of a lock is
// stored as the metadata of the queue's offset, so a new coordinator does not give it to another.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { assertNever } from '../../../runtime/assert.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { GroupAction, GroupCall, GroupResult, NamedQueue, QueueOffset } from '../calls.ts'
import { lockMs, presenceMs } from '../limits.ts'
import type { Queue } from '../messages/locator.ts'
import { isPopGroup } from '../share-groups/kind.ts'
import { Member, type StoredOffset } from './member.ts'
import { Moves, type MovesOptions } from './moves.ts'

interface Lock extends NamedQueue {
  readonly clientId: string
  readonly untilMs: number
}

const lockedBy = 'locked by '
const noOffset = -1
const nothing: GroupResult = { offsets: [], queues: [] }
const keyOf = ({ topic, partition }: NamedQueue) => `${partition} ${topic}`

export class LedGroup {
  readonly #groupId: string
  readonly #services: BrokerServices
  readonly #moves: Moves
  readonly #isLed: () => boolean
  readonly #member: Member
  readonly #tasks = new SerialTasks()
  readonly #nodes = new Map<number, { topics: readonly string[]; untilMs: number }>()
  /** Null until they are loaded, and after a write whose outcome is unknown. */
  #locks: Map<string, Lock> | null = null

  constructor(groupId: string, options: MovesOptions, isLed: () => boolean) {
    const { services } = options
    this.#groupId = groupId
    this.#services = services
    this.#moves = new Moves(groupId, options)
    this.#isLed = isLed
    this.#member = new Member(groupId, services)
  }

  get isUnused(): boolean {
    const isEmpty = this.#nodes.size === 0 && !this.#locks?.size
    return isEmpty && this.#tasks.isIdle && !this.#member.hasJoined
  }

  serve(nodeId: number, { topics, action }: GroupCall): Promise<GroupResult> {
    if (topics.length === 0) this.#nodes.delete(nodeId)
    else this.#nodes.set(nodeId, { topics, untilMs: this.#nowMs + presenceMs })
    return this.#inTurn(async () => {
      const shared = await this.#sharedQueues()
      const answer = shared && (await this.#whileShared(action, shared))
      return answer ?? (await this.#act(action, await this.#prepared()))
    })
  }

  /** Makes it a share group, unless it has consumers that pull. */
  share({ isCheck }: { readonly isCheck: boolean }): Promise<void> {
    return this.#inTurn(async () => {
      if ((await this.#sharedQueues()) !== null) return
      if (this.#subscribed.length > 0) throw this.#moves.pulled()
      await this.#member.subscribe([])
      await this.#moves.checkShareable()
      if (isCheck) return
      this.#locks = null
      await this.#moves.toShareGroup(await this.#member.fetch(null))
    })
  }

  tick(): void {
    if (!this.#tasks.isIdle) return
    for (const [nodeId, { untilMs }] of this.#nodes) {
      if (untilMs <= this.#nowMs) this.#nodes.delete(nodeId)
    }
    const upkeep = this.#inTurn(async () => {
      if ((await this.#sharedQueues()) !== null) return
      const locks = await this.#prepared()
      await this.#member.heartbeat()
      const expired = [...locks.values()].filter(({ untilMs }) => untilMs <= this.#nowMs)
      await this.#setOwner(expired, null, locks)
    })
    // The next tick tries again, and a client's request meets the same error.
    upkeep.catch(() => undefined)
  }

  get #nowMs(): number {
    return this.#services.clock.monotonicMs()
  }

  get #subscribed(): string[] {
    return [...this.#nodes.values()].flatMap(({ topics }) => topics)
  }

  #inTurn<T>(task: () => Promise<T>): Promise<T> {
    return this.#tasks.run(async () => {
      if (!this.#isLed()) throw new BrokerError('NOT_COORDINATOR', 'the coordinator has changed')
      return await task()
    })
  }

  async #prepared(): Promise<Map<string, Lock>> {
    await this.#member.subscribe(this.#subscribed)
    this.#locks ??= await this.#storedLocks()
    return this.#locks
  }

  async #sharedQueues(): Promise<Queue[] | null> {
    return this.#member.hasJoined ? null : await this.#moves.sharedQueues()
  }

  /** Null if the group has moved to offsets for the request. */
  async #whileShared(action: GroupAction, shared: Queue[]): Promise<GroupResult | null> {
    this.#locks = null
    const isWriting = action.type === 'commit' || action.type === 'lock'
    // A consumer that is told to POP still commits the queues that it gives up.
    if (isWriting && this.#subscribed.length === 0 && isPopGroup(this.#services, this.#groupId)) {
      throw this.#moves.received()
    }
    if (action.type === 'fetch') {
      // Older clients take any error for "no offset", and would skip to the end.
      const asked = new Set(action.queues?.map(keyOf))
      const queues = shared.filter(
        ({ topic, partition }) =>
          !action.queues || asked.has(keyOf({ topic: topic.name, partition })),
      )
      return { ...nothing, offsets: await this.#moves.startOffsets(queues) }
    }
    if (!isWriting && this.#subscribed.length === 0) return nothing
    await this.#moves.toOffsets(shared, this.#subscribed)
    return null
  }

  async #storedLocks(): Promise<Map<string, Lock>> {
    const locks = new Map<string, Lock>()
    const untilMs = this.#nowMs + lockMs
    for (const { topic, partition, metadata } of await this.#member.fetch(null)) {
      if (!metadata.startsWith(lockedBy)) continue
      const lock = { topic, partition, clientId: metadata.slice(lockedBy.length), untilMs }
      locks.set(keyOf(lock), lock)
    }
    return locks
  }

  async #act(action: GroupAction, locks: Map<string, Lock>): Promise<GroupResult> {
    const ownerOf = (queue: NamedQueue) => {
      const lock = locks.get(keyOf(queue))
      return lock !== undefined && lock.untilMs > this.#nowMs ? lock.clientId : null
    }
    switch (action.type) {
      case 'touch':
        return nothing
      case 'fetch': {
        const stored = await this.#member.fetch(action.queues)
        return { ...nothing, offsets: stored.filter(({ offset }) => offset >= 0) }
      }
      case 'commit':
        await this.#store(action.offsets, locks)
        return nothing
      case 'lock': {
        const { clientId } = action
        const queues = action.queues.filter((one) => (ownerOf(one) ?? clientId) === clientId)
        await this.#setOwner(queues, clientId, locks)
        return { ...nothing, queues }
      }
      case 'unlock': {
        const queues = action.queues.filter((one) => ownerOf(one) === action.clientId)
        await this.#setOwner(queues, null, locks)
        return nothing
      }
      case 'locks':
        return { ...nothing, queues: [...locks.values()].filter((one) => ownerOf(one) !== null) }
      default:
        return assertNever(action)
    }
  }

  async #setOwner(
    queues: readonly NamedQueue[],
    clientId: string | null,
    locks: Map<string, Lock>,
  ) {
    const untilMs = this.#nowMs + lockMs
    for (const { topic, partition } of queues) {
      if (clientId === null) locks.delete(keyOf({ topic, partition }))
      else locks.set(keyOf({ topic, partition }), { topic, partition, clientId, untilMs })
    }
    try {
      await this.#store(queues, locks)
    } catch (error) {
      this.#locks = null
      throw error
    }
  }

  /** Writes only what has changed: clients commit every queue every five seconds. */
  async #store(wanted: readonly (NamedQueue & Partial<QueueOffset>)[], locks: Map<string, Lock>) {
    if (wanted.length === 0) return
    const stored = new Map((await this.#member.fetch(wanted)).map((one) => [keyOf(one), one]))
    const changed = wanted.flatMap(({ topic, partition, offset: given }): StoredOffset[] => {
      const key = keyOf({ topic, partition })
      const { offset: before = noOffset, metadata: noted = '' } = stored.get(key) ?? {}
      const [offset, lock] = [given ?? before, locks.get(key)]
      const metadata = lock === undefined ? '' : lockedBy + lock.clientId
      return offset === before && metadata === noted ? [] : [{ topic, partition, offset, metadata }]
    })
    await this.#member.commit(changed)
  }
}
