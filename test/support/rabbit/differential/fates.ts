// Why one broker may have a message that the other has not. Each fate looks at that very message
// and its queue, never only at what the sequence has done. Pure.

import { balanceOf, copyOf } from './balance.ts'
import {
  type Copy,
  doneSteps,
  isQuorum,
  queueNamedIn,
  queuesOf,
  type Seen,
  type Situation,
} from './situation.ts'
import { type Step, shortTtlMs, type Table } from './steps.ts'

export type Fate = (copy: Copy, situation: Situation) => boolean

export function anyOf(...fates: readonly Fate[]): Fate {
  return (copy, situation) => fates.some((fate) => fate(copy, situation))
}

export function allOf(...fates: readonly Fate[]): Fate {
  return (copy, situation) => fates.every((fate) => fate(copy, situation))
}

export const isInQuorumQueue: Fate = ({ queue }, situation) =>
  isQuorum(queuesOf(situation).get(queue))

export const isInPriorityQueue: Fate = ({ queue }, situation) =>
  settingsOf(queue, 'max-priority', situation).length > 0

export const isLetter: Fate = ({ deaths }) => deaths.length > 0

/** A time to live ends when the message reaches the head of its queue. */
export const hasShortLife: Fate = (copy, situation) => {
  const own = /"expiration":"(\d+)"/.exec(JSON.stringify(publishOf(copy, situation) ?? ''))?.[1]
  const lives = [isLetter(copy, situation) ? undefined : own]
  return [...lives, ...settingsOf(copy.queue, 'message-ttl', situation)].some(
    (ms) => Number(ms) <= shortTtlMs,
  )
}

export const hasLengthLimit: Fate = ({ queue }, situation) =>
  ['max-length', 'max-length-bytes'].some((name) => settingsOf(queue, name, situation).length > 0)

export const hasDeliveryLimit: Fate = ({ queue }, situation) =>
  settingsOf(queue, 'delivery-limit', situation).some((limit) => Number(limit) >= 0)

/** A limit has dropped it, and Samsa has kept another message of that queue in its place. */
export const hasMadeRoom: Fate = (copy, situation) => {
  const { lost, surplus } = balanceOf(situation)
  const countIn = (all: readonly Copy[]) => all.filter(({ queue }) => queue === copy.queue).length
  const bytesMax = settingsOf(copy.queue, 'max-length-bytes', situation)
  // A message that is too large for the queue drops all that are before it, and then itself.
  const { length } = bodyOf(situation.step) ?? ''
  if (bytesMax.some((bytes) => length > Number(bytes))) return true
  // One large message takes the room of up to three small ones.
  const places = bytesMax.length > 0 ? 3 : 1
  const kept = countIn(surplus) + expiredIn(copy.queue, situation)
  return hasLengthLimit(copy, situation) && countIn(lost) <= places * kept
}

/** The urgent messages that took a place in the queue, and have expired without a delivery. */
function expiredIn(queue: string, situation: Situation): number {
  return doneSteps(situation).filter((step) => {
    if (step.do !== 'publish' || step.key !== queue || !step.options?.['priority']) return false
    const { body } = copyOf(queue, { body: step.body })
    const isGone = situation.copies?.ours.every((one) => one.queue !== queue || one.body !== body)
    return isGone && Number(step.options['expiration']) <= shortTtlMs
  }).length
}

/** That broker has told the publisher that it has not taken the message. */
export function wasRefusedBy(side: 'ours' | 'theirs'): Fate {
  return (copy, situation) => {
    const isOfStep = copy.body === null || publishOf(copy, situation) === situation.step
    return isRefusal(situation[side]) && (isOfStep || isOfCommit(copy, situation))
  }
}

export function isRefusal({ response }: Seen): boolean {
  return (response as unknown) === 'nack' || response?.refused !== undefined
}

/** The last step commits the transaction in which it was published. */
export const isOfCommit: Fate = (copy, situation) => {
  const { step, played } = situation
  const publish = publishOf(copy, situation)
  const since = played.slice(played.findIndex((one) => one.step === publish))
  const isPending = publish !== undefined && /"by":"tx"|"transaction"/.test(JSON.stringify(publish))
  return /^commit$/i.test(step.do) && isPending && !since.some((one) => one.step.do === step.do)
}

/** It is a dead letter that a full queue may have refused, here or before it died again. */
export const hasWaitedForRoom: Fate = ({ queue, deaths }, situation) =>
  deaths.length > 0 &&
  [queue, ...deaths.slice(0, -1)].some((one) => refusesWhenFull(one, situation))

export function refusesWhenFull(queue: string, situation: Situation): boolean {
  const isLimited = hasLengthLimit({ queue, body: null, deaths: [] }, situation)
  return isLimited && /reject-publish/.test(String(settingsOf(queue, 'overflow', situation)))
}

export const wasToBeDeleted: Fate = ({ queue }, { step }) =>
  /"deleteQueue"|"DELETE queues/.test(JSON.stringify(step)) && queueNamedIn(step) === queue

/** Its queue has ended at that broker, by a deletion or with a client that was refused. */
export function hasLostItsQueue(side: 'ours' | 'theirs'): Fate {
  return ({ queue }, situation) => {
    const { queues, hasStomp }: Seen = situation[side]
    return isOfSubscriber(queue) ? hasStomp === false : queues[queue] === undefined
  }
}

/** It has died in a queue that was about to be deleted with its last consumer. */
export const isLetterOfEndedQueue: Fate = ({ deaths }, { played, ours }) => {
  const isAutoDelete = (queue: string) =>
    played.some(
      ({ step }) =>
        queueNamedIn(step) === queue && /"auto_?delete":true/i.test(JSON.stringify(step)),
    )
  return deaths.some((queue) => isAutoDelete(queue) && ours.queues[queue] === undefined)
}

/** STOMP's subscribers to exchanges have queues of their own, which stand under their ids. */
export function isOfSubscriber(queue: string): boolean {
  return /^s\d+$/.test(queue)
}

function bodyOf(step: Step): string | undefined {
  return /"(?:body|payload)":"(m\d+\.*)"/.exec(JSON.stringify(step))?.[1]
}

function publishOf({ body }: Copy, { played, step }: Situation): Step | undefined {
  const steps = [...played.map((one) => one.step), step]
  return steps.find((one) => bodyOf(one)?.replace(/\.+$/, '') === body)
}

/** The values that its arguments have, and the policies whose patterns match its name. */
export function settingsOf(queue: string, name: string, situation: Situation): unknown[] {
  const ofPolicies = doneSteps(situation).flatMap((step) => {
    if (step.do !== 'http' || !/^PUT .*policies/.test(step.request)) return []
    const { pattern, definition } = step.body as { pattern: string; definition: Table }
    return new RegExp(pattern).test(queue) ? [definition[name]] : []
  })
  const all = [queuesOf(situation).get(queue)?.[`x-${name}`], ...ofPolicies]
  return all.filter((value) => value !== undefined)
}
