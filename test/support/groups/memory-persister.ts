// An in-memory store of share partition state, for tests that have no share coordinator.

import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type {
  Persister,
  SharePartitionKey,
  SharePartitionState,
} from '../../../broker/coordinator/share/persister.ts'

interface Stored extends SharePartitionState {
  readonly leaderEpoch: number
}

export class MemoryPersister implements Persister {
  /** By `group:topic id:partition`. */
  readonly states = new Map<string, Stored>()
  /** While set, every request fails with this error. */
  error: KafkaErrorName | null = null

  async initialize(
    key: SharePartitionKey,
    { stateEpoch, startOffset }: { readonly stateEpoch: number; readonly startOffset: number },
  ): Promise<KafkaErrorName | null> {
    if (this.error !== null) return this.error
    if (stateEpoch < (this.states.get(nameOf(key))?.stateEpoch ?? 0)) return 'FENCED_STATE_EPOCH'
    const deliveryCompleteCount = startOffset === -1 ? -1 : 0
    const state = { stateEpoch, leaderEpoch: 0, startOffset, deliveryCompleteCount, batches: [] }
    this.states.set(nameOf(key), state)
    return null
  }

  async read(key: SharePartitionKey): Promise<Stored | KafkaErrorName> {
    return this.error ?? this.states.get(nameOf(key)) ?? 'INVALID_REQUEST'
  }

  readSummary(key: SharePartitionKey): Promise<Stored | KafkaErrorName> {
    return this.read(key)
  }

  write(): Promise<never> {
    return Promise.reject(new Error('nothing is consumed in this test'))
  }

  async delete(key: SharePartitionKey): Promise<KafkaErrorName | null> {
    if (this.error === null) this.states.delete(nameOf(key))
    return this.error
  }
}

function nameOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`
}
