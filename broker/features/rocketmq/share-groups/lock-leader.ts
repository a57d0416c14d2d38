// Works the share partitions that this node leads for gRPC and POP consumers. A lock is stored
// before its message goes out, so an invisible time of hours outlasts any leader. As in RocketMQ,
// the group finishes the messages that the filter of a receive rejects.

import { withTimeout } from '@samsa/base/with-timeout'
import { configOverrides } from '@samsa/controller/image'
import { LRUCache } from 'lru-cache'
import { type LockedPart, QueueLeader } from '../../../protocols/shared/receives/leader.ts'
import { takeMsMax } from '../../../protocols/shared/receives/limits.ts'
import type { Taken } from '../../../protocols/shared/receives/shapes.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { giveBack } from '../../../protocols/shared/taken-records.ts'
import type { SharePartition } from '../../../queues/share-partition/share-partition.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import type { LockChanges, TakeCall } from '../calls.ts'
import { rocketMqConfig } from '../config.ts'
import {
  filteredRecordsMin,
  groupsPerClientMax,
  invisibleMsMax,
  patienceMs,
  youngLogBytesMax,
} from '../limits.ts'
import { acceptAll, filterOf, type MessageFilter } from '../messages/filters.ts'
import { isRedriveNote, propertiesOf } from '../messages/records.ts'

const rangesOf = (records: readonly { readonly offset: number }[]) =>
  records.map(({ offset }) => ({ first: offset, last: offset }))

export class LockLeader {
  readonly queues: QueueLeader
  readonly #services: BrokerServices
  /** By topic id and group. A share partition may load after the take that has asked for it. */
  readonly #atFirst = new LRUCache<string, true>({ maxSize: groupsPerClientMax })

  constructor(services: BrokerServices) {
    this.#services = services
    this.queues = new QueueLeader(services, {
      lockMsMax: invisibleMsMax,
      offsetReset: ({ groupId, topicId }, { startOffset, sizeBytes }) => {
        if (this.#atFirst.has(`${topicId}:${groupId}`)) return { type: 'earliest' }
        const own = configOverrides(services.metadata(), 'group', groupId)
        const isYoung = startOffset === 0 && sizeBytes < youngLogBytesMax
        if (isYoung && !own.has('share.auto.offset.reset')) return { type: 'earliest' }
        return services.sharePartitions.settingsOf(groupId).offsetReset
      },
    })
  }

  async take(call: TakeCall): Promise<Taken> {
    const { clock } = this.#services
    const filter = filterOf(call.filter.type, call.filter.expression)
    const recordsMax = Math.max(call.recordsMax, filter === acceptAll ? 0 : filteredRecordsMin)
    if (call.startsAtFirst) this.#atFirst.set(`${call.topicId}:${call.groupId}`, true, { size: 1 })
    const endMs = clock.monotonicMs() + takeMsMax
    for (;;) {
      const { locked, ...taken } = await this.queues.lock({ ...call, recordsMax })
      let room = call.recordsMax
      const storing = locked.map((part) => {
        const chosen = this.#choose(part, taken.owner, { filter, room })
        room -= chosen.records.length
        return this.#store(chosen, taken.owner, call)
      })
      const packed = this.queues.packed(await Promise.all(storing))
      const isOver = packed.parts.length > 0 || locked.length === 0 || clock.monotonicMs() >= endMs
      if (isOver) return { ...taken, ...packed }
    }
  }

  /** Finishes what the filter rejects, and gives back what the response has no room for. */
  #choose(
    part: LockedPart,
    owner: number,
    { filter, room }: { readonly filter: MessageFilter; readonly room: number },
  ): LockedPart {
    const { partition, records } = part
    const { topicId, partition: index } = partition.key
    const topic = this.#services.metadata().topicsById.get(topicId)
    if ((filter === acceptAll && !records.some(isRedriveNote)) || topic === undefined) return part
    const { clusterName } = this.#services.config().of(rocketMqConfig)
    const source = { topic, partition: index, clusterName }
    const { wanted = [], unwanted = [] } = Object.groupBy(records, (record) =>
      filter(propertiesOf(record, source)) && !isRedriveNote(record) ? 'wanted' : 'unwanted',
    )
    partition.change((core, settings) => {
      for (const range of rangesOf(unwanted)) core.giveUp(range, 'unfiltered', settings)
    })
    const surplus = wanted.splice(room).map(({ offset }) => offset)
    giveBack(partition, owner, surplus)
    const chosen = new Set(wanted)
    return only(part, (record) => chosen.has(record))
  }

  /** Returns the records that may go out. */
  async #store(part: LockedPart, owner: number, call: TakeCall): Promise<LockedPart> {
    const { partition, records, deliveryCounts } = part
    const stored = partition.change((core, settings, nowMs) => {
      const lock = { endMs: nowMs + call.lockMs, isLease: call.isLease }
      return core.storeLocks(owner, rangesOf(records), lock, settings)
    })
    if (stored?.size && (await this.#isStored(partition))) {
      return only(part, ({ offset }) => stored.has(offset))
    }
    partition.change((core, settings) => {
      for (const [at, { offset }] of records.entries()) {
        const record = { offset, deliveryCount: deliveryCounts[at] ?? 0 }
        if (stored?.has(offset)) core.changeStoredLock(record, 'unseen', settings)
      }
    })
    return only(part, () => false)
  }

  /** Resolves once the changes are stored. */
  async change(call: LockChanges): Promise<{ wasHeld: boolean[] }> {
    const partition = await this.queues.partitionOf(call)
    const wasHeld = partition.change((core, settings, nowMs) => {
      const lock = { endMs: nowMs + call.durationMs, isLease: call.change === 'renew' }
      const change = call.change === 'renew' || call.change === 'hide' ? lock : call.change
      return call.locks.map((one) => core.changeStoredLock(one, change, settings))
    })
    if (wasHeld !== null && (await this.#isStored(partition))) return { wasHeld }
    const error = partition.error ?? 'COORDINATOR_NOT_AVAILABLE'
    throw new BrokerError(error, "the group's state cannot be stored at the moment")
  }

  /** Waits longer than any pause of a replica that the controllers tolerate. */
  async #isStored(partition: SharePartition): Promise<boolean> {
    return (await withTimeout(partition.stored(), patienceMs, this.#services.timers)) === true
  }
}

function only(
  { partition, records, deliveryCounts }: LockedPart,
  isKept: (record: LockedPart['records'][number]) => boolean,
): LockedPart {
  const kept = records.map(isKept)
  return {
    partition,
    records: records.filter((_, at) => kept[at]),
    deliveryCounts: deliveryCounts.filter((_, at) => kept[at]),
  }
}
