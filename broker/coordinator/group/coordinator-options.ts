// Types of the group coordinator's options, and of the callers of its methods.

import type { Clock, Timers } from '../../clock.ts'
import type { MatchPattern } from '../../pattern-thread/patterns.ts'
import type { PartitionWriter } from '../partition-writer.ts'
import type { Persister } from '../share/persister.ts'
import type { CoordinatorMemoryOptions } from './coordinator-memory.ts'
import type { Asker } from './events.ts'
import type { GroupConfig } from './group-config.ts'
import type { TopicsView } from './topics-view.ts'

/** The caller of a request; part of the handler's RequestContext. */
export interface GroupCaller {
  readonly apiVersion: number
  readonly clientId: string | null
  readonly clientHost: string
  readonly principal: string
  readonly signal: AbortSignal
}

export interface GroupCoordinatorOptions extends CoordinatorMemoryOptions {
  readonly config: () => GroupConfig
  /** The current topics of the cluster. */
  readonly topics: () => TopicsView
  /** Whether a pattern of this caller may match the topic. */
  readonly mayDescribe: (asker: Asker, topic: string) => boolean
  readonly matchPattern: MatchPattern
  /** Stores the state of share partitions. */
  readonly persister: Persister
  /** Number of partitions of `__consumer_offsets`, also before the topic exists. */
  readonly partitionCount: () => number
  readonly writer: PartitionWriter
  readonly clock: Clock
  readonly timers: Timers
  /** Returns a random UUID in its usual text form, for member ids. */
  readonly newUuid: () => string
  /**
   * Reports an error of a partition. It is loaded again if it failed to load, broke an invariant,
   * or a write has an uncertain result; not for other errors, such as an unreadable record.
   */
  readonly onFault: (partition: number, error: unknown) => void
}
