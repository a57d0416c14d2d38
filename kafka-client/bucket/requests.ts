// Asks the brokers about the bucket (docs/TIERED.md). Apache Kafka and older releases ignore the
// question, and so look like brokers without one.

import type { BucketAnswer } from '@samsa/proto/kafka/bucket'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaError, throwIfError } from '../errors.ts'
import { type BucketReports, type BucketStatus, statusOf } from './status.ts'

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

/** Rejects only if no broker answers. */
export async function bucketReports(
  cluster: Cluster,
  topics: readonly string[] = [],
): Promise<BucketReports> {
  await cluster.refresh([])
  const asked = cluster.brokers.map(async ({ id }) => {
    try {
      const { response } = await cluster.toBroker(id, 'describeCluster', questionOf(topics))
      return { id, answer: checked(response.samsaBucket), error: null }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      return { id, answer: null, error }
    }
  })
  const results = await Promise.all(asked)
  const answered = results.filter(({ error }) => error === null)
  if (answered.length === 0 && results[0]?.error) throw results[0].error
  return {
    answers: new Map(answered.map(({ id, answer }) => [id, answer])),
    silent: results.flatMap(({ id, error }) => (error === null ? [] : failureOf(id, error))),
  }
}

export function failureOf(broker: number, error: unknown): string {
  return `broker ${broker}${error instanceof KafkaError ? `: ${error.reason}` : ' does not answer'}`
}

function questionOf(topics: readonly string[]) {
  return { includeClusterAuthorizedOperations: false, samsaBucket: { topics } }
}

function checked(answer: BucketAnswer | null): BucketAnswer | null {
  if (answer !== null) throwIfError(answer.errorCode, 'the bucket', answer.errorMessage)
  return answer?.bucket ? answer : null
}
