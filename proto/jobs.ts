// What brokers tell of jobs, as JSON: to each other, to the commands and to the console
// (docs/guides/jobs.md). grpc/jobs.proto has the same fields, with their meanings. Imports nothing,
// so that code for browsers can use it.

export const listedStates = [
  'waiting',
  'active',
  'delayed',
  'waiting-children',
  'completed',
  'failed',
] as const
export type ListedState = (typeof listedStates)[number]

/** `unknown`: the job has left the queue, and nobody has told how. */
export const jobStates = [...listedStates, 'unknown'] as const
export type JobState = (typeof jobStates)[number]

export function hasEnded(state: JobState | undefined): boolean {
  return state === 'completed' || state === 'failed' || state === 'unknown'
}

export const jobChanges = ['remove', 'retry', 'promote'] as const
export type JobChange = (typeof jobChanges)[number]

export interface JobView {
  readonly id: string
  readonly name: string
  readonly state: JobState
  readonly orderKey: string | null
  readonly headers: Readonly<Record<string, string>>
  readonly valueBase64: string | null
  /** These two are JSON, as the worker has sent it. */
  readonly progress: string | null
  readonly result: string | null
  readonly error: string | null
  readonly attempts: number
  readonly timestamp: number | null
  readonly processedOn: number | null
  readonly finishedOn: number | null
  readonly runAt: number | null
  readonly awaits?: string
}

export interface JobPage {
  readonly jobs: readonly JobView[]
  /** Null after the last page. */
  readonly cursor: string | null
}

export const jobEventNames = [
  'waiting',
  'active',
  'progress',
  'retrying',
  'completed',
  'failed',
  'removed',
] as const

export interface JobEventView extends Pick<JobView, 'progress' | 'result' | 'error'> {
  readonly event: (typeof jobEventNames)[number]
  readonly jobId: string
  readonly timestamp: number
}

/** The admin operations (kafka/admin-operation.ts). */
export const jobOperations = { get: 'jobs.get', list: 'jobs.list', change: 'jobs.change' } as const

/** The value of a result or a progress. Brokers do not check what a worker sends. */
export function reported(json: string | null): unknown {
  try {
    return json === null ? undefined : JSON.parse(json)
  } catch {
    return json
  }
}
