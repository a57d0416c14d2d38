// What the clients of both brokers have seen at a step, and questions about what led there. Pure.

import { isDeepStrictEqual } from 'node:util'
import type { Step, Table } from './steps.ts'

/** An answer or a message, of which only the fields that the list of differences asks are typed. */
export interface Reply {
  refused?: number
  body?: string
  expiration?: string
  headers?: Table | undefined
  consumerCount?: number
  json?: unknown
  [field: string]: unknown
}

export interface Seen {
  response?: Reply
  readonly hasStomp?: boolean
  readonly queues: Record<string, { ready: number; consumers?: number } | undefined>
  readonly heard: Record<string, Reply[]>
}

/** A step on which both agreed. */
export interface Played extends Seen {
  readonly step: Step
}

/** A message in one queue, whether it waits there, is held by a client, or is finished. */
export interface Copy {
  readonly queue: string
  /** No two messages of a sequence have the same. Null if the queue lets nobody read it. */
  readonly body: string | null
  /** A queue for each death. The last is that of the first death. */
  readonly deaths: readonly string[]
}

export interface Situation {
  readonly played: readonly Played[]
  readonly step: Step
  readonly ours: Seen
  readonly theirs: Seen
  /** All messages of the sequence, counted after a step that differs. */
  readonly copies?: Record<'ours' | 'theirs', readonly Copy[]>
}

/** But for the words of refusals, and the times in `x-death`. */
export function isSame(ours: unknown, theirs: unknown): boolean {
  const comparable = (value: unknown): unknown =>
    JSON.parse(JSON.stringify([value], (key, one) => (/^(text|time)$/.test(key) ? undefined : one)))
  return isDeepStrictEqual(comparable(ours), comparable(theirs))
}

/** Those that RabbitMQ has carried out, with the last. */
export function doneSteps({ played, step, theirs }: Situation): Step[] {
  const all = [...played, { step, ...theirs }]
  return all.filter(({ response }) => response?.refused === undefined).map((one) => one.step)
}

/** Whether the JSON of one of them matches. */
export function hasDone(situation: Situation, pattern: RegExp): boolean {
  return doneSteps(situation).some((step) => pattern.test(JSON.stringify(step)))
}

/** The arguments of the queues that exist or have just gone, and `exclusive`. */
export function queuesOf(situation: Situation): Map<string, Table> {
  const queues = new Map<string, Table>()
  for (const { step, response, queues: after } of situation.played) {
    for (const name of queues.keys()) if (after[name] === undefined) queues.delete(name)
    const [name, table] = declaredBy(step) ?? []
    if (name && table && response?.refused === undefined && !queues.has(name))
      queues.set(name, table)
  }
  return queues
}

function declaredBy(step: Step): [name: string, table: Table] | null {
  if (step.do === 'queue') {
    return [
      step.queue,
      { ...(step.options?.['arguments'] as Table), exclusive: step.options?.exclusive },
    ]
  }
  const [, name] = (step.do === 'http' && /^PUT queues\/V\/(.+)/.exec(step.request)) || []
  return name && step.do === 'http' ? [name, { ...(step.body?.['arguments'] as Table) }] : null
}

export function isQuorum(table: Table | undefined): boolean {
  return table?.['x-queue-type'] === 'quorum'
}

/** Empty if it names none. */
export function queueNamedIn(step: Step): string {
  return /\bq\d\b/.exec(JSON.stringify(step))?.[0] ?? ''
}

/** The arguments of the queue that the step names. */
export function queueAt(situation: Situation): Table | undefined {
  return queuesOf(situation).get(queueNamedIn(situation.step))
}

export function someQueue(situation: Situation, isNeeded: (table: Table) => unknown): boolean {
  return [...queuesOf(situation).values()].some(isNeeded)
}

/** All messages that one side has got in this step. */
export function messagesIn(seen: Seen): Reply[] {
  const fromApi = jsonListIn(seen).map((one) => one['properties'])
  const all = [seen.response, ...fromApi, ...Object.values(seen.heard).flat()]
  return all.filter((one) => typeof one === 'object' && one !== null) as Reply[]
}

export function jsonListIn({ response }: Seen): Reply[] {
  return Array.isArray(response?.json) ? (response.json as Reply[]) : []
}

/** Both gave the same kind of answer, so only messages or their counts differ. */
export function isAboutMessages({ ours, theirs }: Situation): boolean {
  return ours.response?.refused === theirs.response?.refused
}
