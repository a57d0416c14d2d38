// Takes the outcomes of received messages to the leaders, and applies those for the partitions that
// this node leads. Keeps no state.

import type { Leaders } from '../../../peer/gateway/leaders.ts'
import { requireNewCalls } from '../../../peer/gateway/new-calls.ts'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import { lockFor, type QueueLeader } from '../../../protocols/shared/receives/leader.ts'
import type { Delivery } from '../../../protocols/shared/receives/receiver.ts'
import type { QueueId } from '../../../protocols/shared/receives/shapes.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { batchOf, giveBack } from '../../../protocols/shared/taken-records.ts'
import type { SharePartition } from '../../../queues/share-partition/share-partition.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { calls } from '../calls.ts'
import { codes, RestError, refusalOf } from '../errors.ts'

type OutcomesCall = TypeOf<typeof calls.outcomes.request>
type Lock = Omit<Delivery, 'partition'>
export type Outcome = OutcomesCall['outcome']

export interface OutcomesOptions {
  readonly services: Pick<BrokerServices, 'metadata'>
  readonly gateway: Gateway
  readonly leaders: Leaders
  readonly here: QueueLeader
}

const typeOf = { acknowledge: 'accept', release: 'release', reject: 'reject' } as const

export class Outcomes {
  readonly #options: OutcomesOptions
  readonly #links: LinksOf<typeof calls.outcomes>

  constructor(options: OutcomesOptions) {
    this.#options = options
    this.#links = options.gateway.serve(calls.outcomes, {
      onCall: async (_, call) => {
        const partition = await options.here.partitionOf(call)
        const settling = call.locks.map((lock) => settle(partition, lock, call))
        return { wasHeld: await Promise.all(settling) }
      },
    })
  }

  /** For each delivery: null once its outcome is stored, or else why it is not. */
  async settle(
    queue: QueueId,
    deliveries: readonly Delivery[],
    outcome: Outcome,
    { durationMs = 0, error }: Partial<Pick<OutcomesCall, 'durationMs' | 'error'>> = {},
  ) {
    const { services, leaders } = this.#options
    const { topicId, groupId } = queue
    const results = new Map<Delivery, RestError | null>()
    const lost = new RestError(codes.lockLost, 'the lock of this receipt has ended')
    const parts = [...Map.groupBy(deliveries, (one) => one.partition)].map(
      async ([partition, own]) => {
        const locks = own.map(({ offset, deliveryCount, owner }) => ({
          offset,
          deliveryCount,
          owner,
        }))
        const call = { topicId, groupId, partition, outcome, durationMs, error, locks }
        const response = await leaders
          .call(call, async ({ leader }) => {
            requireNewCalls(services.metadata(), leader)
            return this.#links.linkTo(leader).call(call)
          })
          .catch(refusalOf)
        for (const [at, delivery] of own.entries()) {
          if (response instanceof RestError) results.set(delivery, response)
          else results.set(delivery, response?.wasHeld[at] ? null : lost)
        }
      },
    )
    await Promise.all(parts)
    return deliveries.map((delivery) => results.get(delivery) as RestError | null)
  }
}

/** Resolves with false if the lock is lost. */
async function settle(
  partition: SharePartition,
  lock: Lock,
  { outcome, durationMs, error: text }: OutcomesCall,
) {
  const { offset, deliveryCount, owner } = lock
  const status = partition.change((core, settings) => core.recordStatusOf(offset, settings))
  if (status === null) {
    throw new BrokerError(partition.error ?? 'COORDINATOR_LOAD_IN_PROGRESS', 'the group is loading')
  }
  // So an acknowledgement can be repeated.
  if (status === 'done') return outcome === 'acknowledge'
  if (outcome === 'renew') {
    const range = { firstOffset: offset, lastOffset: offset, deliveryCount }
    return lockFor(partition, owner, [range], durationMs)
  }
  if (outcome === 'return') {
    giveBack(partition, owner, [offset])
    return true
  }
  const batch = {
    ...batchOf(typeOf[outcome], offset),
    deliveryCount,
    delayMs: durationMs,
    error: text ?? '',
  }
  const error = await partition.acknowledge(owner, [batch])
  if (error === null) return true
  if (error === 'INVALID_RECORD_STATE' || error === 'INVALID_REQUEST') return false
  throw new BrokerError(error, 'the outcome could not be stored')
}
