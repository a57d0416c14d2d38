// The queues that a connection has declared as `/queue/NAME`. As in RabbitMQ only its first SEND or
// SUBSCRIBE declares, so later frames need not repeat the queue's properties.

import type { Headers } from '@samsa/proto/stomp/frame'
import type { Channel } from '../session/channel.ts'
import type { Queue } from '../topology/model.ts'
import { sharedQueue } from './destinations.ts'

export class SharedQueues {
  readonly #queueNamed: (name: string) => Queue | undefined
  /** A queue keeps its store when its policy changes, but not when it is deleted and declared. */
  readonly #declared = new WeakSet<Queue['store']>()

  constructor(queueNamed: (name: string) => Queue | undefined) {
    this.#queueNamed = queueNamed
  }

  isDeclared(name: string): boolean {
    const queue = this.#queueNamed(name)
    return queue !== undefined && this.#declared.has(queue.store)
  }

  async declare(channel: Channel, name: string, headers: Headers): Promise<void> {
    if (this.isDeclared(name)) return
    await channel.declareQueue(sharedQueue(name, headers))
    const queue = this.#queueNamed(name)
    if (queue !== undefined) this.#declared.add(queue.store)
  }
}
