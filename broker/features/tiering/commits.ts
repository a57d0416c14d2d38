// Sends the changes of remote logs to the controller, many in one request.

import type { RemoteChange } from '@samsa/controller/bucket/fields'
import { ControllerError } from '@samsa/controller/errors'
import { BrokerError } from '../../runtime/errors.ts'
import type { TieringContext } from './context.ts'
import { commitGatherMs, commitsPerRequestMax } from './limits.ts'

interface Waiting extends PromiseWithResolvers<void> {
  readonly change: RemoteChange
}

export class Commits {
  readonly #context: TieringContext
  readonly #brokerEpoch: () => number
  readonly #waiting: Waiting[] = []
  #isSending = false

  constructor(context: TieringContext, brokerEpoch: () => number) {
    this.#context = context
    this.#brokerEpoch = brokerEpoch
  }

  /** Rejects with a BrokerError that clients retry. */
  commit(change: Omit<RemoteChange, 'isLast'>, { isLast = false } = {}): Promise<void> {
    const waiting = { ...Promise.withResolvers<void>(), change: { ...change, isLast } }
    this.#waiting.push(waiting)
    // Its errors go to those who wait.
    if (!this.#isSending) void this.#sendAll()
    return waiting.promise
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true
    while (this.#waiting.length > 0) {
      await this.#context.store.pause(commitGatherMs)
      const some = this.#waiting.splice(0, commitsPerRequestMax)
      await this.#send(some).catch((error: unknown) => {
        const isKnown = error instanceof ControllerError
        const reported = isKnown ? new BrokerError('REQUEST_TIMED_OUT', error.message) : error
        for (const { reject } of some) reject(reported)
      })
    }
    this.#isSending = false
  }

  async #send(some: readonly Waiting[]): Promise<void> {
    const { controller, nodeId: brokerId } = this.#context
    const changes = some.map(({ change }) => change)
    const request = { brokerId, brokerEpoch: this.#brokerEpoch(), changes }
    const errors = await controller.commitUploads(request)
    for (const [index, { resolve, reject }] of some.entries()) {
      const error = errors[index]
      const why = error === 'INVALID_UPDATE_VERSION' ? 'upgrade all nodes first' : error
      if (error === 'NONE') resolve()
      else reject(new BrokerError('NOT_LEADER_OR_FOLLOWER', `the controller has refused: ${why}`))
    }
  }
}
