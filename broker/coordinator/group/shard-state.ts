// The state of a shard: the groups and offsets of one partition of `__consumer_offsets`, and the
// unfinished writes. All kinds of groups share one map, because a group id is unique among them.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { AfterWrite } from './after-write.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type { ShardEvent } from './events.ts'
import type { Group } from './group.ts'
import { GroupOffsets } from './offsets/offset-store.ts'
import { PendingOffsets } from './offsets/pending-offsets.ts'

export interface PendingWrite {
  readonly after: AfterWrite
  /** Events that wait for this write, in order; limited by the number of requests. */
  readonly next: ShardEvent[]
  /** Set if an earlier write of the group that this one depends on has failed. */
  dependencyError: KafkaErrorName | null
}

export class ShardState {
  readonly groups = new Map<string, Group>()
  /** By group id. A group may have no entry, and while loading an entry may have no group yet. */
  readonly offsets = new Map<string, GroupOffsets>()
  readonly pendingOffsets = new PendingOffsets()
  readonly writes = new Map<number, PendingWrite>()
  /**
   * By group id: the write ids that change a consumer, streams or share group, in order, without
   * those that are bound to fail.
   */
  readonly changes = new Map<string, number[]>()
  nextWriteId = 1

  /** Returns undefined for groups of other kinds. */
  classicGroup(groupId: string): ClassicGroup | undefined {
    const group = this.groups.get(groupId)
    return group?.type === 'classic' ? group : undefined
  }

  offsetsOf(groupId: string): GroupOffsets {
    let offsets = this.offsets.get(groupId)
    if (offsets === undefined) {
      offsets = new GroupOffsets()
      this.offsets.set(groupId, offsets)
    }
    return offsets
  }
}
