// Another live broker: the copy of its soft definitions, and the updates that bring it ours. One
// update is under way at a time, and is repeated until it is answered, so a lost stream loses
// nothing. An object lasts as long as both processes are unfenced.

import { encodeRecord } from '@samsa/controller/records/record'
import {
  type Definition,
  decodeDefinition,
  definitionKey,
} from '@samsa/controller/topology/definitions'
import type { Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { pause } from '../../../runtime/pause.ts'
import { retryMs, updateDefinitionsMax } from './limits.ts'

export interface Update {
  /** The sender starts anew: what it has told is void, and it needs to be told everything. */
  readonly isFirst: boolean
  /** With this one the receiver has all. */
  readonly isLast: boolean
  readonly removedKeys: readonly string[]
  readonly bytes: readonly Buffer[]
}

export interface PeerOptions {
  readonly incarnationId: string
  readonly timers: Timers
  /** This broker's soft definitions. */
  readonly own: ReadonlyMap<string, Definition>
  /** Counts this broker's changes, and the stored ones that it has seen. */
  version(): number
  /** Resolves once the other broker has the update and this broker's metadata. */
  send(update: Update): Promise<void>
  onProgress(): void
}

export class Peer {
  readonly #options: PeerOptions
  readonly incarnationId: string
  readonly definitions = new Map<string, Definition>()
  /** Whether `definitions` is complete. */
  isKnown = false
  /** The version of this broker that the other one has. */
  confirmed = -1
  /** Why the last update failed. */
  problem = 'no answer'
  #unsent: Set<string>
  #isFirst = true
  #isDue = false
  #isSending = false
  #isClosed = false
  #received = -1

  constructor(options: PeerOptions) {
    this.#options = options
    this.incarnationId = options.incarnationId
    this.#unsent = new Set(options.own.keys())
  }

  /** Sends an update, with the present state of these keys. */
  report(keys: Iterable<string> = []): void {
    for (const key of keys) this.#unsent.add(key)
    this.#isDue = true
    if (this.#isSending) return
    this.#isSending = true
    // Later, so that a queue goes together with its bindings. It never rejects.
    queueMicrotask(() => void this.#sendAll())
  }

  /** Returns the keys that may have changed. */
  receive({ isFirst, isLast, removedKeys, bytes }: Update, sequence: number): string[] {
    if (sequence <= this.#received) {
      throw new BrokerError('INVALID_REQUEST', 'a later update has overtaken this one')
    }
    this.#received = sequence
    const keys = [...(isFirst ? this.definitions.keys() : removedKeys)]
    for (const key of keys) this.definitions.delete(key)
    for (const definition of bytes.map(decodeDefinition)) {
      const key = definitionKey(definition)
      this.definitions.set(key, definition)
      keys.push(key)
    }
    this.isKnown = isLast || (this.isKnown && !isFirst)
    if (isFirst) this.report(this.#options.own.keys())
    return keys
  }

  close(): void {
    this.#isClosed = true
  }

  async #sendAll(): Promise<void> {
    const options = this.#options
    const { own } = options
    while (this.#isDue && !this.#isClosed) {
      const keys = [...this.#unsent].slice(0, updateDefinitionsMax)
      for (const key of keys) this.#unsent.delete(key)
      const [version, isLast] = [options.version(), this.#unsent.size === 0]
      this.#isDue = !isLast
      try {
        await options.send({
          isFirst: this.#isFirst,
          isLast,
          removedKeys: keys.filter((key) => !own.has(key)),
          bytes: keys.flatMap((key) => own.get(key) ?? []).map(encodeRecord),
        })
        this.#isFirst = false
        if (isLast) this.confirmed = version
        options.onProgress()
      } catch (error) {
        this.problem = error instanceof Error ? error.message : String(error)
        this.report(keys)
        // Removals must not pile up for a broker that cannot be reached.
        this.#isFirst ||= this.#unsent.size > 2 * own.size + updateDefinitionsMax
        if (this.#isFirst) this.#unsent = new Set(own.keys())
        await pause(options.timers, retryMs)
      }
    }
    this.#isSending = false
  }
}
