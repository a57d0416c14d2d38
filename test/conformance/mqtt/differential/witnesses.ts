// A barrier for what Samsa does for clients that are not connected. Each node has a persistent
// client in each shard of the sessions, whose requests queue behind the work that the node has
// given that shard. Sequences that run side by side share a round.

import { clientKey, shardOf } from '../../../../broker/features/mqtt/session/protocol.ts'
import { sessionPartitions } from '../../../../broker/features/mqtt/topics.ts'
import { Observer, quietId } from './observer.ts'

export class Witnesses {
  readonly #observers: Observer[] = []
  #running = Promise.resolve()
  #next: Promise<void> | null = null

  async connect(ports: readonly number[]): Promise<void> {
    let count = 0
    for (const port of ports) {
      for (let shard = 0; shard < sessionPartitions; shard++) {
        do count++
        while (shardOf(clientKey(`witness${count}`)) !== shard)
        const observer = new Observer(port, 4, '~')
        this.#observers.push(observer)
        observer.send({ cmd: 'connect', clientId: `witness${count}`, clean: false })
        if ((await observer.respond('connack')) !== 0) throw new Error('a witness was refused')
      }
    }
  }

  /** Closed connections are known to their shards, wills are in the log, and the log is matched. */
  settle(): Promise<void> {
    this.#next ??= this.#running.then(() => {
      this.#next = null
      this.#running = this.#round()
      return this.#running
    })
    return this.#next
  }

  async #round(): Promise<void> {
    const rounds = this.#observers.map(async (observer) => {
      // QoS 2 takes the way of wills.
      const flags = { qos: 2, dup: false, retain: false, messageId: quietId } as const
      const publish = { cmd: 'publish', topic: 'end/witness', payload: '', ...flags } as const
      observer.send(publish, { cmd: 'pubrel', messageId: quietId })
      await observer.roundTrip()
      if (observer.isClosed) throw new Error('a witness was disconnected')
    })
    await Promise.all(rounds)
  }

  close(): void {
    for (const observer of this.#observers) observer.destroy()
  }
}
