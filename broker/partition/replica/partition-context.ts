// What all partitions of a node share: its id, clock, metadata view and callbacks. Created by the
// replica manager.

import type { Logger } from '@samsa/base/logger'
import type { BrokerId } from '@samsa/controller/image'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { PartitionLog, TopicId } from '../../log/partition-log.ts'
import type { Clock, Timers } from '../../runtime/clock.ts'
import type { CommitTimeouts } from './commit-waits.ts'
import type { IsrProposal } from './isr-state.ts'
import type { BrokersView } from './leader-state.ts'
import type { PeerLinks } from './peer-link.ts'
import type { ReplicaMetrics } from './replica-metrics.ts'

/** The leader of a partition, which gets the controller's response. */
interface IsrRequester {
  readonly topicId: TopicId
  readonly index: number
  onResponse(proposal: IsrProposal, error: KafkaErrorName): void
}

/** An election of this node, before its leadership starts. */
export interface Election {
  readonly leaderEpoch: number
  readonly isUnclean: boolean
  readonly isOver: () => boolean
  /** Runs a change of the log, which the next role waits for. Rejects once the election is over. */
  readonly change: (work: () => Promise<unknown>) => Promise<void>
}

/** Of a leadership. */
export interface Led {
  readonly log: PartitionLog
  readonly topicId: TopicId
  readonly index: number
  readonly leaderEpoch: number
  readonly isCaughtUp: boolean
}

export interface PartitionTiering {
  opened(log: PartitionLog): void
  /** Null if the log has all that the bucket has. Rejects only when the node stops. */
  catchUp(log: PartitionLog, election: Election): Promise<void> | null
  /** The topic of this leadership was deleted, and its last records may have to be uploaded. */
  deleted(leading: Led): void
  /** Puts off `work` while that goes on for a log of this name; `isUrgent` cuts it short. */
  afterLeaving<T>(
    topicPartition: { topic: string; index: number; isUrgent: boolean },
    work: () => Promise<T>,
  ): Promise<T>
}

export interface PartitionContext {
  readonly tiering?: PartitionTiering | undefined
  readonly nodeId: BrokerId
  readonly clock: Clock
  readonly timers: Timers
  readonly logger: Logger
  readonly brokers: BrokersView
  readonly timeouts: CommitTimeouts
  readonly links: PeerLinks
  readonly metrics: ReplicaMetrics
  /**
   * Whether the metadata contains this process's registration. Before that, its leaderships are
   * those of the process before the restart.
   */
  isRegistered(): boolean
  lagTimeMaxMs(): number
  minInsyncReplicas(topic: string): number
  /** Whether only a mirror may write to the topic. */
  isMirrored(topic: string): boolean
  /** Where a failing back has cut the partition, and in which leader epoch. */
  cutOf?(topic: string, index: number): { offset: number; leaderEpoch: number } | undefined
  /** Whether the log has later epochs, of another recovery. A new election then follows. */
  readonly raiseEpoch?:
    | ((log: PartitionLog, election: Pick<Election, 'leaderEpoch' | 'isOver'>) => boolean)
    | undefined
  /** Keeps the replica's log as a stray, and gives it a new one; ends its present role. */
  setAside(topicId: TopicId, index: number): void
  /** Sends an ISR change to the controller; the response goes to the leader. */
  requestIsrChange(leader: IsrRequester, proposal: IsrProposal): void
}
