// Checks the arguments of the client's methods. JavaScript callers have no compiler, and an option
// that is misspelled, or is one of another library, must not be ignored.

import { SamsaError } from './errors.ts'

export function invalid(text: string): SamsaError {
  return new SamsaError('INVALID_REQUEST', text)
}

/** Throws if the option's value is wrong. It is not called for undefined. */
export type Check = (name: string, value: unknown) => void

/** The compiler asks for a check of every option. */
export type Checks<Options> = { readonly [Name in keyof Options]-?: Check }

const untilFinished = 'but an id stays taken after its job has finished, until queue.remove(id)'

/** What to do about the options of KafkaJS, BullMQ and pg-boss, and about our own in a wrong place. */
const adviceFor: Readonly<Record<string, string>> = {
  ssl: 'use tls',
  sasl: 'use user and password, or token',
  username: 'use user',
  brokers: 'use bootstrap',
  groupId: 'use group',
  fromBeginning: 'use from',
  transactionalId: 'transactions need a Kafka client',
  messages: 'call send for each record',
  timestamp: 'use timestampMs',
  delay: 'set the header x-delay-ms, or use queue.add',
  jobId: 'use id',
  deduplication: `use id, ${untilFinished}`,
  singletonKey: `use id, ${untilFinished}`,
  startAfter: 'use delay',
  attempts: 'it is an option of queue.add; a worker has retries',
  retryLimit: 'use attempts',
  retries: 'it is an option of queue.work; a job has attempts',
  removeOnComplete: `leave it out, as the retention of the queue removes finished jobs, ${untilFinished}`,
  removeOnFail: 'leave it out, as dead jobs are kept for 30 days',
  limiter: 'it is an option of client.queue',
  repeat: 'use queue.schedule',
  tz: 'use timeZone',
  jitter: "leave it out, or give the worker's backoff a function",
}

export function checkOptions(
  method: string,
  options: unknown,
  checks: Readonly<Record<string, Check>>,
): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw invalid(`the options of ${method} must be an object, not ${shown(options)}`)
  }
  for (const name of Object.keys(options)) {
    const value = (options as Record<string, unknown>)[name]
    if (value === undefined) continue
    if (!Object.hasOwn(checks, name)) throw invalid(noSuchOption(method, name, checks))
    checks[name]?.(name, value)
  }
}

function noSuchOption(method: string, name: string, checks: object): string {
  const advice = Object.hasOwn(adviceFor, name) ? `: ${adviceFor[name]}` : ''
  return `${method} has no option ${name}${advice}. Its options are ${Object.keys(checks).join(', ')}`
}

/** For an option that is checked where it is used. */
export const checkedLater: Check = () => {}

export function checkThat(what: string, isRight: (value: unknown) => boolean): Check {
  return (name, value) => {
    if (!isRight(value)) throw invalid(`${name} must be ${what}, not ${shown(value)}`)
  }
}

export function checkOneOf(...values: readonly string[]): Check {
  const what = values.map((value) => `'${value}'`).join(' or ')
  return checkThat(what, (value) => values.includes(value as string))
}

export const checkBoolean = checkThat('true or false', (value) => typeof value === 'boolean')
export const checkFunction = checkThat('a function', (value) => typeof value === 'function')
export const checkCount: Check = (name, value) => checkInteger(name, value, { min: 1 })
export const checkTimeout: Check = (name, value) => checkMs(name, value, { min: 1 })
export const checkIsolation = checkOneOf('read_committed', 'read_uncommitted')

/** For a time that may be Infinity. */
export const checkPatience = checkThat(
  'a number of milliseconds',
  (value) => typeof value === 'number' && value >= 0,
)

export const checkSignal = checkThat(
  'an AbortSignal',
  (value) => typeof (value as Partial<AbortSignal> | null)?.addEventListener === 'function',
)

export const checkPartitions = checkThat(
  'an array of partition numbers',
  (value) => Array.isArray(value) && value.every((one) => Number.isInteger(one) && one >= 0),
)

/** Consumers and workers cannot do without these two. */
export function checkMember(what: string, { group, topics }: { group: unknown; topics: unknown }) {
  const isName = (name: unknown) => typeof name === 'string' && name !== ''
  if (isName(group) && Array.isArray(topics) && topics.length > 0 && topics.every(isName)) return
  throw invalid(`${what} needs a group and a list of topics: { group: 'g', topics: ['t'] }`)
}

/** Undefined passes. */
export function checkInteger(
  name: string,
  value: unknown,
  { min, max = 2 ** 31 - 1 }: { readonly min: number; readonly max?: number },
): void {
  if (value === undefined) return
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return
  const range = max === 2 ** 31 - 1 ? `of ${min} or more` : `from ${min} to ${max}`
  throw invalid(`${name} must be a whole number ${range}, not ${shown(value)}`)
}

/** Undefined passes. */
export function checkMs(name: string, value: unknown, { min } = { min: 0 }): void {
  if (value === undefined || (typeof value === 'number' && value >= min && value < 1e15)) return
  throw invalid(`${name} must be a number of milliseconds, ${min} or more, not ${shown(value)}`)
}

export function checkText(name: string, value: unknown): void {
  if (typeof value === 'string' && value !== '' && value.isWellFormed()) return
  throw invalid(`${name} must be a string that is not empty, not ${shown(value)}`)
}

export function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40))
  if (typeof value === 'function') return 'a function'
  if (Array.isArray(value)) return 'an array'
  return typeof value === 'object' && value !== null ? 'an object' : String(value)
}
