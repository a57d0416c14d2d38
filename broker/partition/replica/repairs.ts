// The repair of damaged replicas: such a replica leaves the ISR or hands over its leadership, then
// its log is deleted and fetched again from the leader. Owns which replicas are damaged, and how
// far their repair is. Never deletes the log of a replica that may be elected.

import { type BrokerId, lostDirectoryId, type PartitionImage } from '@samsa/controller/image'
import type { LogActionOf, LogManager } from '../../log/log-manager.ts'
import type { Partition } from './partition.ts'
import type { PartitionContext } from './partition-context.ts'

/** Whether this replica cannot be elected, and has a leader to fetch its records from. */
function isReplaceable({ isr, elr, leader }: PartitionImage, nodeId: BrokerId): boolean {
  return leader >= 0 && leader !== nodeId && !isr.includes(nodeId) && !elr.includes(nodeId)
}

export class Repairs {
  readonly #context: PartitionContext
  readonly #logs: LogManager
  readonly #reopen: (partition: Partition) => void
  /** Replicas whose log was found damaged while in use. */
  readonly #damaged = new Map<Partition, Error>()
  /** The damaged replicas whose damage keeps followers from catching up. */
  readonly #blockingFollowers = new Set<Partition>()
  /** Replicas whose damaged log is being deleted. */
  readonly #repairing = new Set<Partition>()
  /** Replicas whose leader may not know yet that their log was replaced, with its leader epoch. */
  readonly #replaced = new Map<Partition, number>()

  /** `reopen` gives a replica a new log, after its damaged one was deleted. */
  constructor(context: PartitionContext, logs: LogManager, reopen: (partition: Partition) => void) {
    this.#context = context
    this.#logs = logs
    this.#reopen = reopen
  }

  /** The replicas that were found damaged while in use, and wait for their repair. */
  damaged(): Iterable<Partition> {
    return this.#damaged.keys()
  }

  isDamaged(partition: Partition): boolean {
    return this.#damaged.has(partition)
  }

  /**
   * Returns whether the damage is new. A follower is repaired; a leader once another replica leads.
   * If none can, it continues to lead: it may have the only copy of the sound records.
   */
  noteDamage(partition: Partition, error: Error, { blocksFollowers = false } = {}): boolean {
    if (blocksFollowers && !partition.isGone) this.#blockingFollowers.add(partition)
    if (partition.isGone || this.#damaged.has(partition)) return false
    const { topic, index } = partition
    const { metrics, logger } = this.#context
    metrics.corruptAtRest++
    logger.error(
      { topic, partition: index, error },
      'damage was found in a log while it was in use',
    )
    this.#damaged.set(partition, error)
    return true
  }

  /**
   * Deletes a damaged log, to be fetched from the leader again. Not while this replica is in the
   * ISR or may be elected: its empty log could be elected, and records would be lost.
   */
  repair(partition: Partition): void {
    const { topic, index, image } = partition
    const { nodeId, metrics, logger } = this.#context
    const damage = this.#damaged.get(partition)
    const isDamaged = this.#wasDamagedAtStart(partition) || damage !== undefined
    if (!isDamaged || this.#repairing.has(partition)) return
    if (!isReplaceable(image, nodeId)) return this.#leaveIsr(partition)
    if (damage !== undefined) {
      // The leader has seen this log, and may have asked to add it to the ISR. The controller
      // refuses that once the replica is reported as lost: see givesUp.
      if (image.directories[image.replicas.indexOf(nodeId)] !== lostDirectoryId) return
      this.#replaced.set(partition, image.leaderEpoch)
    }
    this.#repairing.add(partition)
    this.#damaged.delete(partition)
    this.#blockingFollowers.delete(partition)
    if (damage !== undefined) partition.closeLog(damage)
    const fields = { topic, partition: index, leader: image.leader }
    // Without its id, nothing shows that the leader's log is a copy of this one.
    const actionOf: LogActionOf = ({ topicId }) =>
      topicId === partition.topicId ? 'delete' : 'unknown-topic'
    void this.#logs.release(topic, index, actionOf).then(
      () => {
        this.#repairing.delete(partition)
        if (partition.isGone) return
        metrics.healedLogs++
        logger.warn(
          fields,
          'damage was found in a log, which is dropped and healed from its peers: nothing is lost',
        )
        this.#reopen(partition)
      },
      (error: unknown) => {
        this.#repairing.delete(partition)
        logger.error({ ...fields, error }, 'a damaged log could not be removed')
      },
    )
  }

  /** Keeps a follower's log as a stray, and gives the follower a new one. */
  setAside(partition: Partition): void {
    const { topic, index } = partition
    const failed = (error: unknown) =>
      this.#context.logger.error({ topic, partition: index, error }, 'a log could not be set aside')
    this.forget(partition)
    partition.closeLog(new Error('its leader lacks its records, and it is being set aside'))
    void this.#logs
      .release(topic, index, () => 'diverged')
      .then(() => partition.isGone || this.#reopen(partition), failed)
  }

  #wasDamagedAtStart({ topic, index }: Partition): boolean {
    return this.#logs.getDamaged(topic, index)?.isLocked === false
  }

  /**
   * Forgets a replaced log once the leader has answered the new log, and so knows its end, or once
   * there is a later leader, which never saw the old log. Returns whether any was forgotten.
   */
  forgetKnownReplacements(): boolean {
    const count = this.#replaced.size
    for (const [partition, leaderEpoch] of this.#replaced) {
      const hasResponse = (partition.following?.lagRecords ?? null) !== null
      if (!hasResponse && partition.leaderEpoch === leaderEpoch) continue
      this.#replaced.delete(partition)
    }
    return this.#replaced.size < count
  }

  #leaveIsr(partition: Partition): void {
    if (this.#hasMinIsrWithout(partition)) partition.following?.leave()
    // Another member may have left the ISR since this replica asked to leave.
    else partition.following?.stay()
  }

  /** Whether the ISR has enough members without this replica for acks=all. */
  #hasMinIsrWithout({ image: { isr }, topic }: Partition): boolean {
    const { nodeId, brokers } = this.#context
    const others = brokers.nodesAmong(isr.filter((id) => id !== nodeId))
    return isr.includes(nodeId) && others >= this.#context.minInsyncReplicas(topic)
  }

  /**
   * Whether the controller should count this replica as lost, because its log is damaged: another
   * one takes over from a leader, and a follower cannot join the ISR while its log is replaced.
   */
  givesUp(partition: Partition): boolean {
    const { image } = partition
    const { nodeId } = this.#context
    if (partition.log === null) {
      // Otherwise it stays eligible until the ISR is large enough, which may never happen without
      // it.
      return image.leader >= 0 && image.elr.includes(nodeId) && this.#wasDamagedAtStart(partition)
    }
    if (!this.#damaged.has(partition)) return this.#replaced.has(partition)
    if (!partition.isLeader) return isReplaceable(image, nodeId)
    // While this replica leads, no follower can catch up: the ISR would stay too small.
    const blocksFollowers = this.#blockingFollowers.has(partition) && image.isr.length > 1
    return blocksFollowers || this.#hasMinIsrWithout(partition)
  }

  /** The replica is no longer on this node. */
  forget(partition: Partition): void {
    this.#damaged.delete(partition)
    this.#replaced.delete(partition)
    this.#blockingFollowers.delete(partition)
  }
}
