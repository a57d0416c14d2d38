// Loads the main part of a feature when it is first used, so that an unused feature costs nothing.

import { BrokerError } from '../runtime/errors.ts'

/** Loads the code, and returns the function that creates the part. */
type Load<Part> = () => Promise<() => Part>

const nodeIsStopping = () => new BrokerError('BROKER_NOT_AVAILABLE', 'The node is stopping.')

export class OnFirstUse<Part extends { close(): Promise<void> | void }> {
  readonly #load: Load<Part>
  readonly #stoppingError: () => Error
  readonly #started = Promise.withResolvers<void>()
  #opening: Promise<Part> | null = null
  #part: Part | null = null
  #isClosed = false

  constructor(load: Load<Part>, stoppingError: () => Error = nodeIsStopping) {
    this.#load = load
    this.#stoppingError = stoppingError
  }

  /** Null until it has opened. */
  get part(): Part | null {
    return this.#part
  }

  get isRequested(): boolean {
    return this.#opening !== null
  }

  /** Until then the metadata describes an earlier process, or a cluster that is half restored. */
  get started(): Promise<void> {
    return this.#started.promise
  }

  start(): void {
    this.#started.resolve()
  }

  /** Waits for `start`. */
  open(): Promise<Part> {
    this.#opening ??= Promise.all([this.#load(), this.started]).then(([create]) => {
      if (this.#isClosed) throw this.#stoppingError()
      this.#part = create()
      return this.#part
    })
    return this.#opening
  }

  /** For the node's own use. Never rejects: a failure stops the node, unless it is stopping. */
  async openOr(onFault: (error: Error) => void): Promise<void> {
    await this.open().catch((error: Error) => this.#isClosed || onFault(error))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#started.resolve()
    await this.#part?.close()
  }
}
