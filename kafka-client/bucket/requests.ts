// Asks the brokers about the bucket (docs/operating/backups.md). Apache Kafka ignores the
// question, and so looks like a broker without one.

import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import type { BucketChange, BucketResponse } from '@samsa/proto/kafka/bucket'
import { ClientError, withHintKey } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaError, StoppedError, throwIfError } from '../errors.ts'
import { bucketTimeoutMs } from '../limits.ts'
import { type BucketReports, type BucketStatus, statusOf } from './status.ts'

type Action =
  'positions' | 'records' | 'metadata' | 'claim' | 'verify' | 'verify-metadata' | 'erase'

export function noBucketError(): ClientError {
  const error = new ClientError('this cluster has no bucket: set samsa.bucket on all nodes')
  return withHintKey(error, 'no-bucket')
}

/**
 * Null for a cluster without a bucket. `topics` are reported with their partitions. Rejects if no
 * broker answers, as for a user without DESCRIBE on the cluster.
 */
export async function bucketStatus(
  cluster: Cluster,
  topics: readonly string[] = [],
): Promise<BucketStatus | null> {
  if (!(await cluster.serves('describeCluster'))) return null
  return statusOf(await cluster.retrying(() => bucketReports(cluster, topics)))
}

export async function requireBucket(cluster: Cluster): Promise<BucketStatus> {
  const status = await bucketStatus(cluster)
  if (status === null) throw noBucketError()
  return status
}

/** For views that do without: null also if the user may not ask, or the brokers are slow. */
export async function bucketStatusIfAny(
  cluster: Cluster,
  topics: readonly string[] = [],
): Promise<BucketStatus | null> {
  const call = async () => {
    // Without a bucket, a silent broker must not cost any time.
    const { response } = await cluster.toAny('describeCluster', questionOf([]))
    return checked(response.samsaBucket) && statusOf(await bucketReports(cluster, topics))
  }
  const asking = call().catch(ignoreFailure)
  const reply = await withTimeout(asking, bucketTimeoutMs, systemTimers)
  return reply === timedOut ? null : reply
}

/** Passes on bugs, and that the user has stopped the command. */
export function ignoreFailure(error: unknown): null {
  if (error instanceof ClientError && !(error instanceof StoppedError)) return null
  throw error
}

/** Rejects only if no broker answers. */
export async function bucketReports(
  cluster: Cluster,
  topics: readonly string[] = [],
): Promise<BucketReports> {
  await cluster.refresh([])
  const responses = cluster.brokers.map(async ({ id }) => {
    try {
      const { response } = await cluster.toBroker(id, 'describeCluster', questionOf(topics))
      return { id, response: checked(response.samsaBucket), error: null }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      return { id, response: null, error }
    }
  })
  const results = await Promise.all(responses)
  const answered = results.filter(({ error }) => error === null)
  if (answered.length === 0 && results[0]?.error) throw results[0].error
  return {
    responses: new Map(answered.map(({ id, response }) => [id, response])),
    silent: results.flatMap(({ id, error }) => (error === null ? [] : failureOf(id, error))),
  }
}

export async function changeBucket(
  cluster: Cluster,
  broker: number,
  samsaBucket: Partial<BucketChange> & { readonly action: Action },
): Promise<BucketResponse> {
  const body = { dirs: [], samsaBucket }
  // The response waits for the store.
  const call = { lane: 'bucket' }
  const { response } = await cluster.toBroker(broker, 'alterReplicaLogDirs', body, call)
  const reply = checked(response.samsaBucket, `broker ${broker}`)
  if (reply === null) throw noBucketError()
  return reply
}

/** Sent once: after a lost response, a second request would be told that there is no such topic. */
export async function restoreTopic(
  cluster: Cluster,
  topic: { readonly topicId: string; readonly name: string; readonly keepsAll: boolean },
): Promise<void> {
  const body = { dirs: [], samsaBucket: { action: 'restore-topic', ...topic } }
  const { samsaBucket } = await cluster.toController('alterReplicaLogDirs', body)
  if (checked(samsaBucket, `topic ${topic.name}`) === null) throw noBucketError()
}

function failureOf(broker: number, error: unknown): string {
  return `broker ${broker}${error instanceof KafkaError ? `: ${error.reason}` : ' does not answer'}`
}

function questionOf(topics: readonly string[]) {
  return { includeClusterAuthorizedOperations: false, samsaBucket: { topics } }
}

function checked(response: BucketResponse | null, about = 'the bucket'): BucketResponse | null {
  if (response !== null) throwIfError(response.errorCode, about, response.errorMessage)
  return response?.bucket ? response : null
}
