// How the listed differences show, each of which ends a sequence. A sign explains a situation only
// if both brokers have the same messages, but for those whose fate it names. Pure.

import { balanceOf, headersOf, wasDelivered } from './balance.ts'
import {
  allOf,
  anyOf,
  type Fate,
  hasDeliveryLimit,
  hasLengthLimit,
  hasLostItsQueue,
  hasMadeRoom,
  hasShortLife,
  hasWaitedForRoom,
  isInPriorityQueue,
  isInQuorumQueue,
  isLetter,
  isLetterOfEndedQueue,
  isOfCommit,
  isOfSubscriber,
  isRefusal,
  refusesWhenFull,
  settingsOf,
  wasRefusedBy,
  wasToBeDeleted,
} from './fates.ts'
import {
  doneSteps,
  hasDone,
  isAboutMessages,
  isQuorum,
  isSame,
  jsonListIn,
  messagesIn,
  queueAt,
  queueNamedIn,
  queuesOf,
  type Seen,
  type Situation,
  someQueue,
} from './situation.ts'
import type { Table } from './steps.ts'

export interface Sign {
  readonly shows: (situation: Situation) => boolean
  /** Which of RabbitMQ's messages Samsa may lack. Without it, none. */
  readonly mayLack?: Fate
  /** Which messages only Samsa may have, each once. Without it, none. */
  readonly mayKeep?: Fate
}

export function explains({ shows, mayLack, mayKeep }: Sign, situation: Situation): boolean {
  const { lost, surplus, duplicates } = balanceOf(situation)
  return (
    duplicates.length === 0 &&
    lost.every((copy) => mayLack?.(copy, situation)) &&
    surplus.every((copy) => mayKeep?.(copy, situation)) &&
    shows(situation)
  )
}

const textOf = ({ response }: Seen) => String(response?.['text'])

function onlyTheyRefuse({ ours, theirs }: Situation, words: RegExp): boolean {
  return ours.response?.refused === undefined && words.test(textOf(theirs))
}

function onlyWeRefuse({ ours, theirs }: Situation, words: RegExp): boolean {
  return theirs.response?.refused === undefined && words.test(textOf(ours))
}

function bodiesIn(seen: Seen): string[] {
  const all = [...messagesIn(seen), ...jsonListIn(seen)]
  return all.flatMap(({ body, payload }) => (body ?? payload ?? []) as string)
}

function hasOtherBodies(situation: Situation): boolean {
  const [ours, theirs] = [bodiesIn(situation.ours), bodiesIn(situation.theirs)]
  return isAboutMessages(situation) && String(ours) !== String(theirs)
}

function hasOtherMessages(situation: Situation): boolean {
  const { lost, surplus } = balanceOf(situation)
  return isAboutMessages(situation) && lost.length + surplus.length > 0
}

/** Which message is at the head of a queue decides what its limit or a time to live removes. */
function byOrderIn(isOfQueue: Fate): Omit<Sign, 'shows'> {
  return {
    mayLack: allOf(isOfQueue, anyOf(hasMadeRoom, hasShortLife)),
    mayKeep: allOf(isOfQueue, anyOf(hasLengthLimit, hasShortLife)),
  }
}

/** A refusal closes a channel or a connection, with which queues end and messages go back. */
const byRefusal: Omit<Sign, 'shows'> = {
  mayLack: byRefusalOf('ours'),
  mayKeep: byRefusalOf('theirs'),
}

function byRefusalOf(side: 'ours' | 'theirs'): Fate {
  const mayEnd = anyOf(hasLengthLimit, hasDeliveryLimit, hasShortLife)
  const hasEnded = anyOf(wasRefusedBy(side), hasLostItsQueue(side), allOf(wasDelivered, mayEnd))
  return (copy, situation) => isRefusal(situation[side]) && hasEnded(copy, situation)
}

export const countOfDeadLetter: Sign = {
  shows: hasOtherMessages,
  mayKeep: allOf(isLetter, hasDeliveryLimit),
}

/** One step has sent messages to a queue by two ways, and neither broker promises their order. */
export const orderOfDeadLetters: Sign = {
  shows(situation) {
    const [ours, theirs] = [originsIn(situation.ours), originsIn(situation.theirs)]
    const isOther = ours.length === theirs.length && !isSame(ours, theirs)
    const haveSameCounts = isSame(situation.ours.queues, situation.theirs.queues)
    // The count of a full queue does not show that it has gained two.
    const mayHaveGainedTwo = hasDone(situation, /max-length/) && hasDone(situation, /CC":\["q/)
    const hasTwo = hasGainedTwo(situation) || mayHaveGainedTwo
    return isAboutMessages(situation) && isOther && haveSameCounts && hasTwo
  },
  mayLack: hasMadeRoom,
  mayKeep: hasLengthLimit,
}

