// A node's use of one partition of a queue. Owns all that must outlive a leader or a link to it:
// consumers, locks, outcomes that are not stored yet, and unanswered requests. Tells the leader all
// of it at the start of a session, and then the changes of each iteration of the event loop.

import { assertNever } from '../../../runtime/assert.ts'
import type { Clock } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { InFlightSet } from '../../../runtime/in-flight-map.ts'
import { atIterationEnd } from '../../../runtime/iteration-end.ts'
import type {
  Address,
  Changes,
  ConsumerInfo,
  Grant,
  Progress,
  PushLink,
  Reply,
  Request,
  SessionEvent,
  Settlement,
} from '../messages.ts'
import { messagesOf, readBundle } from '../record-bundle.ts'
import type { QueueMessage } from '../types.ts'

/** A consumer, as one partition sees it. */
export interface AttachedConsumer {
  readonly info: ConsumerInfo
  /** Returns the credit that was given since the last call. */
  takeGrant(): Grant
  onMessage(message: QueueMessage, sizeBytes: number, isFifo: boolean): void
  onDemand(hasDemand: boolean): void
  /** The leader no longer has its credit. */
  onDetached(): void
}

export interface AttachmentOptions {
  /** Returns null while there is no leader. */
  readonly linkToLeader: (partition: number) => PushLink | null
  /** It needs ticks from now on, until one finds it no longer busy. */
  readonly onBusy: () => void
  readonly clock: Clock
}

interface Pending {
  readonly request: Request
  readonly deadlineMs: number
  readonly onReply: (reply: Reply) => void
  readonly reject: (error: BrokerError) => void
}

type Held = { readonly offset: number }

function noChanges(): Changes {
  const settled = { accept: [], reject: [], defer: [], requeue: [], unseen: [] }
  return { added: [], cancelled: [], settled, grants: [], requests: [] }
}

export class Attachment {
  readonly address: Address
  readonly #options: AttachmentOptions
  readonly #consumers = new Map<number, AttachedConsumer>()
  readonly #granting = new Set<AttachedConsumer>()
  readonly #locks = new InFlightSet<Held>()
  readonly #requests = new Map<number, Pending>()
  /** Outcomes that were sent, by the sequence of their update. */
  readonly #unstored = new Map<number, Changes['settled']>()
  /** Those who wait until the update with a sequence is stored. */
  readonly #waiting = new Map<number, PromiseWithResolvers<void>>()
  #session: { readonly id: number; readonly link: PushLink } | null = null
  #changes = noChanges()
  #isFlushDue = false
  #hasOutcomes = false
  #hadConsumer = false
  #graceEndMs = 0
  #sequence = 0
  #lastId = 0

  constructor(address: Address, options: AttachmentOptions) {
    this.address = address
    this.#options = options
    this.#join()
  }

  newId(): number {
    return ++this.#lastId
  }

  add(consumer: AttachedConsumer): void {
    this.#hadConsumer = true
    this.#consumers.set(consumer.info.id, consumer)
    this.#change()?.added.push(consumer.info)
  }

  cancel(progress: Progress): void {
    const consumer = this.#consumers.get(progress.id)
    if (consumer !== undefined) this.#granting.delete(consumer)
    this.#consumers.delete(progress.id)
    this.#change()?.cancelled.push(progress)
  }

  expectReturnUntil(endMs: number): void {
    this.#graceEndMs = endMs
  }

  grant(consumer: AttachedConsumer): void {
    this.#granting.add(consumer)
    this.#change()
  }

  hold(lock: Held): void {
    this.#locks.add(lock)
  }

  settle(lock: Held, settlement: Settlement): void {
    this.#locks.delete(lock)
    this.#changes.settled[settlement].push(lock.offset)
    this.#hasOutcomes = true
    this.#change()
  }

  /** `read` runs as the reply arrives, so that no session can begin without what it adds. */
  request<T>(request: Request, timeoutMs: number, read: (reply: Reply) => T): Promise<T> {
    const id = this.newId()
    const deadlineMs = this.#options.clock.monotonicMs() + timeoutMs
    this.#change()?.requests.push({ ...request, id })
    return new Promise((resolve, reject) => {
      const onReply = (reply: Reply) => resolve(read(reply))
      this.#requests.set(id, { request, deadlineMs, onReply, reject })
    })
  }

  /** Resolves when the leader has all changes so far, and has stored the outcomes. */
  stored(): Promise<void> {
    if (!this.#hasUnstored) return Promise.resolve()
    const waiting = this.#waiting.get(this.#sequence + 1) ?? Promise.withResolvers<void>()
    this.#waiting.set(this.#sequence + 1, waiting)
    this.#hasOutcomes = true
    this.#change()
    return waiting.promise
  }

  get isBusy(): boolean {
    return this.#session === null || this.#requests.size > 0 || this.#hasUnstored
  }

  get #hasUnstored(): boolean {
    return this.#isFlushDue || this.#hasOutcomes || this.#unstored.size > 0
  }

