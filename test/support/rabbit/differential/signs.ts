// How the listed differences show. A function that takes a `Seen` removes from it what may differ
// without consequences, so that the sequence goes on. One that takes only a `Situation` says
// whether that is the difference, which ends the sequence.

import {
  doneSteps,
  hasDone,
  isAboutMessages,
  isQuorum,
  isSame,
  jsonListIn,
  messagesIn,
  type Played,
  queueAt,
  queueNamedIn,
  queuesOf,
  type Reply,
  type Seen,
  type Situation,
  someQueue,
} from './situation.ts'
import { isStomp, type Table } from './steps.ts'

const shortLife = /"expiration":"(0|150)"|message-ttl":(0|150)\b/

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

/** Its properties are beside the body, but for the management API; its headers only in STOMP. */
function headersOf(message: Reply): Table {
  return message.headers ?? (message['properties'] as Reply | undefined)?.headers ?? message
}

export function marksOfDeadLetters(seen: Seen, situation: Situation): void {
  for (const message of [...jsonListIn(seen), ...messagesIn(seen)]) {
    const headers = headersOf(message)
    if (headers['x-first-death-queue'] === undefined) continue
    delete headers['CC']
    if (!someQueue(situation, isQuorum)) continue
    delete message['redelivered']
    delete headers['x-delivery-count']
  }
}

