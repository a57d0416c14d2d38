// The example feature on a broker, which must lead its topic. A client gets each note's offset.

import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { createInternalTopic } from '@samsa/broker/config/create-internal-topic'
import type { FeatureContext, FeatureService } from '@samsa/broker/features/feature'
import { InternalTopic } from '@samsa/broker/partition/io/internal-topic'
import { config as notesConfig, topic } from './config.ts'

export class NotesService implements FeatureService {
  readonly #node: FeatureContext
  readonly #sockets = new Set<Socket>()

  constructor(node: FeatureContext) {
    this.#node = node
  }

  async add(note: string): Promise<number> {
    const { config, controller, metadata, replicas } = this.#node
    const find = () => metadata().topicsByName.get(topic)
    if (find() === undefined) await createInternalTopic(topic, config(), controller)
    const record = {
      key: Buffer.alloc(0),
      value: Buffer.from(config().of(notesConfig).prefix + note),
    }
    return new InternalTopic(find, replicas).append(0, [record], { timestampMs: Date.now() })
  }

  accept(socket: Socket): void {
    this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)))
    const serve = async () => {
      for await (const line of createInterface(socket)) socket.write(`${await this.add(line)}\n`)
    }
    serve().catch((error: Error) => socket.end(`${error.message}\n`))
  }

  async close(): Promise<void> {
    this.disconnectAll()
  }

  disconnectAll(): void {
    for (const socket of this.#sockets) socket.destroy()
  }
}
