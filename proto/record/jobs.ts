// The names of a job queue's parts, and what is told of a job (docs/guides/jobs.md). Brokers and
// clients share them.

import { deadLetterHeaders, headerText, setAside } from './dead-letter.ts'
import { delayHeaders } from './delay.ts'
import { priorityHeader, ttlHeader } from './queue-headers.ts'

export const jobIdHeader = 'job-id'
export const jobHeaders = {
  name: 'job-name',
  attempts: 'job-attempts',
  /** Such as `fixed 1000`, or `exponential 1000`. */
  backoff: 'job-backoff',
  /** These three are in flows.ts. */
  awaits: 'job-awaits',
  parent: 'job-parent',
  children: 'job-children',
  /** On a delayed job that is a schedule. */
  repeat: 'job-repeat',
} as const
/** An AMQP client's `messageId`. */
const messageIdHeader = 'amqp.message-id'

/** Of JSON. A request of a worker can have twice the size of a result. */
export const resultBytesMax = 128 * 1024
export const progressBytesMax = 4 * 1024
/** Ids in a request, and jobs in a page. */
export const jobsPerCallMax = 1_000

type Headers = Parameters<typeof headerText>[0]

interface Place {
  readonly partition: number
  readonly offset: number
}

export interface JobRecord extends Place {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: Headers
}

/** A record without an id of its own is named by where it is stored. */
export function jobIdOf(headers: Headers, { partition, offset }: Place): string {
  const id = headerText(headers, jobIdHeader) ?? headerText(headers, messageIdHeader)
  return id ?? `${partition}:${offset}`
}

/** The inverse, for an id of that form. */
export function placeNamedBy(id: string): Place | null {
  const [, partition, offset] = /^(0|[1-9]\d{0,9}):(0|[1-9]\d{0,14})$/.exec(id) ?? []
  return offset === undefined ? null : { partition: Number(partition), offset: Number(offset) }
}

/**
 * Ends the share group of a job queue and of a RabbitMQ queue, so that both are one queue. A
 * consumer group often has the name of its topic, and cannot be a share group as well.
 */
export const queueGroupSuffix = '.queue'

export function jobGroupOf(queue: string): string {
  return queue + queueGroupSuffix
}

/** Headers that an option of a job sets, with that option; null if only brokers may set it. */
export const optionOfHeader: ReadonlyMap<string, string | null> = new Map([
  [delayHeaders.delayMs, 'delay'],
  [delayHeaders.deliverAt, 'delay'],
  [delayHeaders.id, 'id'],
  [jobIdHeader, 'id'],
  [jobHeaders.name, 'name'],
  [jobHeaders.attempts, 'attempts'],
  [jobHeaders.backoff, 'backoff'],
  [jobHeaders.awaits, null],
  [jobHeaders.parent, null],
  [jobHeaders.children, null],
  [jobHeaders.repeat, null],
  [priorityHeader, 'priority'],
  [ttlHeader, 'ttl'],
  [delayHeaders.cancel, null],
  [delayHeaders.half, null],
  [delayHeaders.commit, null],
  [delayHeaders.rollback, null],
])

/** What a handler and the lists of jobs all tell. */
export interface JobInfo {
  /** The option `id`, or else where the job is stored, as `partition:offset`. */
  readonly id: string
  /** Empty for a job without a name. */
  readonly name: string
  readonly orderKey: string | null
  readonly headers: Readonly<Record<string, string>>
}

function isOfSamsa(header: string): boolean {
  return optionOfHeader.has(header) || /^(x-created-at$|x-carried$|__dlq\.)/.test(header)
}

export function jobInfo(record: Omit<JobRecord, 'value'>): JobInfo {
  const { key, headers } = record
  // Without those of options and brokers, so that a handler can pass the headers on to a job.
  const own = headers.filter((header) => !isOfSamsa(header.key.toLowerCase()))
  return {
    id: jobIdOf(headers, record),
    name: headerText(headers, jobHeaders.name) ?? '',
    orderKey: key?.toString() ?? null,
    headers: Object.fromEntries(own.map((header) => [header.key, header.value?.toString() ?? ''])),
  }
}

const letterHeaders: ReadonlySet<string> = new Set(Object.values(deadLetterHeaders))

/** The job that a dead letter is a copy of. */
export function jobOfLetter({ key, value, headers }: Omit<JobRecord, keyof Place>): JobRecord {
  return {
    partition: Number(headerText(headers, deadLetterHeaders.partition)),
    offset: Number(headerText(headers, deadLetterHeaders.offset)),
    key,
    value,
    headers: headers.filter((header) => !letterHeaders.has(header.key)),
  }
}

/** For a dead job that is added again: it keeps its id, and is neither delayed nor expired. */
export function retriedHeaders(job: JobRecord): Headers {
  const id = { key: jobIdHeader, value: Buffer.from(jobIdOf(job.headers, job)) }
  return [...setAside(job.headers).filter(({ key }) => key !== jobIdHeader), id]
}
