// A node with sockets, as a shard sees it during one round. All that is sent to it waits for the
// commit. Owns the flow control towards the node and each of its connections.

import type { Message } from '@samsa/proto/mqtt/message'
import { creditBytes, messageBytes, type Sender, type ToNode } from '../session/protocol.ts'
import { uncommittedBytesMax } from './limits.ts'
import type { WriteQueue } from './write-queue.ts'

interface FlowControlled {
  pump(): void
}

export class Peer {
  readonly sender: Sender<ToNode>
  readonly incarnationId: string
  /** By attachment id. */
  readonly routes = new Map<number, Route>()
  readonly #writes: WriteQueue
  readonly #stalled = new Set<FlowControlled>()
  #uncommittedBytes = 0

  constructor(sender: Sender<ToNode>, incarnationId: string, writes: WriteQueue) {
    this.sender = sender
    this.incarnationId = incarnationId
    this.#writes = writes
  }

  get #hasRoom(): boolean {
    return this.#uncommittedBytes < uncommittedBytesMax && this.sender.link.hasRoom
  }

  /** If not, it is pumped when there is. */
  hasRoomFor(pumped: FlowControlled): boolean {
    if (this.#hasRoom) return true
    this.#stalled.add(pumped)
    return false
  }

  send(id: number, item: ToNode, message?: Message, bytes = 0): void {
    this.#uncommittedBytes += bytes
    this.#writes.afterCommit(() => {
      this.#uncommittedBytes -= bytes
      this.sender.send(id, item, message)
      if (this.#stalled.size > 0) this.onRoom()
    })
  }

  onRoom(): void {
    for (const pumped of this.#stalled) {
      if (!this.#hasRoom) return
      this.#stalled.delete(pumped)
      pumped.pump()
    }
  }
}

/** The way to one attachment. */
export class Route {
  readonly peer: Peer
  readonly id: number
  readonly key: string
  readonly clientId: string
  readonly receiveMax: number
  credit = creditBytes
  /** A publish was put off. Later ones must not overtake it: the client will repeat them all. */
  isDeferred = false

  constructor(peer: Peer, to: Pick<Route, 'id' | 'key' | 'clientId' | 'receiveMax'>) {
    this.peer = peer
    this.id = to.id
    this.key = to.key
    this.clientId = to.clientId
    this.receiveMax = to.receiveMax
  }

  hasRoomFor(pumped: FlowControlled): boolean {
    return this.credit > 0 && this.peer.hasRoomFor(pumped)
  }

  send(item: ToNode, message?: Message): void {
    const bytes = message === undefined ? 0 : messageBytes(message)
    this.credit -= bytes
    this.peer.send(this.id, item, message, bytes)
  }

  end(reason: number, text: string): void {
    this.send({ type: 'end', reason, text })
  }
}
