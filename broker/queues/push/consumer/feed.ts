// The flow of messages from one partition to one consumer. Owns the credit that the leader has for
// it. To take credit back it cancels itself and starts again with a new id, so that messages on
// their way are ignored here and are ready again at the leader, in their order.

import { busyCreditBytesMax, creditBytesMax, creditMax } from '../limits.ts'
import type { ConsumerInfo, Grant } from '../messages.ts'
import type { QueueMessage } from '../types.ts'
import type { AttachedConsumer, Attachment } from './attachment.ts'

export interface FeedOwner {
  readonly info: Omit<ConsumerInfo, 'id'>
  readonly isOverrun: boolean
  /** The unsettled messages of its channel. */
  readonly lockCount: number
  /** Returns how much of the credit it gives; null if the consumer must not get more now. */
  reserve(count: number): number | null
  unreserve(count: number): void
  refill(): void
  deliver(message: QueueMessage, from: Attachment): void
}

export class Feed implements AttachedConsumer {
  info: ConsumerInfo
  readonly #owner: FeedOwner
  readonly #attachment: Attachment
  #hasDemand = false
  #received = 0
  #highestOffset = -1
  /** Locks do not know their sizes, so this stands for all. */
  #lastSizeBytes = 0
  /** Includes what is not sent yet. */
  #credit = { count: 0, sizeBytes: 0 }
  #unsent = { count: 0, sizeBytes: 0 }

  constructor(owner: FeedOwner, attachment: Attachment) {
    this.#owner = owner
    this.#attachment = attachment
    this.info = { ...owner.info, id: attachment.newId() }
    attachment.add(this)
  }

  /** Gives the leader the credit that it may have. Returns whether that allows more messages. */
  refill(): boolean {
    if (this.info.sharesCredit && !this.#hasDemand) return false
    const credit = this.#credit
    const count = this.#owner.reserve(creditMax - credit.count)
    const isBusy = this.#owner.lockCount * this.#lastSizeBytes > creditBytesMax
    const bytesMax = isBusy ? busyCreditBytesMax : creditBytesMax
    // Bytes alone are worth a message only when half of them are used.
    if (count === null || (count === 0 && credit.sizeBytes > bytesMax / 2)) return false
    const sizeBytes = Math.max(0, bytesMax - credit.sizeBytes)
    this.#unsent.count += count
    this.#unsent.sizeBytes += sizeBytes
    credit.count += count
    credit.sizeBytes += sizeBytes
    this.#attachment.grant(this)
    return count > 0
  }

  takeGrant(): Grant {
    const { count, sizeBytes } = this.#unsent
    this.#unsent = { count: 0, sizeBytes: 0 }
    return { id: this.info.id, received: this.#received, count, sizeBytes }
  }

  onMessage(message: QueueMessage, sizeBytes: number, isFifo: boolean): void {
    // Each consumer of a connection has its own credit, so credit alone does not bound its socket.
    if (this.#owner.isOverrun) return this.recall()
    this.#received++
    this.#credit.count--
    this.#credit.sizeBytes -= sizeBytes
    this.#lastSizeBytes = sizeBytes
    // It was on its way to another consumer. RabbitMQ promises the order of all that is unmarked.
    const isLate = isFifo && message.deliveryCount === 1 && message.offset < this.#highestOffset
    this.#highestOffset = Math.max(this.#highestOffset, message.offset)
    this.#owner.deliver(isLate ? { ...message, deliveryCount: 2 } : message, this.#attachment)
  }

  onDemand(hasDemand: boolean): void {
    this.#hasDemand = hasDemand
    if (hasDemand) this.#owner.refill()
    else if (this.#credit.count > 0) this.recall()
  }

  onDetached(): void {
    this.#reset()
    this.#owner.refill()
  }

  recall(): void {
    this.cancel()
    this.info = { ...this.#owner.info, id: this.#attachment.newId() }
    this.#attachment.add(this)
    this.#owner.refill()
  }

  cancel(): void {
    this.#attachment.cancel({ id: this.info.id, received: this.#received })
    this.#reset()
  }

  #reset(): void {
    this.#owner.unreserve(this.#credit.count)
    this.#hasDemand = false
    this.#received = 0
    this.#credit = { count: 0, sizeBytes: 0 }
    this.#unsent = { count: 0, sizeBytes: 0 }
  }
}
