// A consumer with a fetch session, which calls the Fetch handler of a LoneBroker directly. It has
// its own session cache, so that two consumers can send the same requests.

import { FetchSessions } from '@samsa/broker/protocols/kafka/fetch-sessions/fetch-sessions'
import { fetch } from '@samsa/broker/protocols/kafka/handlers/fetch'
import type {
  RequestContext,
  RequestOf,
  ResponseOf,
} from '@samsa/broker/protocols/kafka/handlers/handler'
import { rackAwareSelector } from '@samsa/broker/protocols/kafka/handlers/shared/nearest-replica'
import {
  type WholeFetch,
  wholeFetch,
} from '@samsa/broker/protocols/kafka/handlers/shared/whole-fetch'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import type { LoneBroker } from './lone-broker.ts'

type FetchRequest = RequestOf<'fetch'>
export type RequestedPartition = FetchRequest['topics'][number]['partitions'][number]

export interface Asking extends Partial<FetchRequest> {
  readonly apiVersion?: number
  /** Whether the client may not read any of its topics. */
  readonly isRefused?: boolean
}

export function askedAt(partition: number, fetchOffset = 0): RequestedPartition {
  const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 }
  return { partition, fetchOffset, partitionMaxBytes: 1 << 20, ...epochs } as RequestedPartition
}

export class SessionConsumer {
  readonly principal = 'User:ada'
  readonly sessions = new FetchSessions({ slots: () => 1, random: () => 0.5 })
  readonly services: Services
  sessionId = 0
  #sessionEpoch = 0
  /** Null while a fetch waits. */
  response: ResponseOf<'fetch'> | null = null
  /** How often a fetch has checked a partition. */
  looks = 0

  constructor(broker: LoneBroker) {
    const { replicas, time } = broker
    const counted = (find: typeof replicas.replica): typeof replicas.replica => {
      return (topic, index) => {
        this.looks++
        return find(topic, index)
      }
    }
    this.services = {
      nodeId: 1,
      config: () => ({ fetchMaxBytes: 1 << 20, replicaSelectorClass: rackAwareSelector }),
      metadata: () => broker.image,
      replicas: {
        replica: counted((topic, index) => replicas.replica(topic, index)),
        leader: counted((topic, index) => replicas.leader(topic, index)),
        inContact: true,
      },
      quotas: { enforced: false },
      fetchSessions: this.sessions,
      metrics: { onFetched: () => {} },
      clock: time,
      timers: time,
    } as unknown as Services
  }

  /** The next fetch begins a new session. */
  restart(): void {
    this.#sessionEpoch = 0
  }

  /** Applies the next request to the session, as happens before its handler runs. */
  async begin({ apiVersion = 12, isRefused = false, ...fields }: Asking) {
    const context = {
      apiVersion,
      principal: this.principal,
      signal: new AbortController().signal,
      allocatableBytes: () => Number.POSITIVE_INFINITY,
      allocate: (bytes: number) => Buffer.alloc(bytes),
    } as unknown as RequestContext
    const request = {
      replicaId: -1,
      replicaState: { replicaId: -1 },
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1 << 20,
      isolationLevel: 0,
      sessionId: this.sessionId,
      sessionEpoch: this.#sessionEpoch++,
      topics: [],
      forgottenTopicsData: [],
      rackId: '',
      ...fields,
    } as FetchRequest
    const whole = await wholeFetch(request, this.services, context)
    const judged: WholeFetch = { ...whole, refusedTopics: isRefused ? whole.topics : [] }
    return { request: judged, context }
  }

  async fetch(asking: Asking = {}): Promise<void> {
    this.response = null
    const { request, context } = await this.begin(asking)
    this.response = (await fetch(request, this.services, context)) ?? null
    this.sessionId = this.response?.sessionId ?? 0
  }

  get rows() {
    return [...(this.response?.responses ?? [])].flatMap(({ partitions }) => [...partitions])
  }
}
