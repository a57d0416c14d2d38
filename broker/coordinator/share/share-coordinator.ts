// The share coordinator (KIP-932): one LedShareState for each partition of `__share_group_state`
// that this node leads. Routes each request to the one that stores its share partition.

import type { Clock, Timers } from '../../runtime/clock.ts'
import { kafkaPartition } from '../key-partition.ts'
import { LedPartitions } from '../led-partitions.ts'
import {
  refusedState,
  type StateQuestion,
  type StateRequest,
  type StateResult,
  textOfKey,
} from './events.ts'
import { LedShareState, type PrunableWriter } from './led-share-state.ts'
import type { ShardContext, ShareStateConfig } from './share-state-shard.ts'

export interface ShareCoordinatorOptions {
  readonly config: () => ShareStateConfig
  readonly pruneIntervalMs: () => number
  /** Partitions of `__share_group_state`; the configured number until the topic exists. */
  readonly partitionCount: () => number
  readonly hasPartition: ShardContext['hasPartition']
  readonly writer: PrunableWriter
  readonly clock: Clock
  readonly timers: Timers
  /** Reports an error of a partition. One that failed to load or broke an invariant is reloaded. */
  readonly onFault: (partition: number, error: unknown) => void
}

export class ShareCoordinator {
  readonly led: LedPartitions<StateRequest, LedShareState>

  constructor(options: ShareCoordinatorOptions) {
    const { partitionCount, config, pruneIntervalMs, timers } = options
    this.led = new LedPartitions({
      // In every cluster, so that Kafka's tools find the state.
      partitionFor: (key) => kafkaPartition(key, partitionCount()),
      make: (leadership) => new LedShareState({ ...options, ...leadership }),
      periodicTasks: [
        {
          intervalMs: () => config().coldPartitionSnapshotIntervalMs,
          act: (states) => states.feed({ type: 'tidy' }),
        },
        { intervalMs: pruneIntervalMs, act: (states) => void states.prune() },
      ],
      timers,
    })
  }

  call(question: StateQuestion): Promise<StateResult> {
    return this.led.call<StateResult>(
      textOfKey(question.key),
      (token) => ({ ...question, token }),
      {
        refused: refusedState,
        signal: null,
      },
    )
  }

  /** Deletes the state of share partitions whose topics were deleted. */
  onTopicsDeleted(): void {
    for (const states of this.led.all()) states.feed({ type: 'tidy' })
  }

  close(): void {
    this.led.close()
  }
}
