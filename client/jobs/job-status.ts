// What the brokers tell of a job, as the application gets it.

import type { Job as WireJob } from '@samsa/proto/grpc/gen/jobs'
import { type JobState, reported } from '@samsa/proto/jobs'
import { type JobInfo, jobsPerCallMax } from '@samsa/proto/record/jobs'
import { type Checks, checkInteger, checkText } from '../arguments.ts'
import type { Codec } from './job.ts'

/** Times are milliseconds since 1970. What a job does not have is undefined. */
export interface JobStatus<Data = unknown, Result = unknown> extends JobInfo {
  readonly state: JobState
  /** Undefined if retention has deleted it, or the codec cannot read it. */
  readonly data: Data | undefined
  readonly progress: unknown
  /** What the handler has returned. */
  readonly result: Result | undefined
  /** What the last failed attempt threw. For a completed job: why its worker sent no result. */
  readonly error: string | undefined
  /** The attempts that have begun. */
  readonly attempts: number
  /** When the job was added. */
  readonly timestamp: number | undefined
  /** When its last attempt began. */
  readonly processedOn: number | undefined
  readonly finishedOn: number | undefined
  /** When a delayed job is due. */
  readonly runAt: number | undefined
}

export interface JobPage<Data = unknown, Result = unknown> {
  readonly jobs: JobStatus<Data, Result>[]
  /** Undefined after the last page. Earlier pages may be short, or empty. */
  readonly cursor: string | undefined
}

export interface ListOptions {
  /** Up to 1,000. Default: 100. */
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}

export const listChecks: Checks<ListOptions> = {
  limit: (name, value) => checkInteger(name, value, { min: 1, max: jobsPerCallMax }),
  cursor: checkText,
}

export async function statusOf<Data, Result>(
  job: WireJob,
  codec: Codec<Data>,
): Promise<JobStatus<Data, Result>> {
  const { id, name, orderKey, value, attempts } = job
  const decode = async () => (value === null ? undefined : codec.decode(value))
  return {
    id,
    name,
    state: job.state as JobState,
    data: await decode().catch(() => undefined),
    orderKey,
    headers: Object.fromEntries(job.headers.map((header) => [header.key, header.value])),
    progress: reported(job.progress),
    result: reported(job.result) as Result,
    error: job.error ?? undefined,
    attempts,
    timestamp: job.timestamp ?? undefined,
    processedOn: job.processedOn ?? undefined,
    finishedOn: job.finishedOn ?? undefined,
    runAt: job.runAt ?? undefined,
  }
}