/** RabbitMQ rejects the messages of one consumer, or of basic.get, after those of another. */
export const orderOfOneNack: Sign = {
  shows(situation) {
    const { ours, theirs } = situation
    const origins = originsIn(ours)
    const areLetters = origins.some(Boolean) && isSame(origins, originsIn(theirs))
    const hasRejectedMany = hasDone(situation, /"reject","isMultiple":true/)
    const haveSameCounts = isSame(ours.queues, theirs.queues)
    return areLetters && hasOtherBodies(situation) && hasRejectedMany && haveSameCounts
  },
  ...byOrderIn(isLetter),
}

/** RabbitMQ drops a letter that its target refuses; ours arrives when that has room. */
export const letterForFullQueue: Sign = { shows: hasOtherMessages, mayKeep: hasWaitedForRoom }

function originsIn(seen: Seen): unknown[] {
  return messagesIn(seen).map((message) => headersOf(message)['x-last-death-queue'])
}

function hasGainedTwo({ played }: Situation): boolean {
  return played.some(({ queues }, index) =>
    Object.entries(queues).some(
      ([name, now]) => (now?.ready ?? 0) - (played[index - 1]?.queues[name]?.ready ?? 0) > 1,
    ),
  )
}

export const otherTurn: Sign = {
  shows(situation) {
    const [ours, theirs] = [situation.ours, situation.theirs].map((seen) => bodiesIn(seen).sort())
    const turns = ({ heard }: Seen) =>
      Object.keys(heard)
        .sort()
        .map((tag) => [tag, heard[tag]?.map(({ body }) => body)])
    const isOther = !isSame(turns(situation.ours), turns(situation.theirs))
    const consumers = doneSteps(situation).filter((step) => /consume|SUBSCRIBE/.test(step.do))
    const hasLimit = hasDone(situation, /prefetch/)
    return isOther && consumers.length > 1 && hasLimit && String(ours) === String(theirs)
  },
}

/** The consumers get the same messages in the same order, but one broker waits with the last. */
export const globalPrefetch: Sign = {
  shows(situation) {
    const [ours, theirs] = [bodiesIn(situation.ours), bodiesIn(situation.theirs)]
    const isPrefix = ours.every((body, at) => body === (theirs[at] ?? body))
    return hasOtherBodies(situation) && isPrefix && hasDone(situation, /"isGlobal":true/)
  },
}

const highPriority =
  /"(body|payload)".*"priority":"?([5-9]|\d\d)|"priority":([5-9]|\d\d).*"payload"/

export const orderOfHighPriority: Sign = {
  shows: (situation) =>
    (hasOtherBodies(situation) ||
      hasOtherMessages(situation) ||
      hasOtherExpiry(situation, isQuorum)) &&
    someQueue(situation, isQuorum) &&
    hasDone(situation, highPriority),
  ...byOrderIn(isInQuorumQueue),
}

