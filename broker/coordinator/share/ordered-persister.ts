// A Persister that initializes and deletes the state of a share partition in call order. Otherwise
// a call that is delayed by retries could change the state of a new group with the same name.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import { textOfKey } from './events.ts'
import type { Persister, SharePartitionKey } from './persister.ts'

type Outcome = Promise<KafkaErrorName | null>

export class OrderedPersister implements Persister {
  readonly #store: Persister
  /** The last unfinished initialize or delete of each share partition. */
  readonly #last = new Map<string, Outcome>()

  constructor(store: Persister) {
    this.#store = store
  }

  initialize(key: SharePartitionKey, state: Parameters<Persister['initialize']>[1]): Outcome {
    return this.#inOrder(key, () => this.#store.initialize(key, state))
  }

  delete(key: SharePartitionKey): Outcome {
    return this.#inOrder(key, () => this.#store.delete(key))
  }

  read(...args: Parameters<Persister['read']>): ReturnType<Persister['read']> {
    return this.#store.read(...args)
  }

  write(...args: Parameters<Persister['write']>): Outcome {
    return this.#store.write(...args)
  }

  readSummary(...args: Parameters<Persister['readSummary']>): ReturnType<Persister['readSummary']> {
    return this.#store.readSummary(...args)
  }

  #inOrder(key: SharePartitionKey, call: () => Outcome): Outcome {
    const text = textOfKey(key)
    const before = this.#last.get(text)
    const outcome = before === undefined ? call() : before.then(call, call)
    this.#last.set(text, outcome)
    const end = () => {
      if (this.#last.get(text) === outcome) this.#last.delete(text)
    }
    outcome.then(end, end)
    return outcome
  }
}
