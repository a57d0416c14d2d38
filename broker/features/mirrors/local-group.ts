// Reads and moves the offsets of a group that this broker coordinates, as an admin tool would:
// committed offsets, or the whole states of a share group.

import { throwIfError } from '@samsa/kafka-client/errors'
import type { ListedGroup } from '@samsa/kafka-client/groups/groups'
import { groupByTopic } from '@samsa/kafka-client/records/offsets'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import type { GroupCaller } from '../../coordinator/group/group-coordinator.ts'
import { textOfKey } from '../../coordinator/share/events.ts'
import { commitOffsets, fetchOffsets } from '../../protocols/shared/group-offsets.ts'
import type { MirrorContext } from './context.ts'
import type { Position } from './position.ts'

const noEpoch = -1
const hasMembers: readonly number[] = [
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.REBALANCE_IN_PROGRESS,
  errorCodes.NON_EMPTY_GROUP,
]

export class LocalGroup {
  readonly #groupId: string
  readonly #isShare: boolean
  readonly #context: MirrorContext
  readonly #caller: GroupCaller

  constructor(
    { groupId, type }: Pick<ListedGroup, 'groupId' | 'type'>,
    context: MirrorContext,
    signal: AbortSignal,
  ) {
    this.#groupId = groupId
    this.#isShare = type.toLowerCase() === 'share'
    this.#context = context
    this.#caller = { apiVersion: 9, clientId: 'mirror', clientHost: '', principal: '', signal }
  }

  positions(): Promise<Position[]> {
    return this.#isShare ? this.#states() : this.#committed()
  }

  /** The group of this name, taken as a share group if this one is none, and vice versa. */
  otherKind(): LocalGroup {
    const other = { groupId: this.#groupId, type: this.#isShare ? 'classic' : 'share' }
    return new LocalGroup(other, this.#context, this.#caller.signal)
  }

  /** Throws if the group has members. */
  async delete(): Promise<void> {
    const deleted = await this.#context.groups.deleteGroups([this.#groupId], this.#caller)
    for (const { errorCode } of deleted) throwIfError(errorCode, 'its earlier copy here')
  }

  /** False if the group has members. */
  async move(positions: readonly Position[]): Promise<boolean> {
    if (positions.length === 0) return true
    const codes = await (this.#isShare ? this.#start(positions) : this.#commit(positions))
    if (codes.some((code) => hasMembers.includes(code))) return false
    for (const code of codes) throwIfError(code, 'its offsets here')
    return true
  }

  async #committed(): Promise<Position[]> {
    const all = { groupId: this.#groupId, partitions: null }
    const { errorCode, rows } = await fetchOffsets(this.#context, all, this.#caller)
    // It is a share group.
    if (errorCode === errorCodes.GROUP_ID_NOT_FOUND) return []
    throwIfError(errorCode, 'its offsets here')
    return rows.map(({ topic, partitionIndex: partition, committedOffset, metadata }) => {
      return { topic, partition, offset: Number(committedOffset), metadata }
    })
  }

  #commit(positions: readonly Position[]): Promise<number[]> {
    return commitOffsets(this.#context, { groupId: this.#groupId }, positions, this.#caller)
  }

  async #states(): Promise<Position[]> {
    const { groups, sharePersister } = this.#context
    const groupId = this.#groupId
    const state = await groups.shareState(groupId, this.#caller)
    if (state === 'GROUP_ID_NOT_FOUND') return []
    if (typeof state === 'string') throw new Error(`its state here: ${state}`)
    const positions = [...state].flatMap(([topicId, { partitions }]) =>
      [...partitions].map(async (partition) => {
        const stored = await sharePersister.read({ groupId, topicId, partition }, noEpoch)
        // The store has lost it, or the group is being deleted.
        if (stored === 'INVALID_REQUEST') return []
        if (typeof stored === 'string') throw new Error(`its state here: ${stored}`)
        const topic = this.#context.metadata().topicsById.get(topicId)?.name ?? ''
        return [{ topic, partition, offset: stored.startOffset, progress: stored }]
      }),
    )
    return (await Promise.all(positions)).flat()
  }

  async #start(positions: readonly Position[]): Promise<number[]> {
    const topics = groupByTopic(positions).map(([topicName, own]) => ({
      topicName,
      partitions: own.map(({ partition, offset }) => ({
        partitionIndex: partition,
        startOffset: offset,
      })),
    }))
    const groupId = this.#groupId
    const progress = new Map(
      positions.map(
        ({ topic, partition, progress: { batches, deliveryMark = -1 } = { batches: [] } }) => {
          const topicId = this.#context.metadata().topicsByName.get(topic)?.id ?? zeroUuid
          return [textOfKey({ groupId, topicId, partition }), { batches, deliveryMark }]
        },
      ),
    )
    const { errorCode, responses } = await this.#context.groups.alterShareOffsets(
      { groupId, topics },
      this.#caller,
      { progress },
    )
    return [
      errorCode,
      ...responses.flatMap(({ partitions }) => partitions.map((one) => one.errorCode)),
    ]
  }
}
