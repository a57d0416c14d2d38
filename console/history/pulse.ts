// Finds out which brokers answer right now. Far cheaper than a survey, so it is checked whenever a
// survey is shown. The metadata alone does not tell: without a controller no broker is fenced.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { ConnectionError, TimeoutError } from '@samsa/kafka-client/errors'
import { version } from '@samsa/kafka-client/version'
import { promptResponseMs } from '../limits.ts'

const software = { clientSoftwareName: 'samsa', clientSoftwareVersion: version() }

export class Pulse {
  readonly #cluster: Cluster
  readonly #onChange: () => void
  /** Brokers that did not answer their last request. */
  readonly #silent = new Set<number>()
  readonly #pending = new Map<number, Promise<void>>()
  #checking: Promise<ReadonlySet<number>> | undefined
  #known: string | undefined

  /** `onChange` is called when a broker has joined, left, fallen silent or answers again. */
  constructor(cluster: Cluster, onChange: () => void) {
    this.#cluster = cluster
    this.#onChange = onChange
  }

  /** The brokers that the metadata lists although they do not answer. Throws if none answers. */
  silentBrokers(): Promise<ReadonlySet<number>> {
    this.#checking ??= this.#check().finally(() => {
      this.#checking = undefined
    })
    return this.#checking
  }

  async #check(): Promise<ReadonlySet<number>> {
    await this.#cluster.refresh([])
    const ids = this.#cluster.brokers.map(({ id }) => id)
    for (const id of this.#silent) if (!ids.includes(id)) this.#silent.delete(id)
    // A broker that is known to be silent is asked again, but nobody waits for it.
    const pending = ids.map((id) => ({ id, response: this.#call(id) }))
    await Promise.all(
      pending.filter(({ id }) => !this.#silent.has(id)).map(({ response }) => response),
    )
    const state = ids.map((id) => `${id} ${this.#silent.has(id)}`).join()
    if (this.#known !== undefined && state !== this.#known) this.#onChange()
    this.#known = state
    return new Set(this.#silent)
  }

  /** Never rejects. */
  #call(id: number): Promise<void> {
    const options = { lane: 'pulse', timeoutMs: promptResponseMs }
    const response =
      this.#pending.get(id) ??
      this.#cluster
        .toBroker(id, 'apiVersions', software, options)
        .then(
          () => false,
          // Any other error is a response, and the survey reports it.
          (error: unknown) => error instanceof ConnectionError || error instanceof TimeoutError,
        )
        .then((isSilent) => {
          this.#pending.delete(id)
          if (isSilent) this.#silent.add(id)
          else this.#silent.delete(id)
        })
    this.#pending.set(id, response)
    return response
  }
}
