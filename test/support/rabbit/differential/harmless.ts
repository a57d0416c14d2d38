// What may differ without consequences. Each function removes it from what one side has seen, so
// that the sequence goes on. None removes a message.

import { headersOf } from './balance.ts'
import {
  hasDone,
  isQuorum,
  jsonListIn,
  messagesIn,
  queueAt,
  queuesOf,
  type Seen,
  type Situation,
  someQueue,
} from './situation.ts'
import { isStomp, type Table } from './steps.ts'

const shortLife = /"expiration":"(0|150)"|message-ttl":(0|150)\b/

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

/** Erlang's words for nothing, the keys of bindings, and the policy of the default exchange. */
export function spellingOfJson({ response }: Seen): void {
  if (response?.json === undefined) return
  const object = response.json as Table | null
  if (object?.['name'] === '') delete object['policy']
  const plain = (key: string, value: unknown) => {
    const isEmpty = typeof value === 'object' && value !== null && Object.keys(value).length === 0
    if (isEmpty && key !== '') return undefined
    if (key === 'properties_key') return decodeURIComponent(String(value).replace(/~.+/, '~'))
    return value === 'undefined' ? null : value
  }
  response.json = JSON.parse(JSON.stringify(response.json, plain))
}