export function isCountOfDeadLetter(situation: Situation): boolean {
  const hasLetters = hasDone(situation, /dead-letter-exchange/)
  const isLimited = hasDone(situation, /delivery-limit":\d/)
  const wasRejected = hasDone(situation, /"reject"|reject_requeue_false|"requeue":"false"/)
  return isAboutMessages(situation) && hasLetters && isLimited && wasRejected
}

/** One step has sent messages to a queue by two ways, and neither broker promises their order. */
export function isOrderOfDeadLetters(situation: Situation): boolean {
  const [ours, theirs] = [originsIn(situation.ours), originsIn(situation.theirs)]
  const isOther = ours.length === theirs.length && !isSame(ours, theirs)
  const haveSameCounts = isSame(situation.ours.queues, situation.theirs.queues)
  // The count of a full queue does not show that it has gained two.
  const mayHaveGainedTwo = hasDone(situation, /max-length/) && hasDone(situation, /CC":\["q/)
  const hasTwo = hasGainedTwo(situation) || mayHaveGainedTwo
  return isAboutMessages(situation) && isOther && haveSameCounts && hasTwo
}

/** RabbitMQ rejects the messages of one consumer, or of basic.get, after those of another. */
export function isOrderOfOneNack(situation: Situation): boolean {
  const { ours, theirs } = situation
  const origins = originsIn(ours)
  const areLetters = origins.some(Boolean) && isSame(origins, originsIn(theirs))
  const isOther = String(bodiesIn(ours)) !== String(bodiesIn(theirs))
  const hasRejectedMany = hasDone(situation, /"reject","isMultiple":true/)
  return areLetters && isOther && hasRejectedMany && isSame(ours.queues, theirs.queues)
}

/**
 * RabbitMQ drops a letter that its target refuses; ours arrives when that has room. So we have all
 * that RabbitMQ has, and besides only such letters, each once, which nobody has got before.
 */
export function isLetterForFullQueue(situation: Situation): boolean {
  const { played, step, left } = situation
  const copiesAt = (side: 'ours' | 'theirs') => [
    ...copiesIn({ step, ...situation[side] }, situation),
    ...Object.entries(left?.[side] ?? {}).flatMap(([queue, all]) => copiesOf(queue, all)),
  ]
  const [surplus, theirs] = [copiesAt('ours'), copiesAt('theirs')]
  for (const copy of theirs) {
    const index = surplus.findIndex((one) => isSame(one, copy))
    if (index < 0) return false
    surplus.splice(index, 1)
  }
  const all = [...played.flatMap((one) => copiesIn(one, situation)), ...theirs, ...surplus]
  const isSingle = (copy: Copy) => all.filter((one) => isSame(one, copy)).length === 1
  // A letter that has waited may have died again since.
  const mayHaveWaited = ({ queue, deaths }: Copy) =>
    deaths.length > 0 && [queue, ...deaths.slice(0, -1)].some((one) => mayRefuse(one, situation))
  const areLetters = surplus.length > 0 && surplus.every(mayHaveWaited)
  return isAboutMessages(situation) && areLetters && surplus.every(isSingle)
}

/** A message in one queue. No two messages of a sequence have the same body. */
interface Copy {
  readonly queue: string
  readonly body: unknown
  /** A queue for each death. The last is that of the first death. */
  readonly deaths: readonly string[]
}

/** What the clients have got in a step, but for returned messages. */
function copiesIn(seen: Played, situation: Situation): Copy[] {
  const responses = seen.response?.body === undefined ? jsonListIn(seen) : [seen.response]
  const deliveries = doneSteps(situation).flatMap((step) => {
    const source = step.do === 'consume' ? step.tag : step.do === 'SUBSCRIBE' && step.id
    return source ? copiesOf(queueNamedIn(step), seen.heard[source] ?? []) : []
  })
  return [...copiesOf(queueNamedIn(seen.step), responses), ...deliveries]
}

function copiesOf(queue: string, messages: readonly Reply[]): Copy[] {
  return messages.flatMap((message) => {
    const body = message.body ?? message['payload']
    return body === undefined ? [] : [{ queue, body, deaths: deathsIn(headersOf(message)) }]
  })
}

function deathsIn(headers: Table): string[] {
  const first = headers['x-first-death-queue']
  if (typeof first !== 'string') return []
  // STOMP has no `x-death`.
  const tables = Array.isArray(headers['x-death']) ? (headers['x-death'] as Table[]) : []
  const all = tables.flatMap(({ queue, count }) => Array(Number(count)).fill(queue) as string[])
  return [...all.toSpliced(all.indexOf(first), 1).sort(), first]
}

function mayRefuse(queue: string, situation: Situation): boolean {
  const policies = doneSteps(situation).filter(
    (step) => step.do === 'http' && /^PUT .*policies/.test(step.request),
  )
  const settings = JSON.stringify([queuesOf(situation).get(queue), policies])
  return /reject-publish/.test(settings) && /max-length/.test(settings)
}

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

export function isOtherTurn(situation: Situation): boolean {
  const [ours, theirs] = [situation.ours, situation.theirs].map((seen) => bodiesIn(seen).sort())
  const turns = ({ heard }: Seen) =>
    Object.keys(heard)
      .sort()
      .map((tag) => [tag, heard[tag]?.map(({ body }) => body)])
  const isOther = !isSame(turns(situation.ours), turns(situation.theirs))
  const consumers = doneSteps(situation).filter((step) => /consume|SUBSCRIBE/.test(step.do))
  const hasLimit = hasDone(situation, /prefetch/)
  return isOther && consumers.length > 1 && hasLimit && String(ours) === String(theirs)
}

export function isOrderOfHighPriority(situation: Situation): boolean {
  const hasHigh = hasDone(
    situation,
    /"(body|payload)".*"priority":"?([5-9]|\d\d)|"priority":([5-9]|\d\d).*"payload"/,
  )
  return isAboutMessages(situation) && someQueue(situation, isQuorum) && hasHigh
}

export function isLimitOfPriorityQueue(situation: Situation): boolean {
  const hasPriorities = someQueue(situation, (table) => table['x-max-priority'])
  const isLimited = hasDone(situation, shortLife) || hasDone(situation, /max-length/)
  const isUsed = hasDone(situation, /"priority":"?[1-9]/)
  return isAboutMessages(situation) && hasPriorities && isUsed && isLimited
}

export function isFullQueue(situation: Situation): boolean {
  const { step } = situation
  const isPolicy = step.do === 'http' && step.request.includes('policies')
  const refuses = hasDone(situation, /reject-publish/) && hasDone(situation, /max-length/)
  const isOursAlone = hasDuplicate(situation, 'ours') && !hasDuplicate(situation, 'theirs')
  return refuses && (isPolicy || someQueue(situation, isQuorum)) && !isOursAlone
}

function hasDuplicate({ left }: Situation, side: 'ours' | 'theirs'): boolean {
  const copies = Object.entries(left?.[side] ?? {}).flatMap(([queue, all]) => copiesOf(queue, all))
  return new Set(copies.map((copy) => JSON.stringify(copy))).size < copies.length
}

/** RabbitMQ shortens a queue before it offers what has come back to a consumer. */
export function isRequeueToFullQueue(situation: Situation): boolean {
  const { ours, theirs } = situation
  const again = ({ heard }: Seen) =>
    Object.values(heard).flatMap((all) =>
      all.filter((one) => /true/.test(String(one['redelivered']))),
    )
  const wasSaved = again(ours).length > 0 && String(bodiesIn(ours)) !== String(bodiesIn(theirs))
  return wasSaved && hasDone(situation, /max-length/)
}

export function countsOfQuorumQueues(seen: Seen, situation: Situation): void {
  for (const [name, table] of queuesOf(situation)) {
    if (isQuorum(table)) delete seen.queues[name]?.consumers
  }
  if (!isQuorum(queueAt(situation))) return
  delete seen.response?.consumerCount
  if (!hasDone(situation, shortLife)) return
  for (const message of messagesIn(seen)) delete message['messageCount']
  for (const message of jsonListIn(seen)) delete message['message_count']
}

export function isMissingInQuorumQueue(situation: Situation): boolean {
  const isExclusive = isQuorum(queueAt(situation)) && onlyWeRefuse(situation, /in exclusive use/)
  return isExclusive || /not supported by .*quorum/.test(textOf(situation.theirs))
}

export function isOrderOfRequeues(situation: Situation): boolean {
  const { ours, theirs } = situation
  const isOther = String(bodiesIn(ours)) !== String(bodiesIn(theirs))
  const hasCome = [ours, theirs].some((seen) => JSON.stringify(seen).includes('x-delivery-count'))
  // Which message is at the head decides what a limit or a time to live removes.
  const isLimited = hasDone(situation, shortLife) || hasDone(situation, /max-length/)
  const mayHaveCome = hasDone(situation, /requeue|recover|close|disconnect|NACK|DISCONNECT/)
  if (!isAboutMessages(situation) || !someQueue(situation, isQuorum)) return false
  const isLetter = JSON.stringify(theirs).includes('x-first-death')
  return (
    (isOther && (hasCome || (isLetter && mayHaveCome))) || (isLimited && mayHaveCome && isOther)
  )
}

export function isArgumentOfOtherType(situation: Situation): boolean {
  const isSingle = queueAt(situation)?.['x-single-active-consumer'] === true
  return (
    onlyTheyRefuse(situation, /invalid arg .* of queue type/) ||
    onlyWeRefuse(situation, /inequivalent arg 'x-(delivery-limit|max-priority)'/) ||
    onlyWeRefuse(situation, /invalid arg 'x-consumer-timeout'/) ||
    (isSingle && onlyTheyRefuse(situation, /in exclusive use/))
  )
}

export function isRoutedAtCommit(situation: Situation): boolean {
  const steps = doneSteps(situation)
  const first = steps.findIndex((step) => step.do === 'publish' && step.by === 'tx')
  const changes = /"do":"(bind|unbind|queue|exchange|delete)|"request":"(PUT|DELETE|POST bindings)/
  const hasChanged = first >= 0 && changes.test(JSON.stringify(steps.slice(first)))
  const isOther = isAboutMessages(situation) || onlyWeRefuse(situation, /no exchange/)
  return situation.step.do === 'commit' && isOther && hasChanged
}

/** RabbitMQ keeps the limit of a subscription for the later ones of its connection. */
export function isInheritedPrefetch(situation: Situation): boolean {
  const limits = doneSteps(situation).flatMap((step) =>
    step.do === 'SUBSCRIBE' ? [step.headers?.['prefetch-count'] !== undefined] : [],
  )
  const isInherited = limits.includes(true) && limits.lastIndexOf(false) > limits.indexOf(true)
  return isAboutMessages(situation) && isInherited
}

export function isCommitWithoutQueue(situation: Situation): boolean {
  return situation.step.do === 'commit' && onlyTheyRefuse(situation, /failed to deliver/)
}

export function rewrittenProperties(seen: Seen): void {
  for (const message of messagesIn(seen)) {
    if (message.expiration) message.expiration = String(Number(message.expiration))
    const headers = headersOf(message)
    const deaths = headers['x-death']
    for (const death of Array.isArray(deaths) ? (deaths as Table[]) : []) {
      death['original-expiration'] &&= String(Number(death['original-expiration']))
    }
    for (const name of ['receipt', 'content-length', 'transaction']) delete headers[name]
    if (message.headers && Object.keys(headers).length === 0) delete message.headers
  }
}

export function errorsAndHeadersOfStomp(seen: Seen, { step, theirs }: Situation): void {
  if (isStomp(step) && seen.response?.refused === 0) seen.response.refused = 1
  for (const [id, messages] of Object.entries(seen.heard)) {
    for (const [index, message] of id.startsWith('s') ? messages.entries() : []) {
      for (const [name, value] of Object.entries(message)) {
        const isOwn = /^(h|i|x-h|x-delay-ms|x-ttl-ms|amqp.types|content-type)$/.test(name)
        const isLeftOut = isOwn && theirs.heard[id]?.[index]?.[name] === undefined
        if (isLeftOut && /^(true|false|[-\d.]+)$/.test(String(value))) delete message[name]
      }
    }
  }
}

export function isStrictStomp(situation: Situation): boolean {
  if (situation.step.do === 'UNSUBSCRIBE') return isAboutMessages(situation)
  return onlyWeRefuse(situation, /has begun already/)
}

/** Erlang's words for nothing, and the keys of bindings. */
export function spellingOfJson({ response }: Seen): void {
  if (response?.json === undefined) return
  const plain = (key: string, value: unknown) => {
    const isEmpty = typeof value === 'object' && value !== null && Object.keys(value).length === 0
    if (isEmpty && key !== '') return undefined
    if (key === 'properties_key') return decodeURIComponent(String(value).replace(/~.+/, '~'))
    return value === 'undefined' ? null : value
  }
  response.json = JSON.parse(JSON.stringify(response.json, plain))
}

export function isOtherResponseOfApi(situation: Situation): boolean {
  const { step, ours, theirs } = situation
  const hasRequeued = [...situation.played, { step, ...theirs }].some(
    (one) => JSON.stringify(one.step).includes('requeue_true') && jsonListIn(one).length > 0,
  )
  if (isAboutMessages(situation) && hasRequeued) return true
  const isList = step.do === 'http' && /^GET .*bindings/.test(step.request)
  return (
    (isList && ours.response?.refused === 404 && theirs.response?.refused === undefined) ||
    (ours.response?.refused === 503 && /Check queue limits/.test(textOf(theirs))) ||
    onlyTheyRefuse(situation, /null_not_allowed/)
  )
}

export function isOtherRefusal(situation: Situation): boolean {
  const [ours = 0, theirs = 0] = [
    situation.ours.response?.refused,
    situation.theirs.response?.refused,
  ]
  const failures = [500, 541]
  if (failures.includes(theirs)) return !failures.includes(ours)
  const isLocked = /exclusive access/.test(textOf(situation.ours))
  return isLocked && theirs === 404
}
