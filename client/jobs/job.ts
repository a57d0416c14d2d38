// A job as a record. Pure.

import { TextDecoder, types } from 'node:util'
import { delayHeaders } from '@samsa/proto/record/delay'
import { jobHeaders, jobIdHeader, optionOfHeader } from '@samsa/proto/record/jobs'
import { priorityHeader, ttlHeader } from '@samsa/proto/record/queue-headers'
import {
  type Checks,
  checkedLater,
  checkInteger,
  checkMs,
  checkText,
  checkTimeout,
  invalid,
  shown,
} from '../arguments.ts'
import { retriesMax } from './limits.ts'

/** Converts the data of jobs, for example with a schema registry. */
export interface Codec<Data> {
  encode(data: Data): Uint8Array | string | Promise<Uint8Array | string>
  decode(value: Buffer): Data | Promise<Data>
}

/** A handler throws this to fail a job without retries. */
export class UnrecoverableError extends Error {
  override readonly name = 'UnrecoverableError'
}

/** A handler may throw this after `job.moveToDelayed`, as in BullMQ. Returning does the same. */
export class DelayedError extends Error {
  override readonly name = 'DelayedError'
}

/** By name, because the packages samsa and @samsa/client each have the class. */
export function isUnrecoverable(error: unknown): boolean {
  return (error as Partial<Error> | null | undefined)?.name === 'UnrecoverableError'
}

export function jsonCodec<Data>(): Codec<Data> {
  const utf8 = new TextDecoder('utf-8', { fatal: true })
  return {
    encode(data) {
      let text: string | undefined
      try {
        text = JSON.stringify(data)
      } catch (error) {
        throw invalid(`the data cannot be written as JSON: ${(error as Error).message}`)
      }
      if (text === undefined) throw invalid(`the data must be JSON, not ${shown(data)}`)
      return text
    },
    decode(value) {
      try {
        return JSON.parse(utf8.decode(value)) as Data
      } catch (error) {
        const { name, message } = error as Error
        const why = name === 'SyntaxError' ? message : 'it is not UTF-8; send UTF-8, or set a codec'
        throw new UnrecoverableError(`the data is not JSON: ${why}`)
      }
    },
  }
}

export interface JobBackoff {
  readonly type: 'fixed' | 'exponential'
  readonly delay: number
}

export interface AddOptions {
  /** Tells the handler, and whoever looks at the queue, what kind of job it is. */
  readonly name?: string | undefined
  /** Milliseconds from now, or a time. */
  readonly delay?: number | Date | undefined
  /** 0 to 9; higher ones run first. */
  readonly priority?: number | undefined
  /** A second job with this id is dropped, unless the first was cancelled. */
  readonly id?: string | undefined
  /** In an ordered queue, jobs with the same key run one after the other. */
  readonly orderKey?: string | undefined
  /** Milliseconds after which a job that still waits for a worker is dropped. */
  readonly ttl?: number | undefined
  /** How often the job is tried, with the first time. Default: the worker's `retries`, plus 1. */
  readonly attempts?: number | undefined
  /** In place of the worker's. A number is the first pause in milliseconds, which then doubles. */
  readonly backoff?: number | JobBackoff | undefined
  /** The handler gets them, too: `traceparent`, for example. */
  readonly headers?: Readonly<Record<string, string | undefined>> | undefined
}

export const addChecks: Checks<AddOptions> = {
  name: (option, value) => void checkedName(option, value as string),
  delay: checkedLater,
  priority: (name, value) => checkInteger(name, value, { min: 0, max: 9 }),
  id: checkedLater,
  orderKey: checkText,
  ttl: checkTimeout,
  attempts: (name, value) => checkInteger(name, value, { min: 1, max: retriesMax + 1 }),
  backoff: checkedLater,
  headers: checkedLater,
}

export interface QueueRules {
  readonly name: string
  readonly ordered: boolean
  readonly hasPriorities: boolean
}

/** Also of a name. */
export const idLengthMax = 200

/** Throws INVALID_REQUEST for an option that is wrong, or that the queue would ignore. */
export function headersOf(options: AddOptions, queue: QueueRules): Record<string, string> {
  const { name, delay, priority, id, ttl } = options
  checkOrder(options, queue)
  const headers = ownHeaders(options.headers ?? {})
  if (name !== undefined) headers[jobHeaders.name] = name
  if (priority !== undefined) headers[priorityHeader] = String(priority)
  if (ttl !== undefined) headers[ttlHeader] = String(Math.ceil(ttl))
  if (id !== undefined) headers[jobIdHeader] = checkedId(id)
  if (delay === undefined) return headers
  if (id !== undefined) headers[delayHeaders.id] = id
  // Not by its class, which a test's fake dates replace.
  if (types.isDate(delay)) {
    if (Number.isNaN(delay.getTime())) throw invalid('delay is an invalid Date')
    headers[delayHeaders.deliverAt] = delay.toISOString()
  } else {
    checkMs('delay', delay)
    headers[delayHeaders.delayMs] = String(Math.ceil(delay))
  }
  return headers
}

export function checkedId(id: string): string {
  return checkedName('id', id)
}

function checkedName(option: string, text: string): string {
  checkText(option, text)
  if (text.length <= idLengthMax) return text
  throw invalid(`${option} can have ${idLengthMax} characters at most`)
}

function checkOrder({ orderKey, priority }: AddOptions, queue: QueueRules): void {
  if (orderKey !== undefined && !queue.ordered) {
    const fix = `client.queue('${queue.name}', { ordered: true })`
    throw invalid(`orderKey needs an ordered queue: create it with ${fix}, or set keyConcurrency`)
  }
  if (priority === undefined || queue.hasPriorities) return
  const why = queue.ordered ? 'it is ordered' : 'its group has share.priority.enable=false'
  throw invalid(`priority has no effect in the queue ${queue.name}, because ${why}`)
}

function ownHeaders(given: NonNullable<AddOptions['headers']>): Record<string, string> {
  if (typeof given !== 'object' || Symbol.iterator in given) {
    throw invalid("headers must be an object, such as { traceparent: '00-…' }")
  }
  const entries = Object.entries(given).filter(([, value]) => value !== undefined)
  for (const [name, value] of entries) {
    if (typeof value !== 'string') {
      throw invalid(`the header ${name} must be a string, not ${shown(value)}`)
    }
    const option = optionOfHeader.get(name.toLowerCase())
    if (option === undefined) continue
    throw invalid(
      `a job cannot have the header ${name}${option ? `: use the option ${option}` : ''}`,
    )
  }
  return Object.fromEntries(entries) as Record<string, string>
}
