// Where a dispatcher gets its messages: a share partition, or a queue in memory. Types only; the
// methods mean the same as those of an open queue (share-partition/dispatch-types.ts).

import type { LetterRefusal } from '../../share-partition/dispatch-types.ts'
import type { Settlement } from '../messages.ts'
import type { Item } from '../record-bundle.ts'
import type { DeadMessage, QueueSettings, QueueStats } from '../types.ts'

export interface Source {
  readonly isLoaded: boolean
  readonly hasEnded: boolean
  readonly isReady: boolean
  /** False if priorities or keys decide the order. */
  readonly isFifo: boolean
  claim(offsets: readonly number[]): readonly number[]
  resume?(): void
  /** The last item may exceed `sizeBytes`. */
  take(request: ReadLimits): Item[] | Promise<Item[]>
  settle(offsets: readonly number[], settlement: Settlement): void
  stored(): Promise<boolean>
  trim(): void | Promise<void>
  prepareCounts?(): Promise<void> | undefined
  counts(): Pick<
    QueueStats,
    'ready' | 'unacked' | 'paused' | 'readyBytes' | 'unackedBytes' | 'refused' | 'published'
  >
  purge(): number
  close(): void
}

export interface ReadLimits {
  readonly count: number
  readonly sizeBytes: number
}

export interface SourceHost {
  settings(): QueueSettings
  credit(): number
  writeDeadLetters(
    messages: readonly Omit<DeadMessage, 'partition'>[],
    blocked: ReadonlySet<string>,
  ): Promise<readonly LetterRefusal[]>
  onChange(): void
  readonly onError: (error: unknown) => void
}
