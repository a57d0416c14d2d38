// One step of a shard: the current time, the configuration, and the effects collected so far. The
// functions of the core get a Step and only change the shard's state, the memory budgets and this
// list; led-groups.ts carries out the effects.

import type { MemoryBudget } from '../../runtime/memory-budget.ts'
import type { ClockReadings } from '../led-shard.ts'
import type { BatchKind, KeyValueRecord } from '../partition-writer.ts'
import type { AfterWrite } from './after-write.ts'
import type { Effect } from './effect.ts'
import type { GroupConfig } from './group-config.ts'
import type { ShardState } from './shard-state.ts'
import type { Token } from './token.ts'
import type { TopicsView } from './topics-view.ts'

/** The inputs of a step besides its event. */
export interface StepContext {
  readonly now: ClockReadings
  readonly config: GroupConfig
  readonly topics: TopicsView
  /** Both are shared by all shards of the coordinator. */
  readonly memory: MemoryBudget
  readonly offsetMemory: MemoryBudget
}

export class Step {
  readonly state: ShardState
  readonly now: ClockReadings
  readonly config: GroupConfig
  readonly topics: TopicsView
  readonly memory: MemoryBudget
  readonly offsetMemory: MemoryBudget
  readonly effects: Effect[] = []

  constructor(state: ShardState, { now, config, topics, memory, offsetMemory }: StepContext) {
    this.state = state
    this.now = now
    this.config = config
    this.topics = topics
    this.memory = memory
    this.offsetMemory = offsetMemory
  }

  respond<Response>(token: Token<Response>, response: Response): void {
    this.effects.push({ type: 'respond', token, response })
  }

  /** Writes the records; `after` is carried out when the write has succeeded or failed. */
  write(
    records: Iterable<KeyValueRecord>,
    after: AfterWrite,
    { divisible = false, kind }: { divisible?: boolean; kind?: BatchKind } = {},
  ): number {
    const writeId = this.state.nextWriteId++
    this.state.writes.set(writeId, { after, next: [], dependencyError: null })
    this.effects.push({ type: 'write', writeId, records, divisible, kind })
    return writeId
  }

  schedule(groupId: string, atMs: number): void {
    this.effects.push({ type: 'schedule', groupId, atMs })
  }

  cancel(groupId: string): void {
    this.effects.push({ type: 'cancel', groupId })
  }
}
