// The stream that makes a consumer a member of its group: it brings assignments, and takes commits.
// The broker sends the heartbeats, and removes the member soon after the stream has ended.

import type { ClientDuplexStream } from '@grpc/grpc-js'
import { setTimeout } from '@samsa/base/timers'
import { openBidiStream } from '@samsa/proto/grpc/calls'
import {
  type ConsumerAssignment,
  type ConsumerRequestInit,
  type ConsumerResponse,
  type OffsetToCommitInit,
  Storage,
} from '@samsa/proto/grpc/gen/storage'
import type { Connections } from './connections.ts'
import { errorOfCall, errorOfFailure, SamsaError } from './errors.ts'
import { joinTimeoutMs, silenceMsMax } from './limits.ts'

/** Offsets in a message; keeps it below the broker's limit for a request. */
const offsetsAtOnce = 2_000

export class GroupLink {
  /** Resolves with the reason when the stream has ended. */
  readonly ended: Promise<SamsaError>
  readonly #stream: ClientDuplexStream<ConsumerRequestInit, ConsumerResponse>
  readonly #waiting = new Map<number, PromiseWithResolvers<void>>()
  #nextId = 1
  #isOpen = true

  constructor(
    { connections, route }: { readonly connections: Connections; readonly route: string },
    joining: ConsumerRequestInit,
    onAssignment: (assignment: ConsumerAssignment) => void,
  ) {
    const stream = openBidiStream(connections.to(route), Storage.joinConsumerGroup)
    this.#stream = connections.own(stream)
    const silence = setTimeout(() => stream.cancel(), joinTimeoutMs)
    stream.on('data', ({ assignment, result }: ConsumerResponse) => {
      clearTimeout(silence)
      if (assignment !== null && this.#isOpen) onAssignment(assignment)
      if (result === null) return
      const waiting = this.#waiting.get(result.id)
      this.#waiting.delete(result.id)
      if (result.error === null) waiting?.resolve()
      else waiting?.reject(errorOfFailure(result.error))
    })
    this.ended = new Promise((resolve) => {
      const end = (error: SamsaError) => {
        clearTimeout(silence)
        this.#isOpen = false
        for (const { reject } of this.#waiting.values()) reject(error)
        this.#waiting.clear()
        resolve(error)
      }
      stream.on('error', (error) => end(errorOfCall(error)))
      stream.on('end', () => end(streamEnded()))
    })
    stream.write(joining)
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Says that the member has stopped reading the partitions which that assignment lacks. */
  adopt(number: number): void {
    if (this.#isOpen) this.#stream.write({ adopted: number })
  }

  async commit(offsets: readonly OffsetToCommitInit[]): Promise<void> {
    for (let from = 0; from < offsets.length; from += offsetsAtOnce) {
      if (!this.#isOpen) throw streamEnded()
      const [id, waiting] = [this.#nextId++, Promise.withResolvers<void>()]
      this.#waiting.set(id, waiting)
      this.#stream.write({ commit: { id, offsets: offsets.slice(from, from + offsetsAtOnce) } })
      const silence = setTimeout(() => this.#stream.cancel(), silenceMsMax)
      await waiting.promise.finally(() => clearTimeout(silence))
    }
  }

  /** Resolves when the member has left the group, or after the timeout. */
  async leave(timeoutMs: number): Promise<void> {
    if (this.#isOpen) this.#stream.end({ leaves: true })
    this.#isOpen = false
    const timer = setTimeout(() => this.#stream.cancel(), timeoutMs)
    await this.ended
    clearTimeout(timer)
  }
}

export function streamEnded(): SamsaError {
  const text = "the connection to the group's coordinator has ended"
  return new SamsaError('NETWORK_EXCEPTION', text, { retriable: true })
}
