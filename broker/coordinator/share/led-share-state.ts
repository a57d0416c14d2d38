// One partition of `__share_group_state` that this node leads: runs its ShareStateShard. Owns how
// far the log has been pruned.

import { LedShard, type LedShardOptions } from '../led-shard.ts'
import type { PartitionWriter } from '../partition-writer.ts'
import { type StateEvent, type StateRequest, textOfKey } from './events.ts'
import {
  type ShardContext,
  type ShareStateConfig,
  ShareStateShard,
  type StateEffect,
} from './share-state-shard.ts'

/** A writer that can also delete the beginning of a partition's log. */
export interface PrunableWriter extends PartitionWriter {
  /** Deletes the records before the offset. Rejects with a BrokerError if that fails. */
  deleteBefore(partition: number, offset: number): Promise<void>
}

export interface LedShareStateOptions extends LedShardOptions<ShareStateConfig> {
  readonly writer: PrunableWriter
  readonly hasPartition: ShardContext['hasPartition']
}

export class LedShareState extends LedShard<
  StateRequest,
  StateEvent,
  StateEffect,
  ShareStateConfig,
  ShareStateShard
> {
  readonly #options: LedShareStateOptions
  #prunedBefore = 0

  constructor(options: LedShareStateOptions) {
    super(options)
    this.#options = options
  }

  get pruned(): { readonly partition: number; readonly offset: number } {
    return { partition: this.#options.partition, offset: this.#prunedBefore }
  }

  /** Deletes the records that no share partition needs any more. */
  async prune(): Promise<void> {
    const { writer, partition, onFault } = this.#options
    const neededFrom = this.core?.neededFrom() ?? 0
    if (this.isClosed || neededFrom <= this.#prunedBefore) return
    const before = this.#prunedBefore
    this.#prunedBefore = neededFrom
    try {
      await writer.deleteBefore(partition, neededFrom)
    } catch (error) {
      this.#prunedBefore = before
      if (!this.isClosed) onFault(partition, error)
    }
  }

  protected override newCore(): ShareStateShard {
    return new ShareStateShard()
  }

  protected override step(shard: ShareStateShard, event: StateEvent): StateEffect[] {
    const { config, hasPartition } = this.#options
    return shard.step(event, { now: this.now(), config: config(), hasPartition })
  }

  protected override subjectOf({ key }: StateRequest): string {
    return textOfKey(key)
  }

  /** An abandoned request is still carried out. */
  protected override abandoned(): null {
    return null
  }

  protected override execute(effect: StateEffect): void {
    if (effect.type !== 'report') return
    this.#options.onFault(this.#options.partition, new Error(effect.problem))
  }

  protected override onDropped(): void {
    // There is no state outside the core to clean up.
  }
}
