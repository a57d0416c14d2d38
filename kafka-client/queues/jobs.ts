// The jobs of a queue (docs/guides/jobs.md): by id, by state, and their changes. Only for Samsa.

import { type JobChange, type JobPage, type JobView, jobOperations } from '@samsa/proto/jobs'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { IncompatibleError, throwIfError } from '../errors.ts'

export type { JobChange, JobPage, JobState, JobView, ListedState } from '@samsa/proto/jobs'

export interface JobName {
  readonly queue: string
  readonly id: string
}

export async function getJob(cluster: Cluster, job: JobName): Promise<JobView | undefined> {
  return (await operate<JobPage>(cluster, jobOperations.get, job)).jobs[0]
}

/** A page may be short although more follow. */
export function listJobs(
  cluster: Cluster,
  request: { queue: string; state: string; limit: number; cursor: string },
): Promise<JobPage> {
  return operate(cluster, jobOperations.list, request)
}

const needs: Readonly<Record<JobChange, string>> = {
  remove: 'a running job cannot be removed',
  retry: 'only a failed job with a dead letter can be retried',
  promote: 'only a delayed job can be promoted',
}

export class UnchangedJobError extends ClientError {}

/** Throws an UnchangedJobError that tells why the job is as it was. */
export async function changeJob(cluster: Cluster, job: JobName, change: JobChange): Promise<void> {
  const request = { ...job, change }
  if (await operate<boolean>(cluster, jobOperations.change, request)) return
  const { state, attempts } = (await getJob(cluster, job)) ?? {}
  const isNameless = change === 'remove' && state === 'delayed' && attempts === 0
  const need = isNameless
    ? 'without an id of its own it cannot be removed before it is due'
    : needs[change]
  const why = `job ${job.id} is ${state}, and ${need}`
  throw new UnchangedJobError(state === undefined ? unknownJob(job) : why)
}

export function unknownJob({ queue, id }: JobName): string {
  return `queue ${queue} has no job ${id}: it was not added, is removed, or is past its retention`
}

function operate<T>(cluster: Cluster, name: string, request: Pick<JobName, 'queue'>) {
  return cluster.retrying(async (): Promise<T> => {
    const { response } = await cluster.toAny('describeCluster', {
      includeClusterAuthorizedOperations: false,
      samsaOperation: { name, body: Buffer.from(JSON.stringify(request)) },
    })
    const reply = response.samsaOperation
    if (reply === null) throw new IncompatibleError('this cluster has no jobs: it needs Samsa')
    throwIfError(reply.errorCode, `queue ${request.queue}`, reply.errorMessage)
    return JSON.parse(String(reply.body))
  })
}
