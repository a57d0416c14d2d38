// Carries out the frames of a client that has logged in, on its session. Owns its transactions. The
// RECEIPT of a SEND or COMMIT is a confirm: it is sent only when all queues have the message.

import { encodeFrame, type Frame, StompError } from '@samsa/proto/stomp/frame'
import type { Channel } from '../session/channel.ts'
import type { Transaction } from '../session/transaction.ts'
import type { Queue } from '../topology/model.ts'
import { type Destination, parseDestination, tempQueuePrefix } from './destinations.ts'
import { flagIn, required, short } from './headers.ts'
import { propertiesOf } from './messages.ts'
import { SharedQueues } from './shared-queues.ts'
import { type Connected, openChannel, Subscriptions, sendChannel } from './subscriptions.ts'

const transactionsMax = 100

export interface CommandOptions extends Connected {
  readonly queueNamed: (name: string) => Queue | undefined
  readonly end: () => void
}

/** A transaction of STOMP has a part on each channel that it uses, first that of its SENDs. */
type Parts = Map<Channel, Transaction>

const whyNotStored =
  'A queue is full or unavailable: send the message again later. ' +
  "If its topic refuses it, as for its size or schema, the node's log says why"

export class Commands {
  readonly #options: CommandOptions
  readonly #channel: Channel
  readonly #queues: SharedQueues
  readonly #subscriptions: Subscriptions
  readonly #transactions = new Map<string, Parts>()
  /** SENDs without a receipt that were not stored. */
  #refusedCount = 0
  readonly #countRefused = (isStored: boolean) => {
    if (!isStored) this.#refusedCount++
  }

  constructor(options: CommandOptions) {
    this.#options = options
    this.#channel = openChannel(options, sendChannel)
    this.#queues = new SharedQueues(options.queueNamed)
    this.#subscriptions = new Subscriptions(options, this.#queues)
  }

  /** The next frame must wait for the promise, if there is one. */
  run(frame: Frame): Promise<void> | void {
    const receipt = short('receipt', frame.headers.get('receipt'))
    const done = () => this.#respond(receipt)
    switch (frame.command) {
      case 'SEND':
        return this.#send(frame)
      case 'ACK':
      case 'NACK':
        this.#settle(frame)
        return done()
      case 'SUBSCRIBE':
        return this.#subscriptions.subscribe(frame).then(done)
      case 'UNSUBSCRIBE':
        return this.#unsubscribe(frame).then(done)
      case 'BEGIN':
        this.#begin(short('transaction', required(frame, 'transaction')))
        return done()
      case 'COMMIT':
        return this.#commit(frame).then(done)
      case 'ABORT':
        for (const part of this.#take(frame).values()) part.rollback()
        return done()
      case 'DISCONNECT':
        return this.#disconnect(receipt)
      default:
        throw new StompError('Bad command', `Could not interpret command ${frame.command}`)
    }
  }

  #respond(receipt: string | undefined): void {
    if (receipt === undefined) return
    this.#options.wire.send(encodeFrame('RECEIPT', [['receipt-id', receipt]]))
  }

  #send(frame: Frame): Promise<void> | void {
    const destination = parseDestination(required(frame, 'destination'))
    const replyTo = short('reply-to', frame.headers.get('reply-to'))
    if (replyTo?.startsWith(tempQueuePrefix) && !this.#subscriptions.queueOf(replyTo)) {
      return this.#subscriptions.subscribeToReplies(replyTo).then(() => this.#send(frame))
    }
    const { kind, routingKey: name } = destination
    if (kind !== 'queue' || this.#queues.isDeclared(name)) return this.#publish(frame, destination)
    const declared = this.#queues.declare(this.#channel, name, frame.headers)
    return declared.then(() => this.#publish(frame, destination))
  }

  #publish(frame: Frame, destination: Destination): Promise<void> | void {
    const { flow, isOpen } = this.#options.session
    if (!isOpen) return
    const room = flow.untilRoom()
    if (room !== null) return room.then(() => this.#publish(frame, destination))
    const { exchange, routingKey } = destination
    const properties = propertiesOf(frame.headers)
    if (properties.replyTo?.startsWith(tempQueuePrefix)) {
      properties.replyTo = this.#subscriptions.queueOf(properties.replyTo)
    }
    const receipt = frame.headers.get('receipt')
    let sizeBytes = frame.body.length
    for (const [name, value] of frame.headers) sizeBytes += name.length + value.length
    this.#within(frame, this.#channel).publish({
      message: { exchange, routingKey, properties, body: frame.body },
      sizeBytes,
      isMandatory: false,
      onOutcome:
        receipt === undefined ? this.#countRefused : (isStored) => this.#confirm(receipt, isStored),
    })
  }

  #confirm(receipt: string, isStored: boolean): void {
    if (isStored) return this.#respond(receipt)
    this.#options.fail(new StompError('Message not stored', whyNotStored), receipt)
  }

  #settle(frame: Frame): void {
    const { channel, tag, isMultiple } = this.#subscriptions.deliveryOf(frame)
    const refusal = flagIn(frame.headers, 'requeue') === false ? 'reject' : 'requeue'
    this.#within(frame, channel).settle(
      tag,
      isMultiple,
      frame.command === 'ACK' ? 'accept' : refusal,
    )
  }

  async #unsubscribe(frame: Frame): Promise<void> {
    const channel = await this.#subscriptions.unsubscribe(frame)
    for (const parts of this.#transactions.values()) parts.delete(channel)
  }

  async #disconnect(receipt: string | undefined): Promise<void> {
    await this.#channel.stored()
    // Clients take this receipt for that of all their frames.
    if (receipt !== undefined && this.#refusedCount > 0) {
      const detail = `${this.#refusedCount} of the SENDs without a receipt. ${whyNotStored}`
      return this.#options.fail(new StompError('Message not stored', detail), receipt)
    }
    await this.#options.session.close()
    this.#respond(receipt)
    this.#options.end()
  }

  #begin(id: string): void {
    if (this.#transactions.has(id)) throw badTransaction(`Transaction ${id} has begun already`)
    if (this.#transactions.size >= transactionsMax) {
      throw badTransaction(`A connection may have ${transactionsMax} open transactions`)
    }
    this.#transactions.set(id, new Map([[this.#channel, this.#channel.transaction()]]))
  }

  /** In order: nothing is acknowledged unless all that was sent is stored. */
  async #commit(frame: Frame): Promise<void> {
    for (const part of this.#take(frame).values()) await part.commit()
  }

  /** The channel itself, or its part of the frame's transaction. */
  #within({ headers }: Frame, channel: Channel): Channel | Transaction {
    const id = headers.get('transaction')
    if (id === undefined) return channel
    const parts = this.#partsOf(id)
    const part = parts.get(channel) ?? channel.transaction()
    parts.set(channel, part)
    return part
  }

  #take(frame: Frame): Parts {
    const id = required(frame, 'transaction')
    const parts = this.#partsOf(id)
    this.#transactions.delete(id)
    return parts
  }

  #partsOf(id: string): Parts {
    const parts = this.#transactions.get(id)
    if (parts === undefined) throw badTransaction(`Invalid transaction identifier: ${id}`)
    return parts
  }
}

function badTransaction(detail: string): StompError {
  return new StompError('Bad transaction', detail)
}
