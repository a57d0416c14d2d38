// Holds publishes, in order, while this node may lack routes because it is fenced or cut off. They
// would be confirmed without reaching their queues. A short pause thus closes no connection.

import { decodeMessage, encodeMessage, type Message } from '@samsa/proto/amqp/message'
import { MessagingError } from '../errors.ts'
import { budgetExcessMax } from '../publish/limits.ts'
import type { Publishing, PublishWaiter } from '../publish/publishing.ts'
import { heldBytesMax, heldMessagesMax } from '../topology/limits.ts'
import type { DefinitionStore } from '../topology/store.ts'

type Routes = Pick<DefinitionStore, 'isReady' | 'ready'>

export class PublishGate implements Publishing {
  readonly #publisher: Publishing
  readonly #routes: Routes
  readonly #onGivenUp: () => void
  /** Copies: a view would keep all that the socket read with it. */
  readonly #held: { vhost: string; bytes: Buffer; waiter: PublishWaiter }[] = []
  #heldBytes = 0
  #waiting: Promise<void> | null = null

  constructor(publisher: Publishing, routes: Routes, onGivenUp: () => void) {
    this.#publisher = publisher
    this.#routes = routes
    this.#onGivenUp = onGivenUp
  }

  get hasRoom(): boolean {
    const isFull = this.#heldBytes >= heldBytesMax || this.#held.length >= heldMessagesMax
    return !isFull && this.#publisher.hasRoom
  }

  get isOverfull(): boolean {
    return this.#heldBytes > budgetExcessMax * heldBytesMax || this.#publisher.isOverfull
  }

  whenRoom(action: () => void): void {
    if (this.#waiting === null) this.#publisher.whenRoom(action)
    // It never rejects.
    else void this.#waiting.then(() => this.whenRoom(action))
  }

  publish(vhost: string, message: Message, waiter: PublishWaiter): boolean {
    if (this.#waiting === null && this.#routes.isReady) {
      return this.#publisher.publish(vhost, message, waiter)
    }
    const bytes = encodeMessage(message)
    this.#held.push({ vhost, bytes, waiter })
    this.#heldBytes += bytes.length
    this.awaitRoutes()
    return true
  }

  /** Gives up, and refuses what it holds, if the routes do not return in time. */
  awaitRoutes(): void {
    this.#waiting ??= this.#routes.ready().then(
      () => this.#release(true),
      () => this.#release(false),
    )
  }

  #release(isReady: boolean): void {
    if (!isReady) this.#onGivenUp()
    // An outcome can let its connection publish more, which this loop then finds at the end.
    for (const { vhost, bytes, waiter } of this.#held) {
      try {
        if (isReady && this.#publisher.publish(vhost, decodeMessage(bytes), waiter)) continue
      } catch (error) {
        if (!(error instanceof MessagingError)) throw error
      }
      // Also without a route: it is too late to return the message.
      waiter.onOutcome(false)
    }
    this.#held.length = 0
    this.#heldBytes = 0
    this.#waiting = null
  }
}