export const limitOfPriorityQueue: Sign = {
  shows: (situation) =>
    (hasOtherMessages(situation) ||
      hasOtherExpiry(situation, (table) => table?.['x-max-priority'])) &&
    hasDone(situation, /"priority":"?[1-9]/),
  ...byOrderIn(isInPriorityQueue),
}

/** Only counts differ, of a queue in which a message is gone by the time that all are counted. */
function hasOtherExpiry(situation: Situation, isOfKind: (table?: Table) => unknown): boolean {
  const { ours, theirs } = situation
  const expires = (queue: string) =>
    hasDone(situation, /"expiration":"(0|150)"/) ||
    settingsOf(queue, 'message-ttl', situation).length > 0
  const others = Object.keys(theirs.queues).filter(
    (queue) => ours.queues[queue]?.ready !== theirs.queues[queue]?.ready,
  )
  return (
    isAboutMessages(situation) &&
    !hasOtherBodies(situation) &&
    others.some((queue) => isOfKind(queuesOf(situation).get(queue)) && expires(queue))
  )
}

const isInRefusingQueue: Fate = ({ queue }, situation) => refusesWhenFull(queue, situation)

/** RabbitMQ's quorum queues take a message more than their limit. */
export const exactLimit: Sign = {
  shows(situation) {
    const { ours, theirs } = situation
    const isOverLimit = ([name, table]: [string, Table]) =>
      isQuorum(table) &&
      refusesWhenFull(name, situation) &&
      Number(theirs.queues[name]?.ready) > Number(ours.queues[name]?.ready)
    return (
      onlyWeAreFull(situation) ||
      (isAboutMessages(situation) && [...queuesOf(situation)].some(isOverLimit))
    )
  },
  mayLack: allOf(isInQuorumQueue, isInRefusingQueue, wasRefusedBy('ours')),
}

/** RabbitMQ's quorum queues take `reject-publish-dlx` for `drop-head`. */
export const overflowOfOtherType: Sign = {
  shows: (situation) =>
    (onlyWeAreFull(situation) || hasOtherMessages(situation)) &&
    [...queuesOf(situation).keys()].some((one) => dropsHead(one, situation)),
  mayLack: allOf(isInQuorumQueue, isInRefusingQueue, wasRefusedBy('ours')),
  // What RabbitMQ has dropped, and the letter of what Samsa has refused.
  mayKeep: ({ queue, deaths }, situation) =>
    dropsHead(deaths.at(-1) ?? queue, situation) || dropsHead(queue, situation),
}

function dropsHead(queue: string, situation: Situation): boolean {
  const isAsked = settingsOf(queue, 'overflow', situation).includes('reject-publish-dlx')
  return isAsked && isQuorum(queuesOf(situation).get(queue))
}

function onlyWeAreFull(situation: Situation): boolean {
  const { step, ours, theirs } = situation
  const isPublish =
    /^(publish|SEND|commit|COMMIT)$/.test(step.do) || requestOf(situation).endsWith('/publish')
  const mayBeFull = [...queuesOf(situation)].some(
    ([name, table]) => isQuorum(table) && refusesWhenFull(name, situation),
  )
  return isPublish && mayBeFull && isRefusal(ours) && !isRefusal(theirs)
}

export const policyThatRefuses: Sign = {
  shows: (situation) => hasOtherMessages(situation) && /policies/.test(requestOf(situation)),
  mayKeep: isInRefusingQueue,
}

function requestOf({ step }: Situation): string {
  return step.do === 'http' ? step.request : ''
}

/** RabbitMQ shortens a queue before it offers what has come back to a consumer. */
export const requeueToFullQueue: Sign = {
  shows: (situation) =>
    hasOtherBodies(situation) &&
    Object.values(situation.ours.heard).some((all) =>
      all.some((one) => /true/.test(String(one['redelivered']))),
    ),
  mayKeep: hasLengthLimit,
}

/** Without a delivery limit, a quorum queue puts a requeued message at its end. */
export const requeueBeyondLimit: Sign = {
  shows: (situation) =>
    hasOtherMessages(situation) &&
    hasDone(situation, /requeue|recover|close|disconnect|NACK|DISCONNECT/),
  mayKeep: allOf(isInQuorumQueue, hasLengthLimit, ({ queue }, situation) =>
    settingsOf(queue, 'delivery-limit', situation).includes(-1),
  ),
}

export const missingInQuorumQueue: Sign = {
  shows: (situation) =>
    (isQuorum(queueAt(situation)) && onlyWeRefuse(situation, /in exclusive use/)) ||
    /not supported by .*quorum/.test(textOf(situation.theirs)),
  mayLack: anyOf(
    byRefusalOf('ours'),
    allOf(wasToBeDeleted, hasLostItsQueue('ours')),
    // RabbitMQ counts a message until a read finds it expired.
    allOf(({ body }) => body === null, hasShortLife),
  ),
  mayKeep: anyOf(
    byRefusalOf('theirs'),
    ({ deaths }, { step }) =>
      deaths.includes(queueNamedIn(step)) && /reject_requeue_false/.test(JSON.stringify(step)),
  ),
}

export const orderOfRequeues: Sign = {
  shows: (situation) =>
    hasOtherBodies(situation) &&
    someQueue(situation, isQuorum) &&
    hasDone(situation, /requeue|recover|close|disconnect|NACK|DISCONNECT/) &&
    (hasOtherMessages(situation) ||
      /x-delivery-count|x-first-death/.test(JSON.stringify([situation.ours, situation.theirs]))),
  ...byOrderIn(isInQuorumQueue),
}

export const argumentOfOtherType: Sign = {
  shows: (situation) =>
    onlyTheyRefuse(situation, /invalid arg .* of queue type/) ||
    onlyWeRefuse(situation, /inequivalent arg 'x-(delivery-limit|max-priority)'/) ||
    onlyWeRefuse(situation, /invalid arg 'x-(consumer-timeout|delivery-limit)'/) ||
    (queueAt(situation)?.['x-single-active-consumer'] === true &&
      onlyTheyRefuse(situation, /in exclusive use/)),
  ...byRefusal,
}

/** RabbitMQ deletes the queue before the messages of its last consumer come back. */
export const letterBeforeAutoDelete: Sign = {
  shows: hasOtherMessages,
  mayLack: hasMadeRoom,
  mayKeep: isLetterOfEndedQueue,
}

export const routedAtCommit: Sign = {
  shows(situation) {
    const steps = doneSteps(situation)
    const first = steps.findIndex((step) => step.do === 'publish' && step.by === 'tx')
    const changes =
      /"do":"(bind|unbind|queue|exchange|delete)|"request":"(PUT|DELETE|POST bindings)/
    const hasChanged = first >= 0 && changes.test(JSON.stringify(steps.slice(first)))
    const isOther = isAboutMessages(situation) || onlyWeRefuse(situation, /no exchange/)
    return situation.step.do === 'commit' && isOther && hasChanged
  },
  mayLack: isOfCommit,
  mayKeep: isOfCommit,
}

export const commitWithoutQueue: Sign = {
  shows: (situation) =>
    situation.step.do === 'commit' && onlyTheyRefuse(situation, /failed to deliver|partial tx/),
  ...byRefusal,
}

/** RabbitMQ keeps the limit of a subscription for the later ones of its connection. */
export const inheritedPrefetch: Sign = {
  shows(situation) {
    const limits = doneSteps(situation).flatMap((step) =>
      step.do === 'SUBSCRIBE' ? [step.headers?.['prefetch-count'] !== undefined] : [],
    )
    const isInherited = limits.includes(true) && limits.lastIndexOf(false) > limits.indexOf(true)
    return isAboutMessages(situation) && isInherited
  },
  mayKeep: anyOf(({ queue }) => isOfSubscriber(queue), hasShortLife, hasLengthLimit),
}

/** RabbitMQ settles the earlier messages of the connection's other subscriptions, too. */
export const cumulativeSettlement: Sign = {
  shows(situation) {
    const steps = doneSteps(situation)
    const acks = steps.flatMap((step) => (step.do === 'SUBSCRIBE' && step.headers?.['ack']) || [])
    const hasSettled = steps.some((step) => /^N?ACK$/.test(step.do))
    const isOther = hasOtherBodies(situation) || hasOtherMessages(situation)
    return isOther && hasSettled && acks.length > 1 && acks.includes('client')
  },
  // RabbitMQ has delivered it a second time.
  mayLack: (copy, { copies }) => copies?.ours.some((one) => isSame(one, copy)) === true,
  mayKeep: (copy, situation) =>
    doneSteps(situation).some(
      (step) => step.do === 'SUBSCRIBE' && wasDelivered(copy, situation, step.id),
    ),
}

export const secondBegin: Sign = {
  shows: (situation) => onlyWeRefuse(situation, /has begun already/),
  ...byRefusal,
}

/** RabbitMQ leaves the messages with the connection, where nobody can get or count them. */
export const requeueAtUnsubscribe: Sign = {
  shows: (situation) => situation.step.do === 'UNSUBSCRIBE' && isAboutMessages(situation),
  mayKeep: (copy, situation) =>
    'id' in situation.step && wasDelivered(copy, situation, situation.step.id),
}

/** At RabbitMQ it is a delivery, which counts towards a limit and changes the order. */
export const getWithRequeue: Sign = {
  shows: (situation) =>
    isAboutMessages(situation) &&
    [...situation.played, { step: situation.step, ...situation.theirs }].some(
      (one) => JSON.stringify(one.step).includes('requeue_true') && jsonListIn(one).length > 0,
    ),
  mayKeep: hasDeliveryLimit,
}

export const otherResponseOfApi: Sign = {
  shows(situation) {
    const { ours, theirs } = situation
    const isList = /^GET .*bindings/.test(requestOf(situation))
    return (
      (isList && ours.response?.refused === 404 && theirs.response?.refused === undefined) ||
      (ours.response?.refused === 503 && /Check queue limits/.test(textOf(theirs))) ||
      onlyTheyRefuse(situation, /null_not_allowed/)
    )
  },
  mayKeep: wasRefusedBy('theirs'),
}

export const otherRefusal: Sign = {
  shows(situation) {
    const [ours = 0, theirs = 0] = [situation.ours, situation.theirs].map(
      ({ response }) => response?.refused,
    )
    const failures = [500, 541]
    if (failures.includes(theirs)) return !failures.includes(ours)
    return /exclusive access/.test(textOf(situation.ours)) && [401, 404].includes(theirs)
  },
  ...byRefusal,
}
