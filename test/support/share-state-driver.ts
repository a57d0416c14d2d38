// Drives the share coordinator's core on a log in memory. The test decides when writes complete,
// and can reload the log into a new core.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { KeyValueRecord } from '../../broker/coordinator/partition-writer.ts'
import {
  refusedState,
  type StateEvent,
  type StateQuestion,
  type StateResult,
} from '../../broker/coordinator/share/events.ts'
import {
  type ShareStateConfig,
  ShareStateShard,
} from '../../broker/coordinator/share/share-state-shard.ts'

interface Write {
  readonly writeId: number
  readonly records: readonly KeyValueRecord[]
}

export class ShareStateDriver {
  readonly config: ShareStateConfig
  readonly log: { readonly offset: number; readonly record: KeyValueRecord }[] = []
  readonly problems: string[] = []
  /** Partitions of the only topic. */
  partitions = new Set([0, 1, 2])
  nowMs = 1_000_000
  #shard = new ShareStateShard()
  #writes: Write[] = []
  #responses = new Map<number, StateResult>()
  #nextToken = 1
  #nextOffset = 0

  constructor(config: Partial<ShareStateConfig> = {}) {
    this.config = { updatesPerSnapshot: 3, coldPartitionSnapshotIntervalMs: 300_000, ...config }
    this.feed({ type: 'loaded' })
  }

  feed(event: StateEvent): void {
    const effects = this.#shard.step(event, {
      now: { monotonicMs: this.nowMs, wallMs: this.nowMs },
      config: this.config,
      hasPartition: (_, partition) => this.partitions.has(partition),
    })
    for (const effect of effects) {
      if (effect.type === 'write') this.#writes.push({ ...effect, records: [...effect.records] })
      else if (effect.type === 'report') this.problems.push(effect.problem)
      else this.#responses.set(effect.token, effect.response as StateResult)
    }
  }

  /** Sends a request; returns a getter for its response, which may wait for writes. */
  begin(question: StateQuestion): () => StateResult | undefined {
    const token = this.#nextToken++
    this.feed({ ...question, token })
    return () => this.#responses.get(token)
  }

  /** Completes all pending writes, including those that they trigger. */
  settle(error: KafkaErrorName | null = null): void {
    while (this.#writes.length > 0) {
      const { writeId, records } = this.#writes.splice(0, 1)[0] as Write
      if (error === null) for (const record of records) this.append(record)
      this.feed({ type: 'written', writeId, error, lastOffset: this.#nextOffset - 1 })
    }
  }

  call(question: StateQuestion): StateResult {
    const respond = this.begin(question)
    this.settle()
    return respond() ?? refusedState('UNKNOWN_SERVER_ERROR')
  }

  append(record: KeyValueRecord): void {
    this.log.push({ offset: this.#nextOffset++, record })
  }

  /** Deletes the records that the core no longer needs. */
  prune(): void {
    const from = this.#shard.neededFrom() ?? 0
    const kept = this.log.filter(({ offset }) => offset >= from)
    this.log.splice(0, this.log.length, ...kept)
  }

  /** Loads the log into a new core; pending writes are lost. */
  reload(): void {
    this.#writes = []
    this.#shard = new ShareStateShard()
    for (const { record, offset } of this.log) this.#shard.replay(record, null, offset)
    this.feed({ type: 'loaded' })
    this.settle()
  }
}
