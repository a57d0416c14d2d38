// A member of a consumer group, as an async iterable of records. Each partition is read by one
// member, in order. A record is finished when the loop asks for the next one, and only finished
// records are committed automatically: each is processed at least once.

import { setInterval, systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import type { AssignedPartition, ConsumerAssignment } from '@samsa/proto/grpc/gen/storage'
import { type CloseOptions, checkClose, InHand } from './closing.ts'
import type { Connections } from './connections.ts'
import { type ConsumerOptions, checked, type TopicPartition } from './consumer-options.ts'
import { errorOfCall, SamsaError } from './errors.ts'
import { type GroupLink, streamEnded } from './group-link.ts'
import { type Health, healthOf, warnOfStalls } from './health.ts'
import { closeTimeoutMs } from './limits.ts'
import { isFenced, Membership } from './membership.ts'
import { type Arrived, OwnedPartition } from './owned-partition.ts'
import { type ReceivedRecord, recordsOf } from './reader.ts'
import { withRetries } from './retry.ts'
import type { Topics } from './topics.ts'
import { commitFailed, missingTopic, type Warn } from './warnings.ts'

export type { ConsumerOptions, TopicPartition }

export interface ConsumerContext {
  readonly connections: Connections
  readonly topics: Topics
  readonly requestTimeoutMs: number
  readonly warn: Warn
}

/** A record, or its place. */
type Place = Pick<ReceivedRecord, 'topic' | 'partition' | 'offset'>
type Offsets = readonly (readonly [OwnedPartition, nextOffset: number])[]

export class Consumer implements AsyncIterable<ReceivedRecord> {
  readonly #context: ConsumerContext
  readonly #options: ReturnType<typeof checked>
  readonly #membership: Membership
  readonly #owned = new Map<string, OwnedPartition>()
  readonly #arrived: Arrived[] = []
  readonly #left = new AbortController()
  readonly #inHand = new InHand()
  /** The next record waits for it. */
  #revoking: Promise<unknown> | null = null
  /** The application's onAssigned or onRevoked, while it runs in a rebalance. Never rejects. */
  #calling: Promise<unknown> | null = null
  #wake: () => void = () => {}
  /** Assignments are adopted one after the other, and so are commits. Neither rejects. */
  #adopting: Promise<void> = Promise.resolve()
  #committing: Promise<unknown> = Promise.resolve()
  #timer: NodeJS.Timeout | undefined
  #stallTimer: NodeJS.Timeout | undefined
  #failure: { readonly error: unknown } | null = null
  #isStarted = false
  #isEnding = false
  #closed: Promise<void> | null = null

  constructor(context: ConsumerContext, options: ConsumerOptions) {
    this.#context = context
    this.#options = checked(options)
    const { group: groupId, topics, rebalanceTimeoutMs, retryTimeoutMs } = this.#options
    this.#membership = new Membership({
      ...context,
      joining: { groupId, topics, rebalanceTimeoutMs },
      retryTimeoutMs,
      onAssignment: (link, assignment, isFirst) => {
        const lost = isFirst ? this.#dropLost(assignment) : []
        this.#adopting = this.#adopting
          .then(() => this.#adopt(link, assignment, lost))
          .catch((error: unknown) => this.#fail(error))
      },
      onInterrupted: () => this.#stopReading(),
    })
  }

  /** The partitions that this member has now. */
  get assignment(): TopicPartition[] {
    return namesOf([...this.#owned.values()])
  }

  get health(): Health {
    if (this.#failure !== null) return healthOf(errorOfCall(this.#failure.error).message)
    if (this.#isEnding) return healthOf('it is closed')
    const stuck = [...this.#owned.values()].find(({ problem }) => problem !== null)
    return healthOf(this.#membership.problem ?? stuck?.problem ?? null)
  }

  /** Can be iterated once; rejects when reading cannot continue. */
  async *[Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void> {
    if (this.#isStarted) throw new SamsaError('INVALID_REQUEST', 'a consumer is iterated only once')
    this.#isStarted = true
    const { signal } = this.#options
    const end = () => this.#end()
    signal?.addEventListener('abort', end, { once: true })
    try {
      if (signal?.aborted === true || this.#isEnding) return
      this.#start()
      while (!this.#isEnding) {
        if (this.#failure !== null) throw this.#failure.error
        const next = this.#arrived.shift()
        if (next === undefined) await new Promise<void>((resolve) => (this.#wake = resolve))
        else yield* this.#deliver(next)
      }
    } finally {
      signal?.removeEventListener('abort', end)
      this.#inHand.putDown()
      await this.close()
    }
  }

  /**
   * Commits these records and all before them in their partitions; without an argument, all that
   * the loop has got. Rejects with REBALANCE_IN_PROGRESS if a partition is no longer this member's.
   */
  async commit(records?: Place | readonly Place[]): Promise<void> {
    if (this.#left.signal.aborted) {
      throw this.#failure?.error ?? new SamsaError('INVALID_REQUEST', 'the consumer is closed')
    }
    const offsets: Offsets =
      records === undefined
        ? Array.from(this.#owned.values(), (owned) => [owned, owned.delivered])
        : [records].flat().map((record) => [this.#ownerOf(record), record.offset + 1])
    await this.#commit(offsets)
  }

  /** Lets the loop finish its record, commits what is finished, and leaves the group. */
  async close(options: CloseOptions = {}): Promise<void> {
    checkClose(options)
    this.#end()
    await this.#inHand.closeAfter(() => (this.#closed ??= this.#close()), options)
  }

  /** The record in hand is the last. */
  #end(): void {
    this.#isEnding = true
    clearInterval(this.#stallTimer)
    this.#wake()
  }

  async #close(): Promise<void> {
    clearInterval(this.#timer)
    this.#stopReading()
    try {
      // It may still commit. The wait is limited, because it may also wait for this call.
      if (this.#calling !== null) await withTimeout(this.#calling, closeTimeoutMs, systemTimers)
      await this.#tellRevoked([...this.#owned.values()], this.#membership.link === null)
    } finally {
      const outcome = await withTimeout(this.#commitFinished(), closeTimeoutMs, systemTimers)
      if (outcome === timedOut) this.#warnOf(streamEnded())
      this.#left.abort()
      this.#owned.clear()
      await this.#membership.leave()
    }
  }

  #start(): void {
    this.#membership.run().catch((error: unknown) => {
      this.#left.abort()
      this.#fail(errorOfCall(error))
    })
    const who = `A consumer of the group ${this.#options.group}`
    this.#stallTimer = warnOfStalls(this, who, this.#context.warn)
    // The warning never rejects, and the consumer does not wait for it.
    void this.#warnOfMissing()
    if (!this.#options.autoCommit) return
    let isCommitting = false
    this.#timer = setInterval(() => {
      if (isCommitting || this.#membership.link === null) return
      isCommitting = true
      void this.#commitFinished().then(() => (isCommitting = false))
    }, this.#options.autoCommitMs)
  }

  async #warnOfMissing(): Promise<void> {
    const { group, topics: names } = this.#options
    // Joining the group meets the same failures, and reports them.
    const described = await this.#context.topics.describe(names).catch(() => null)
    for (const { name, error } of described?.topics ?? []) {
      if (error?.name !== 'UNKNOWN_TOPIC_OR_PARTITION' || this.#isEnding) continue
      this.#context.warn(missingTopic(group, name))
    }
  }

  #fail(error: unknown): void {
    this.#failure ??= { error }
    this.#wake()
  }

  async *#deliver(arrived: Arrived): AsyncGenerator<ReceivedRecord, void> {
    const { owned, response, fromOffset, signal, done } = arrived
    try {
      for (const record of recordsOf(response, owned, { fromOffset })) {
        while (this.#revoking !== null) await this.#revoking
        if (signal.aborted || this.#isEnding || this.#failure !== null) return
        this.#inHand.take()
        owned.delivered = record.offset + 1
        yield record
        owned.finished = owned.delivered
        this.#inHand.putDown()
      }
      if (!signal.aborted) owned.pass(response.nextOffset)
    } finally {
      done()
    }
  }

  #stopReading(): void {
    for (const owned of this.#owned.values()) owned.stop()
    for (const { done } of this.#arrived.splice(0)) done()
  }

  /** After an interruption, the member keeps the partitions that it gets back untouched. */
  #dropLost({ partitions }: ConsumerAssignment): OwnedPartition[] {
    const assigned = new Map(partitions.map((one) => [keyOf(one), one]))
    return [...this.#owned].flatMap(([key, owned]) => {
      const now = assigned.get(key)
      if (now?.topicId === owned.topicId && owned.continuesAt(now)) return []
      this.#owned.delete(key)
      return [owned]
    })
  }

  async #adopt(link: GroupLink, assignment: ConsumerAssignment, lost: OwnedPartition[]) {
    const { number, partitions } = assignment
    const isCurrent = () => link.isOpen && !this.#isEnding
    await this.#revoke(lost, () => this.#tellRevoked(lost, true))
    if (!isCurrent()) return
    const ids = new Map(partitions.map((one) => [keyOf(one), one.topicId]))
    const revoked = [...this.#owned.values()].filter((one) => ids.get(keyOf(one)) !== one.topicId)
    for (const owned of revoked) owned.stop()
    await this.#revoke(revoked, async () => {
      if (isCurrent()) await this.#tellRevoked(revoked, false)
    })
    if (!isCurrent()) return
    if (revoked.length > 0) await this.#commitFinished()
    if (!isCurrent()) return
    for (const owned of revoked) this.#owned.delete(keyOf(owned))
    const added = partitions.filter((one) => !this.#owned.has(keyOf(one)))
    for (const one of added) this.#owned.set(keyOf(one), this.#own(one))
    if (added.length > 0) await this.#call(() => this.#options.onAssigned?.(namesOf(added)))
    if (!isCurrent()) return
    for (const owned of this.#owned.values()) owned.start()
    link.adopt(number)
  }

  /** Runs `tell` between two records, so that onRevoked never meets work that is half done. */
  async #revoke(partitions: readonly OwnedPartition[], tell: () => Promise<void>): Promise<void> {
    if (partitions.length === 0) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#revoking = promise
    try {
      if (this.#inHand.isTaken) await this.#inHand.finished()
      await this.#call(tell)
    } finally {
      this.#revoking = null
      resolve()
    }
  }

  async #call(callback: () => unknown): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#calling = promise
    try {
      await callback()
    } finally {
      this.#calling = null
      resolve()
    }
  }

  async #tellRevoked(partitions: readonly OwnedPartition[], isLost: boolean): Promise<void> {
    const untold = partitions.filter(({ isRevoked }) => !isRevoked)
    for (const owned of untold) owned.isRevoked = true
    if (untold.length > 0) await this.#options.onRevoked?.(namesOf(untold), { isLost })
  }

  #own(assigned: AssignedPartition): OwnedPartition {
    // The topic may have more partitions than the client knows.
    this.#context.topics.forget(assigned.topic)
    return new OwnedPartition(assigned, {
      ...this.#options,
      ...this.#context,
      isCommittedOnly: this.#options.isolation === 'read_committed',
      onArrived: (arrived) => {
        this.#arrived.push(arrived)
        this.#wake()
      },
      onFailure: (error) => this.#fail(error),
    })
  }

  #ownerOf(record: Place): OwnedPartition {
    if (!Number.isSafeInteger(record?.offset) || record.offset < 0) {
      throw new SamsaError('INVALID_REQUEST', 'commit takes a record, or an array of records')
    }
    const owned = this.#owned.get(keyOf(record))
    if (owned === undefined) throw notOwned(record)
    return owned
  }

  /** Never rejects: after a failure, records are only delivered again. */
  async #commitFinished(): Promise<void> {
    if (!this.#options.autoCommit) return
    const offsets: Offsets = Array.from(this.#owned.values(), (one) => [one, one.finished])
    await this.#commit(offsets).catch((error: unknown) => this.#warnOf(error))
  }

  #warnOf(cause: unknown): void {
    if (this.#left.signal.aborted) return
    this.#context.warn(commitFailed(this.#options.group, errorOfCall(cause).message))
  }

  #commit(offsets: Offsets): Promise<void> {
    const options = { timeoutMs: this.#context.requestTimeoutMs, signal: this.#left.signal }
    const committed = this.#committing.then(() => withRetries(options, () => this.#send(offsets)))
    this.#committing = committed.catch(() => undefined)
    return committed
  }

  /** An offset never moves back. */
  async #send(offsets: Offsets): Promise<void> {
    const ascending = offsets.toSorted((one, other) => one[1] - other[1])
    const due = [...new Map(ascending)].filter(([owned, offset]) => offset > owned.committed)
    const [gone] = due.find(([owned]) => this.#owned.get(keyOf(owned)) !== owned) ?? []
    if (gone !== undefined) throw notOwned(gone)
    if (due.length === 0) return
    const { link } = this.#membership
    if (link === null) throw streamEnded()
    await link
      .commit(due.map(([{ topicId, partition }, offset]) => ({ topicId, partition, offset })))
      .catch((error: unknown) => {
        // The member joins again, and then knows whether it still has the partitions.
        throw isFenced(errorOfCall(error)) ? streamEnded() : error
      })
    for (const [owned, offset] of due) owned.committed = offset
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${partition}:${topic}`
}

function namesOf(partitions: readonly TopicPartition[]): TopicPartition[] {
  return partitions.map(({ topic, partition }) => ({ topic, partition }))
}

function notOwned({ topic, partition }: TopicPartition): SamsaError {
  const text = `${topic}-${partition} was taken from this member: its records are delivered again`
  return new SamsaError('REBALANCE_IN_PROGRESS', text)
}
