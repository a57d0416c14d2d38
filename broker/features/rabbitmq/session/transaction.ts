// Collects publishes and acknowledgements until a commit. As in RabbitMQ, that is not atomic over
// queues. The acknowledgements count only once the messages are stored, so a failure loses nothing.

import { decodeMessage, encodeMessage } from '@samsa/proto/amqp/message'
import type { Outcome } from '../../../queues/push/types.ts'
import { isTurnOver, nextTurn } from '../../../runtime/turns.ts'
import { preconditionFailed } from '../errors.ts'
import type { SessionContext } from './context.ts'
import { messageOverheadBytes } from './limits.ts'
import type { Publishes } from './publishes.ts'
import type { Publish } from './types.ts'
import type { Unacked, Unsettled } from './unacked.ts'

interface ChannelParts {
  readonly session: SessionContext
  readonly publishes: Publishes
  readonly unacked: Unacked
  /** Those that hold messages, which the channel rolls back when it closes. */
  readonly open: Set<Transaction>
}

export class Transaction {
  readonly #channel: ChannelParts
  /** Copies: a view would keep all that the socket read with it. */
  readonly #messages: (Omit<Publish, 'message'> & { readonly bytes: Buffer })[] = []
  readonly #settles: { readonly taken: Unsettled[]; readonly outcome: Outcome }[] = []

  constructor(channel: ChannelParts) {
    this.#channel = channel
  }

  publish({ message, ...options }: Publish): void {
    const { session, publishes, open } = this.#channel
    const bytes = encodeMessage(publishes.checked(message))
    if (
      !session.node.uncommitted.tryTake(
        session.actor.principal,
        bytes.length + messageOverheadBytes,
      )
    ) {
      throw preconditionFailed("open transactions fill this node's memory for them: commit sooner")
    }
    this.#messages.push({ ...options, bytes })
    open.add(this)
  }

  settle(tag: number, isMultiple: boolean, outcome: Outcome): void {
    const taken = this.#channel.unacked.take(tag, isMultiple)
    if (taken.length > 0) this.#settles.push({ taken, outcome })
  }

  async commit(): Promise<void> {
    const { session, publishes, open } = this.#channel
    // A commit that has begun goes on if the channel closes.
    open.delete(this)
    let refusedCount = 0
    try {
      for (const { bytes, ...options } of this.#messages) {
        if (session.flow.isPaused) await session.flow.resumed()
        else if (isTurnOver()) await nextTurn()
        for (let room = session.flow.untilRoom(); room; room = session.flow.untilRoom()) await room
        const onOutcome = (isStored: boolean) => {
          if (!isStored) refusedCount++
          options.onOutcome?.(isStored)
        }
        // Its exchange, the right to it, or this node's knowledge of the routes may have gone.
        publishes.send(publishes.checked(decodeMessage(bytes)), { ...options, onOutcome })
      }
      await publishes.stored()
      if (refusedCount > 0) throw preconditionFailed('partial tx completion')
      for (const { taken, outcome } of this.#settles.splice(0)) {
        for (const { lock } of taken) lock.settle(outcome)
      }
    } finally {
      this.rollback()
    }
  }

  /** The deliveries are unacknowledged again, not requeued. */
  rollback(): void {
    const { session, unacked, open } = this.#channel
    for (const { bytes } of this.#messages.splice(0)) {
      session.node.uncommitted.give(session.actor.principal, bytes.length + messageOverheadBytes)
    }
    unacked.restore(this.#settles.splice(0).flatMap(({ taken }) => taken))
    open.delete(this)
  }
}
