// The limits on length of the partitions that this broker leads, from topic configs and declared
// queues. Owns a guard for each group with a limit, and keeps its share partition loaded.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { isLimited, type LengthLimit } from '../../config/backlogs.ts'
import type { Admit, PartitionLog } from '../../log/partition-log.ts'
import type { ReplicaManager } from '../../partition/replica/replica-manager.ts'
import type { QueueSpec } from '../push/types.ts'
import type { SharePartitions } from '../share-partition/share-partitions.ts'
import { LengthGuard, lengthUnknown } from './length-guard.ts'

export interface LengthsOptions {
  readonly image: () => MetadataImage
  readonly replicas: Pick<ReplicaManager, 'find'>
  readonly shares: Pick<SharePartitions, 'existing' | 'find' | 'keep'>
  readonly logger: Logger
}

export class Lengths {
  readonly #options: LengthsOptions
  readonly #queues = new Map<string, QueueSpec>()
  /** The settings of declared queues, by topic id and group. */
  readonly #declared = new Map<string, Map<string, LengthLimit>>()
  /** By group. A guard closes when its share partition ends, as with the leadership. */
  readonly #guards = new WeakMap<PartitionLog, Map<string, LengthGuard>>()

  constructor(options: LengthsOptions) {
    this.#options = options
  }

  set(queue: QueueSpec): void {
    if (queue.store.kind !== 'topic') return
    const { topicId, groupId } = queue.store
    const limits = this.#declared.get(topicId) ?? new Map<string, LengthLimit>()
    this.#queues.set(queue.id, queue)
    this.#declared.set(topicId, limits.set(groupId, queue.settings))
    this.#updateTopic(topicId)
  }

  remove(queueId: string): void {
    const queue = this.#queues.get(queueId)
    if (queue?.store.kind !== 'topic') return
    const { topicId, groupId } = queue.store
    const limits = this.#declared.get(topicId)
    this.#queues.delete(queueId)
    if (limits?.get(groupId) === queue.settings) limits.delete(groupId)
    if (limits?.size === 0) this.#declared.delete(topicId)
    this.#updateTopic(topicId)
  }

  #updateTopic(topicId: string): void {
    const { image, replicas } = this.#options
    for (const { index } of image().topicsById.get(topicId)?.partitions ?? []) {
      const leading = replicas.find(topicId, index)?.leading
      if (leading) this.update(leading.log)
    }
  }

  /** `isCopy`: the cluster has accepted the records before, as delayed ones. They only count. */
  admitOf(log: PartitionLog, isCopy: boolean): Admit | undefined {
    const guards = this.update(log)
    if (guards === null) return undefined
    return (batch, offset) => {
      for (const guard of isCopy ? [] : guards) {
        if (guard === null) throw lengthUnknown()
        guard.check(batch, offset)
      }
      for (const guard of guards) guard?.count(batch, offset)
    }
  }

  /** Gives a led log the guards for its present limits, and returns them; null if it has none. */
  update(log: PartitionLog): (LengthGuard | null)[] | null {
    const { backlog } = log.config
    const [declared, guards] = [this.#declared.get(log.topicId), this.#guards.get(log)]
    if (backlog === null && declared === undefined && guards === undefined) return null
    const limits = new Map<string, LengthLimit>()
    if (backlog !== null && isLimited(backlog))
      for (const id of backlog.groups) limits.set(id, backlog)
    for (const [id, limit] of declared ?? []) if (isLimited(limit)) limits.set(id, limit)
    // The source applies them.
    if (log.config.isMirror) limits.clear()
    for (const [id, guard] of guards ?? []) {
      const { share, limit } = guard.options
      if (share.hasEnded || !isSame(limit, limits.get(id))) guard.close()
    }
    if (limits.size === 0) return null
    return Array.from(limits, ([id, limit]) => guards?.get(id) ?? this.#guard(log, id, limit))
  }

  /** Null if the share partition cannot be served now. */
  #guard(log: PartitionLog, groupId: string, limit: LengthLimit): LengthGuard | null {
    const { image, shares, logger } = this.#options
    const { topic, topicId, partition } = log
    const release = shares.keep(groupId)
    const share = shares.find(groupId, image().topicsById.get(topicId), partition)
    if (typeof share === 'string') {
      release()
      return null
    }
    const guards = this.#guards.get(log) ?? new Map<string, LengthGuard>()
    const guard = new LengthGuard({
      limit,
      share,
      log,
      isPushed: this.#declared.get(topicId)?.has(groupId) === true,
      onClose: () => {
        guards.delete(groupId)
        release()
        // A dispatcher replaces the share partition, perhaps after the first appends.
        const isReplaced = share.hasEnded && shares.existing(groupId, topicId, partition)
        if (isReplaced) queueMicrotask(() => this.update(log))
      },
      onError: (error) => logger.warn({ topic, partition, error }, 'a queue cannot be measured'),
    })
    this.#guards.set(log, guards.set(groupId, guard))
    return guard
  }
}

function isSame(a: LengthLimit, b: LengthLimit | undefined): boolean {
  return a.lengthMax === b?.lengthMax && a.bytesMax === b.bytesMax && a.overflow === b.overflow
}
