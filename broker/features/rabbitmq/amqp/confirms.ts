// Publisher confirms: numbers a channel's publishes, and reports their outcomes once per iteration
// of the event loop, in as few frames as it can. A slow queue delays no confirm for another.

import type { MethodInput } from '@samsa/proto/amqp/methods'
import { InFlightSet } from '../../../runtime/in-flight-map.ts'
import { atIterationEnd } from '../../../runtime/iteration-end.ts'

export class Confirms {
  readonly #send: (method: MethodInput) => void
  /** In ascending order. */
  readonly #pending = new InFlightSet<number>()
  #stored: number[] = []
  #lastTag = 0

  constructor(send: (method: MethodInput) => void) {
    this.#send = send
  }

  /** Returns the function that takes the outcome of the next publish. */
  expect(): (isStored: boolean) => void {
    const deliveryTag = ++this.#lastTag
    this.#pending.add(deliveryTag)
    return (isStored) => {
      this.#pending.delete(deliveryTag)
      // At once, so that no ack for several messages covers it.
      if (!isStored) this.#send({ name: 'basic.nack', deliveryTag })
      else if (this.#stored.push(deliveryTag) === 1) atIterationEnd(() => this.flush())
    }
  }

  flush(): void {
    const stored = this.#stored.sort((a, b) => a - b)
    this.#stored = []
    const [firstPending = Number.POSITIVE_INFINITY] = this.#pending
    const lastIndex = stored.findLastIndex((tag) => tag < firstPending)
    let multiple = lastIndex > 0
    for (const deliveryTag of stored.slice(Math.max(0, lastIndex))) {
      this.#send({ name: 'basic.ack', deliveryTag, multiple })
      multiple = false
    }
  }
}
