// The effects that a step of a GroupShard returns; led-groups.ts carries them out.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { RespondEffect, WriteEffect } from '../led-shard.ts'
import type { Requester } from './events.ts'
import type { StateJob } from './share/state-job.ts'

export type Effect =
  | RespondEffect
  | WriteEffect
  /** Replaces the group's timer, if it has one. */
  | { readonly type: 'schedule'; readonly groupId: string; readonly atMs: number }
  | { readonly type: 'cancel'; readonly groupId: string }
  /** Cancels queued writes; each is reported as refused. */
  | {
      readonly type: 'retract'
      readonly writeIds: readonly number[]
      readonly error: KafkaErrorName
    }
  /** The result arrives as a `regexesResolved` event. */
  | {
      readonly type: 'resolveRegexes'
      readonly groupId: string
      readonly regexes: readonly string[]
      readonly requester: Requester
    }
  /**
   * A request to the store of share partitions' state; the result arrives as a `stateChanged`
   * event.
   */
  | { readonly type: 'changeState'; readonly job: StateJob }
