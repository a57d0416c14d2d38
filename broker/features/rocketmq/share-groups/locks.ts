// Receives the messages of gRPC and POP consumers and changes their locks, through any node.
// Answers the same calls for the partitions that this node leads.

import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import { type Delivery, Receiver } from '../../../protocols/shared/receives/receiver.ts'
import type { QueueId, TakeTerms } from '../../../protocols/shared/receives/shapes.ts'
import type { FeatureServices } from '../../feature.ts'
import { calls, type LockChanges, type TakeCall } from '../calls.ts'
import { patienceMs } from '../limits.ts'
import { LockLeader } from './lock-leader.ts'

export interface LocksOptions {
  readonly services: FeatureServices
  readonly gateway: Gateway
  readonly leaders: Leaders
}

export type Take = Omit<TakeCall, 'partitions'> & TakeTerms
export type Lock = Omit<Delivery, 'owner'>

export class Locks {
  readonly receiver: Receiver<Take>
  readonly #options: LocksOptions
  readonly #here: LockLeader
  readonly #links: LinksOf<typeof calls.lockChanges>

  constructor(options: LocksOptions) {
    const { services, gateway, leaders } = options
    const here = new LockLeader(services)
    this.#options = options
    this.#here = here
    this.#links = gateway.serve(calls.lockChanges, { onCall: (_, call) => here.change(call) })
    this.receiver = new Receiver({
      services,
      leaders,
      takes: gateway.serve(calls.takes, { onCall: (_, call) => here.take(call) }),
      waits: gateway.serve(calls.waits, { onCall: (_, call) => here.queues.wait(call) }),
    })
  }

  /** Resolves once the change is stored, with those whose locks had ended. */
  async change<T extends Lock>(
    { topicId, groupId }: QueueId,
    all: readonly T[],
    change: LockChanges['change'],
    durationMs = 0,
  ): Promise<Set<T>> {
    const { services, leaders } = this.#options
    const deadlineMs = services.clock.monotonicMs() + patienceMs
    const parts = [...Map.groupBy(all, (one) => one.partition)].map(async ([partition, own]) => {
      const locks = own.map(({ offset, deliveryCount }) => ({ offset, deliveryCount }))
      const call = { topicId, groupId, partition, change, durationMs, locks }
      const ask = ({ leader }: { leader: number }) =>
        this.#links.linkTo(leader).call(call, patienceMs)
      const response = await leaders.call(call, ask, deadlineMs)
      return own.filter((_, at) => response?.wasHeld[at] !== true)
    })
    return new Set((await Promise.all(parts)).flat())
  }

  close(): void {
    this.#here.queues.close()
  }
}
