// The messages that the push consumers of one connection work on. Renews their locks until they are
// settled. When the connection breaks, the locks run out: the client may go on at another node.

import type { QueueId } from '../../../protocols/shared/receives/shapes.ts'
import type { Caller } from '../../../protocols/shared/rules/caller.ts'
import type { LockChanges } from '../calls.ts'
import { leaseBytes, leasedMsMax, leaseMs, nameCharsMax } from '../limits.ts'
import type { RocketMq } from '../rocketmq.ts'
import type { Lock } from '../share-groups/locks.ts'
import { Handles } from './handles.ts'

interface Holder {
  readonly clientId: string
  readonly caller: Caller
}

/** One response to a receive. */
interface Attempt {
  readonly id: string
  readonly queue: QueueId
  readonly clientId: string
  readonly principal: string
  readonly sinceMs: number
  readonly leases: Set<Lease>
}

interface Lease extends Lock {
  readonly handle: string
  readonly attempt: Attempt
  renewedMs: number
}

const renewAfterMs = leaseMs / 6

export class Leases {
  readonly #rocketMq: RocketMq
  /** By handle. */
  readonly #leases = new Map<string, Lease>()
  /** By the id that the client has given. */
  readonly #attempts = new Map<string, Attempt>()
  #timer: { cancel(): void } | null = null

  constructor(rocketMq: RocketMq) {
    this.#rocketMq = rocketMq
  }

  add(
    {
      clientId,
      caller: {
        identity: { principal },
      },
    }: Holder,
    { queue: { topicId, groupId }, attemptId }: { queue: QueueId; attemptId: string },
    locks: readonly Lock[],
  ): void {
    const { services, kept } = this.#rocketMq
    const [queue, sinceMs] = [{ topicId, groupId }, services.clock.monotonicMs()]
    const id = attemptId.length <= nameCharsMax ? attemptId : ''
    const attempt: Attempt = { id, queue, clientId, principal, sinceMs, leases: new Set() }
    const handles = new Handles(queue)
    for (const { partition, offset, deliveryCount } of locks) {
      const lock = { partition, offset, deliveryCount }
      const lease = { ...lock, handle: handles.of(lock), attempt, renewedMs: sinceMs }
      this.remove(lease.handle)
      kept.take(leaseBytes)
      this.#leases.set(lease.handle, lease)
      attempt.leases.add(lease)
    }
    if (id !== '') this.#attempts.set(id, attempt)
    this.#timer ??= services.timers.schedule(renewAfterMs, () => this.#renew())
  }

  has(handle: string): boolean {
    return this.#leases.has(handle)
  }

  remove(handle: string): boolean {
    const lease = this.#leases.get(handle)
    if (lease === undefined) return false
    const { attempt } = lease
    this.#leases.delete(handle)
    this.#rocketMq.kept.give(leaseBytes)
    attempt.leases.delete(lease)
    const isOver = attempt.leases.size === 0 && this.#attempts.get(attempt.id) === attempt
    if (isOver) this.#attempts.delete(attempt.id)
    return true
  }

  /** A client repeats the id of a receive whose response it has not got. */
  async returnAttempt(id: string): Promise<void> {
    const attempt = this.#attempts.get(id)
    if (attempt !== undefined) await this.#end([...attempt.leases], 'unseen')
  }

  /** The client has stopped, so others can have its messages at once. */
  async endOf({ clientId, caller }: Holder): Promise<void> {
    const own = [...this.#leases.values()].filter(
      ({ attempt }) =>
        attempt.clientId === clientId && attempt.principal === caller.identity.principal,
    )
    // A lease of no length, so that a retry that the client has asked for keeps its delay.
    await this.#end(own, 'renew')
  }

  close(): void {
    this.#timer?.cancel()
    for (const handle of this.#leases.keys()) this.remove(handle)
  }

  #end(leases: readonly Lease[], change: 'unseen' | 'renew'): Promise<unknown> {
    for (const { handle } of leases) this.remove(handle)
    return this.#change(leases, change, 0)
  }

  #renew(): void {
    const { clock, timers } = this.#rocketMq.services
    const nowMs = clock.monotonicMs()
    const due: Lease[] = []
    for (const lease of this.#leases.values()) {
      if (nowMs - lease.attempt.sinceMs > leasedMsMax) this.remove(lease.handle)
      else if (nowMs - lease.renewedMs >= renewAfterMs) due.push(lease)
    }
    for (const lease of due) lease.renewedMs = nowMs
    // It never rejects.
    void this.#change(due, 'renew', leaseMs)
    const isNeeded = this.#leases.size > 0
    this.#timer = isNeeded ? timers.schedule(renewAfterMs, () => this.#renew()) : null
  }

  /** Never rejects: a renewal is repeated, and any other lock runs out. */
  #change(all: readonly Lease[], change: LockChanges['change'], durationMs: number) {
    const byQueue = Map.groupBy(
      all,
      ({ attempt: { queue } }) => `${queue.topicId}:${queue.groupId}`,
    )
    const changing = [...byQueue.values()].map(async (leases) => {
      const { queue } = (leases[0] as Lease).attempt
      const ended = await this.#rocketMq.locks.change(queue, leases, change, durationMs)
      for (const lease of ended)
        if (this.#leases.get(lease.handle) === lease) this.remove(lease.handle)
    })
    return Promise.allSettled(changing)
  }
}
