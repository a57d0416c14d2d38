// The Persister of a node: sends each request to the share coordinator of its share partition, on
// this node or another, and retries while that is unreachable. Requests to another node for the
// same partition of `__share_group_state` are batched while a call is in progress. Makes no
// decisions about the state.

import { backoffMs } from '@samsa/base/backoff'
import type { KafkaErrorName } from '@samsa/proto/kafka/errors'
import type { Clock, Timers } from '../../runtime/clock.ts'
import { Waiters } from '../../runtime/pause.ts'
import { refusedState, type StateQuestion, type StateResult, textOfKey } from './events.ts'
import type {
  FirstState,
  Persister,
  SharePartitionKey,
  SharePartitionState,
  StateSummary,
  StateWrite,
} from './persister.ts'

/** Requests in one call to another node. */
const questionsPerCallMax = 1_000

/** Requests that a node queues per partition of `__share_group_state`; far above normal load. */
const waitingQuestionsMax = 100_000

export interface StatePersisterOptions {
  readonly nodeId: number
  /** The partition of `__share_group_state` that keeps a share partition. */
  readonly partitionFor: (key: string) => number
  /** The partition's leader; null while it has none, undefined if the topic does not exist. */
  readonly leaderOf: (partition: number) => number | null | undefined
  /** Resolves once the topic exists or its creation has failed. */
  readonly makeTopic: () => Promise<void>
  readonly hasPartition: (topicId: string, partition: number) => boolean
  readonly callLocally: (question: StateQuestion) => Promise<StateResult>
  /** Resolves with the responses in request order. Rejects if the outcome is unknown. */
  readonly callBroker: (
    brokerId: number,
    questions: readonly StateQuestion[],
  ) => Promise<readonly StateResult[]>
  readonly clock: Clock
  readonly timers: Timers
}

const retryMsMin = 20
const retryMsMax = 1_000
/** The default record lock duration: a waiting client has given up by then. */
const givenUpAfterMs = 30_000

/** Errors that are retried. */
const retried: ReadonlySet<KafkaErrorName | null> = new Set<KafkaErrorName>([
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'NOT_COORDINATOR',
])

interface Waiting {
  readonly question: StateQuestion
  readonly resolve: (response: StateResult) => void
}

interface Lane {
  readonly waiting: Waiting[]
  isBusy: boolean
}

export class StatePersister implements Persister {
  readonly #options: StatePersisterOptions
  /** By partition of `__share_group_state`. */
  readonly #lanes = new Map<number, Lane>()
  readonly #pauses: Waiters
  #isClosed = false

  constructor(options: StatePersisterOptions) {
    this.#pauses = new Waiters(options.timers)
    this.#options = options
  }

  async initialize(key: SharePartitionKey, state: FirstState): Promise<KafkaErrorName | null> {
    return (await this.#send({ type: 'initialize', key, ...state })).error
  }

  async read(
    key: SharePartitionKey,
    leaderEpoch: number,
  ): Promise<SharePartitionState | KafkaErrorName> {
    return stateOrError(await this.#send({ type: 'read', key, leaderEpoch }))
  }

  async write(key: SharePartitionKey, write: StateWrite): Promise<KafkaErrorName | null> {
    return (await this.#send({ type: 'write', key, write })).error
  }

  async delete(key: SharePartitionKey): Promise<KafkaErrorName | null> {
    return (await this.#send({ type: 'delete', key })).error
  }

  async readSummary(key: SharePartitionKey): Promise<StateSummary | KafkaErrorName> {
    return stateOrError(await this.#send({ type: 'readSummary', key }))
  }

  close(): void {
    this.#isClosed = true
    this.#pauses.close()
  }

  async #send(question: StateQuestion): Promise<StateResult> {
    const { clock, hasPartition } = this.#options
    const { topicId, partition } = question.key
    const endMs = clock.monotonicMs() + givenUpAfterMs
    for (let retries = 0; ; retries++) {
      const retryMs = backoffMs(retries, [retryMsMin, retryMsMax])
      const response = await this.#callOnce(question)
      const { error } = response
      // The coordinator's node may have older metadata.
      const isBehind = error === 'UNKNOWN_TOPIC_OR_PARTITION' && hasPartition(topicId, partition)
      if (!retried.has(error) && !isBehind) return response
      if (this.#isClosed || clock.monotonicMs() + retryMs > endMs) return response
      await this.#pauses.wait(retryMs)
    }
  }

  async #callOnce(question: StateQuestion): Promise<StateResult> {
    if (this.#isClosed) return refusedState('COORDINATOR_NOT_AVAILABLE')
    const { nodeId, partitionFor, leaderOf, makeTopic, callLocally } = this.#options
    if (leaderOf(0) === undefined) await makeTopic()
    // The partition count is only certain once the topic exists.
    const partition = partitionFor(textOfKey(question.key))
    const leader = leaderOf(partition) ?? null
    if (leader === null) return refusedState('COORDINATOR_NOT_AVAILABLE')
    return leader === nodeId ? callLocally(question) : this.#gather(question, partition)
  }

  #gather(question: StateQuestion, partition: number): Promise<StateResult> {
    const lane = this.#lanes.get(partition) ?? { waiting: [], isBusy: false }
    this.#lanes.set(partition, lane)
    if (lane.waiting.length >= waitingQuestionsMax) {
      return Promise.resolve(refusedState('COORDINATOR_NOT_AVAILABLE'))
    }
    const { promise, resolve } = Promise.withResolvers<StateResult>()
    lane.waiting.push({ question, resolve })
    if (!lane.isBusy) {
      lane.isBusy = true
      // Deferred, to batch the requests of this event loop iteration.
      setImmediate(() => void this.#drain(partition, lane))
    }
    return promise
  }

  async #drain(partition: number, lane: Lane): Promise<void> {
    while (lane.waiting.length > 0) {
      const batch = lane.waiting.splice(0, questionsPerCallMax)
      const responses = await this.#call(partition, batch)
      for (const [index, { resolve }] of batch.entries()) {
        resolve(responses[index] ?? refusedState('NETWORK_EXCEPTION'))
      }
    }
    lane.isBusy = false
  }

  async #call(partition: number, batch: readonly Waiting[]): Promise<readonly StateResult[]> {
    // After close, a call would open a connection that is never closed.
    if (this.#isClosed) return []
    const { nodeId, leaderOf, callBroker } = this.#options
    // The leader may have changed meanwhile. If it is this node, the retry uses `callLocally`.
    const leader = leaderOf(partition) ?? null
    if (leader === null || leader === nodeId) return []
    try {
      return await callBroker(
        leader,
        batch.map(({ question }) => question),
      )
    } catch {
      return []
    }
  }
}

function stateOrError<T extends SharePartitionState & StateSummary>({
  error,
  state,
}: {
  readonly error: KafkaErrorName | null
  readonly state: T | null
}): T | KafkaErrorName {
  return state ?? error ?? 'UNKNOWN_SERVER_ERROR'
}
