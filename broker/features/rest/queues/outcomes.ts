// Takes the outcomes of received messages to the leaders, and applies those for the partitions that
// this node leads. Keeps no state.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import type { TypeOf } from '../../../peer/gateway/shapes.ts'
import { lockFor, type QueueLeader } from '../../../protocols/shared/receives/leader.ts'
import type { Delivery } from '../../../protocols/shared/receives/receiver.ts'
import type { QueueId } from '../../../protocols/shared/receives/shapes.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { batchOf, giveBack } from '../../../protocols/shared/taken-records.ts'
import type {
  AcknowledgementBatch,
  JobReport,
} from '../../../queues/share-partition/acknowledgements.ts'
import type { SharePartition } from '../../../queues/share-partition/share-partition.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Reports } from '../../jobs/reports.ts'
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
  readonly reports: Reports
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
        const offsets = call.outcome === 'return' ? [] : call.locks.map(({ offset }) => offset)
        const { reports } = options
        const all = call.reported !== undefined || Boolean(call.error)
        const ids = await reports.idsAt(partition, offsets, { all })
        const settling = call.locks.map((lock) => {
          const id = ids.get(lock.offset)
          const report: Report = (batch) =>
            reports.acknowledge(partition, lock.owner, batch, reportOf(id ?? '', call))
          return settle(partition, lock, call, id === undefined ? null : report)
        })
        return { wasHeld: await Promise.all(settling) }
      },
    })
  }

  /** For each delivery: null once its outcome is stored, or else why it is not. */
  async settle(
    queue: QueueId,
    deliveries: readonly Delivery[],
    outcome: Outcome,
    {
      durationMs = 0,
      ...told
    }: Partial<Pick<OutcomesCall, 'durationMs' | 'error' | 'reported'>> = {},
  ) {
    const { leaders } = this.#options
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
        const call = { topicId, groupId, partition, outcome, durationMs, ...told, locks }
        const response = await leaders
          .call(call, ({ leader }) => this.#links.linkTo(leader).call(call))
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

/** Acknowledges a job whose state is kept. */
type Report = (batch: AcknowledgementBatch) => Promise<KafkaErrorName | null>

function reportOf(id: string, { outcome, reported }: OutcomesCall): JobReport {
  const json = reported === undefined ? null : Buffer.from(reported)
  const [progress, result] = outcome === 'renew' ? [json, null] : [null, json]
  // Its record then tells whether it is a child.
  return { id, runningMs: null, isFirst: false, isChild: true, progress, result }
}

/** Resolves with false if the lock is lost. */
async function settle(
  partition: SharePartition,
  lock: Lock,
  { outcome, durationMs, error: text, reported }: OutcomesCall,
  report: Report | null,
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
    const stored = reported && report?.({ ...batchOf('renew', offset), deliveryCount })
    return lockFor(partition, owner, [range], durationMs) && wasHeld((await stored) || null)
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
  return wasHeld(await (report?.(batch) ?? partition.acknowledge(owner, [batch])))
}

function wasHeld(error: KafkaErrorName | null): boolean {
  if (error === null) return true
  if (error === 'INVALID_RECORD_STATE' || error === 'INVALID_REQUEST') return false
  throw new BrokerError(error, 'the outcome could not be stored')
}
