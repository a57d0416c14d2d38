// A member's share session at one broker (KIP-932). Requests are numbered by an epoch and name only
// added or removed partitions. The session ends with its connection or when a request fails; the
// next fetch opens a new one.

import { errorCodes } from '@samsa/proto/kafka/errors'
import type { Cluster } from '../cluster.ts'
import type { ResponseOf } from '../connection.ts'
import { IncompatibleError, KafkaError, throwIfError } from '../errors.ts'
import { closeTimeoutMs, fetchBytesMax, fetchWaitMs } from '../limits.ts'
import type { AcknowledgedPartition, SharePartition } from './share-acknowledgements.ts'

export interface ShareSessionOptions {
  readonly groupId: string
  readonly memberId: string
  readonly brokerId: number
}

export interface ShareFetchLimits {
  readonly recordsMax: number
  /** Makes `recordsMax` a hard limit; the rest of a batch is left for other members. */
  readonly isExact: boolean
}

const closingEpoch = -1
const epochMax = 0x7fff_ffff
const recordLimit = 1

export class ShareSession {
  readonly #cluster: Cluster
  readonly #options: ShareSessionOptions
  readonly #lane: string
  /** Epoch of the next request; 0 opens a session. */
  #epoch = 0
  #partitions = new Map<string, SharePartition>()

  constructor(cluster: Cluster, options: ShareSessionOptions) {
    this.#cluster = cluster
    this.#options = options
    // Own connection: a fetch may wait, and the session must not end when a shared one closes.
    this.#lane = `share ${options.memberId}`
  }

  async fetch(
    requested: readonly SharePartition[],
    { recordsMax, isExact }: ShareFetchLimits,
  ): Promise<ResponseOf<'shareFetch'>> {
    const { groupId, memberId, brokerId } = this.#options
    const before = this.#partitions
    this.#partitions = new Map(requested.map((one) => [`${one.topicId}:${one.partition}`, one]))
    const added = [...this.#partitions].filter(([key]) => !before.has(key))
    const forgotten = [...before].filter(([key]) => !this.#partitions.has(key))
    const request = {
      groupId,
      memberId,
      shareSessionEpoch: this.#nextEpoch(),
      maxWaitMs: fetchWaitMs,
      minBytes: 1,
      maxBytes: fetchBytesMax,
      maxRecords: recordsMax,
      batchSize: recordsMax,
      shareAcquireMode: isExact ? recordLimit : 0,
      topics: byTopicId(added.map(([, one]) => one)).map(([topicId, list]) => ({
        topicId,
        partitions: list.map(({ partition: partitionIndex }) => ({
          partitionIndex,
          acknowledgementBatches: [],
        })),
      })),
      forgottenTopicsData: byTopicId(forgotten.map(([, one]) => one)).map(([topicId, list]) => ({
        topicId,
        partitions: list.map(({ partition }) => partition),
      })),
    }
    const body = (version: number) => (version < 2 ? request : { ...request, isRenewAck: false })
    return await this.#whileOpen(async () => {
      const options = { lane: this.#lane }
      const { response } = await this.#cluster.toBroker(brokerId, 'shareFetch', body, options)
      throwIfError(response.errorCode, `fetch from broker ${brokerId}`, response.errorMessage)
      return response
    })
  }

  async acknowledge(
    partitions: readonly AcknowledgedPartition[],
    { isRenewal = false } = {},
  ): Promise<ResponseOf<'shareAcknowledge'>> {
    this.#throwIfEnded()
    return await this.#acknowledge(this.#nextEpoch(), partitions, { isRenewal })
  }

  /** Sends the last acknowledgements and closes the session, which releases all other records. */
  async close(
    partitions: readonly AcknowledgedPartition[],
  ): Promise<ResponseOf<'shareAcknowledge'> | undefined> {
    if (this.#epoch === 0 && partitions.length === 0) return undefined
    this.#throwIfEnded()
    const timeoutMs = closeTimeoutMs
    const response = await this.#acknowledge(closingEpoch, partitions, {
      isRenewal: false,
      timeoutMs,
    })
    this.#end()
    return response
  }

  async #acknowledge(
    shareSessionEpoch: number,
    partitions: readonly AcknowledgedPartition[],
    { isRenewal, ...options }: { readonly isRenewal: boolean; readonly timeoutMs?: number },
  ): Promise<ResponseOf<'shareAcknowledge'>> {
    const { groupId, memberId, brokerId } = this.#options
    const topics = byTopicId(partitions).map(([topicId, list]) => ({
      topicId,
      partitions: list.map(({ partition: partitionIndex, batches: acknowledgementBatches }) => ({
        partitionIndex,
        acknowledgementBatches,
      })),
    }))
    const request = { groupId, memberId, shareSessionEpoch, topics }
    const body = (version: number) => {
      if (version >= 2) return { ...request, isRenewAck: isRenewal }
      if (!isRenewal) return request
      throw new IncompatibleError(`broker ${brokerId} cannot lengthen the lock of a record`)
    }
    return await this.#whileOpen(async () => {
      const call = { ...options, lane: this.#lane }
      const { response } = await this.#cluster.toBroker(brokerId, 'shareAcknowledge', body, call)
      throwIfError(response.errorCode, `broker ${brokerId}`, response.errorMessage)
      return response
    })
  }

  #throwIfEnded(): void {
    if (this.#epoch !== 0) return
    throw new KafkaError(errorCodes.SHARE_SESSION_NOT_FOUND, `broker ${this.#options.brokerId}`)
  }

  #nextEpoch(): number {
    const epoch = this.#epoch
    this.#epoch = epoch === epochMax ? 1 : epoch + 1
    return epoch
  }

  async #whileOpen<T>(request: () => Promise<T>): Promise<T> {
    try {
      return await request()
    } catch (error) {
      this.#end()
      throw error
    }
  }

  #end(): void {
    this.#epoch = 0
    this.#partitions = new Map()
  }
}

function byTopicId<T extends SharePartition>(items: readonly T[]): [string, T[]][] {
  const topics = new Map<string, T[]>()
  for (const item of items) {
    const list = topics.get(item.topicId)
    if (list === undefined) topics.set(item.topicId, [item])
    else list.push(item)
  }
  return [...topics]
}