  /** Returns null without a session: the next one begins with the whole state. */
  #change(): Changes | null {
    if (this.#session === null) return null
    if (!this.#isFlushDue) atIterationEnd(() => this.#flush(null))
    this.#isFlushDue = true
    return this.#changes
  }

  #flush(claims: readonly number[] | null): void {
    this.#isFlushDue = false
    if (this.#session === null) return
    this.#options.onBusy()
    const changes = this.#changes
    for (const consumer of this.#granting) changes.grants.push(consumer.takeGrant())
    this.#granting.clear()
    const sequence = this.#hasOutcomes ? ++this.#sequence : 0
    if (sequence > 0) this.#unstored.set(sequence, changes.settled)
    this.#hasOutcomes = false
    this.#changes = noChanges()
    const graceMs = Math.max(0, this.#graceEndMs - this.#options.clock.monotonicMs())
    const hadConsumer = this.#hadConsumer
    const update = { session: this.#session.id, claims, sequence, hadConsumer, graceMs }
    this.#session.link.send({ type: 'update', ...this.address, ...update, ...changes })
  }

  #join(): void {
    this.#options.onBusy()
    this.#options.linkToLeader(this.address.partition)?.send({ type: 'join', ...this.address })
  }

  /** Answers the leader's `ask`. */
  attach(session: number, link: PushLink): void {
    if (this.#session?.id === session) return
    this.#detach()
    // What was requeued is not claimed, which frees it: another node may hold it by now.
    const outcomes = [...this.#unstored.values(), this.#changes.settled]
    const accept = outcomes.flatMap((settled) => settled.accept)
    const reject = outcomes.flatMap((settled) => settled.reject)
    this.#hasOutcomes ||= this.#unstored.size > 0
    this.#unstored.clear()
    this.#changes = {
      ...noChanges(),
      added: Array.from(this.#consumers.values(), ({ info }) => info),
      settled: { accept, reject, defer: [], requeue: [], unseen: [] },
      requests: Array.from(this.#requests, ([id, { request }]) => ({ ...request, id })),
    }
    this.#session = { id: session, link }
    this.#flush(Array.from(this.#locks, ({ offset }) => offset).concat(accept, reject))
  }

  #detach(): void {
    if (this.#session === null) return
    this.#session = null
    for (const consumer of this.#consumers.values()) consumer.onDetached()
  }

  /** Call when the leader has changed. */
  rejoin(): void {
    this.#detach()
    this.#join()
  }

  onLost(link: PushLink): void {
    if (this.#session?.link === link) this.rejoin()
  }

  onEvent(link: PushLink, event: SessionEvent & { readonly session: number }): void {
    if (event.session !== this.#session?.id || link !== this.#session.link) return
    switch (event.type) {
      case 'deliver':
        return readBundle(event, this.address.partition, (message, id, sizeBytes) => {
          this.#consumers.get(id)?.onMessage(message, sizeBytes, event.isFifo)
        })
      case 'reply':
        return this.#onReply(event.id, event)
      case 'demand':
        return this.#consumers.get(event.id)?.onDemand(event.hasDemand)
      case 'stored':
        return this.#onStored(event.sequence)
      case 'ended':
        return this.rejoin()
      default:
        assertNever(event)
    }
  }

  #onReply(id: number, reply: Reply): void {
    const pending = this.#requests.get(id)
    this.#requests.delete(id)
    pending?.onReply(reply)
    // The request has only kept the place for the consumer that `onReply` adds.
    if (pending?.request.type === 'consume') this.cancel({ id, received: 0 })
    if (pending !== undefined || !reply.isLocked) return
    for (const message of messagesOf(reply, 0)) this.settle(message, 'unseen')
  }

  #onStored(sequence: number): void {
    for (const sent of this.#unstored.keys()) {
      if (sent > sequence) break
      this.#unstored.delete(sent)
    }
    for (const [awaited, { resolve }] of this.#waiting) {
      if (awaited > sequence) break
      this.#waiting.delete(awaited)
      resolve()
    }
  }

  /** Returns false if it was no longer needed, and has left. */
  tick(queueName: string): boolean {
    for (const [id, { deadlineMs, reject }] of this.#requests) {
      if (this.#options.clock.monotonicMs() < deadlineMs) continue
      this.#requests.delete(id)
      this.cancel({ id, received: 0 })
      const text = `queue '${queueName}' has no leader that answers: check its nodes, and try again`
      reject(new BrokerError('LEADER_NOT_AVAILABLE', text))
    }
    const uses = this.#consumers.size + this.#locks.size + this.#requests.size
    const isNeeded = uses > 0 || this.#hasUnstored
    if (this.#session === null) {
      this.#join()
      // The next leader of an auto-delete queue must learn that there was a consumer.
      return isNeeded || this.#hadConsumer
    }
    const { id: session, link } = this.#session
    if (!isNeeded) link.send({ type: 'leave', ...this.address, session })
    return isNeeded
  }

  /** The queue was deleted, or the node stops. */
  close(error: BrokerError): void {
    this.#session = null
    for (const { reject } of this.#requests.values()) reject(error)
    this.#requests.clear()
    this.#onStored(Number.POSITIVE_INFINITY)
  }
}
