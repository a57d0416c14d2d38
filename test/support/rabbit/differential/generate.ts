// Makes the sequence of a seed. Each has a few themes, so that its steps meet: a sequence with a
// little of everything would never fill a queue, reject a message twice, or close a cycle. Pure.

import { SeededRandom } from '../../conformance/random.ts'
import { Choices, type Theme, themes } from './choices.ts'
import { type Client, exchangeNames, policyNames, type Step } from './steps.ts'

type Weighted = readonly [weight: number, make: () => Step]

export function sequenceOf(seed: number): Step[] {
  const random = new SeededRandom(seed)
  const chosen = new Set<Theme>(Array.from({ length: 3 }, () => random.pick(themes)))
  const some = new Choices(random, chosen)
  const steps = some.queues.map((queue): Step => ({ do: 'queue', queue, options: some.queue() }))
  if (some.has('routing')) {
    steps.push(...exchangeNames.map((name) => exchange(some, name)))
    steps.push(...Array.from({ length: 3 }, () => binding(some, 'bind')))
  }
  if (some.has('consumers') && some.chance(0.7)) {
    steps.push({ do: 'prefetch', count: some.pick(1, 1, 2) })
  }
  const all = [
    ...messages(some),
    ...(some.has('routing') ? routing(some) : []),
    ...(some.has('consumers') ? consumers(some) : []),
    ...(some.has('declarations') ? declarations(some, steps) : []),
    ...(some.has('policies') ? policies(some) : []),
    ...(some.has('management') ? management(some) : []),
    ...(some.has('stomp') ? stomp(some) : []),
    ...(some.has('transactions') ? transactions(some) : []),
  ].flatMap(([weight, make]) => Array.from({ length: weight }, () => make))
  for (let left = 8 + random.below(14); left > 0; left--) steps.push(random.pick(all)())
  return JSON.parse(JSON.stringify(steps)) as Step[]
}

function by(some: Choices): { by?: Client } {
  if (some.has('transactions') && some.chance(0.5)) return { by: 'tx' }
  return some.chance(0.15) ? { by: 'b' } : {}
}

function messages(some: Choices): Weighted[] {
  const publish = (): Step => {
    const options = some.properties()
    return { do: 'publish', ...by(some), ...some.route(), body: some.body(), options }
  }
  const get = (): Step => {
    const options = some.maybe(0.2, { noAck: true })
    return { do: 'get', ...by(some), queue: some.queueName(), options }
  }
  const settle = (): Step => {
    const outcome = some.pick('ack', 'requeue', 'requeue', 'reject', 'reject')
    const isMultiple = some.maybe(0.2, true)
    return { do: 'settle', ...by(some), index: some.pick(0, 0, 1, 2), outcome, isMultiple }
  }
  const rare = (): Step =>
    some.pick<Step>(
      { do: 'purge', queue: some.queueName() },
      { do: some.pick('recover', 'close', 'close', 'disconnect'), ...by(some) },
    )
  return [
    [12, publish],
    [some.has('consumers') ? 2 : 7, get],
    [7, settle],
    [1, rare],
  ]
}

function exchange(some: Choices, name: string): Step {
  return { do: 'exchange', exchange: name, type: some.exchangeType(), options: some.exchange() }
}

function binding(some: Choices, kind: 'bind' | 'unbind'): Step {
  const to = some.chance(0.2) ? some.pick(...exchangeNames) : some.queueName()
  return { do: kind, to, ...some.binding() }
}

function routing(some: Choices): Weighted[] {
  const remove = (): Step => {
    const options = some.maybe(0.5, { ifUnused: true })
    return { do: 'deleteExchange', exchange: some.exchangeName(), options }
  }
  const other = () =>
    some.pick<Step>(
      remove(),
      { do: 'checkExchange', exchange: some.exchangeName() },
      { do: 'deleteQueue', queue: some.queueName() },
      exchange(some, some.exchangeName()),
    )
  return [
    [3, () => binding(some, 'bind')],
    [2, () => binding(some, 'unbind')],
    [2, other],
  ]
}

function consumers(some: Choices): Weighted[] {
  const tags: string[] = []
  const consume = (): Step => {
    const tag = `c${tags.length}`
    tags.push(tag)
    return { do: 'consume', ...by(some), queue: some.queueName(), tag, options: some.consumer() }
  }
  const prefetch = (): Step => {
    const isGlobal = some.maybe(0.15, true)
    return { do: 'prefetch', ...by(some), count: some.pick(0, 1, 2, 3), isGlobal }
  }
  return [
    [6, consume],
    [2, () => ({ do: 'cancel', ...by(some), tag: some.pick('c0', ...tags) })],
    [1, prefetch],
  ]
}

/** A declaration is repeated as it was, or with one change. */
function declarations(some: Choices, earlier: readonly Step[]): Weighted[] {
  const again = (): Step => {
    const step = some.pick(...earlier.filter(({ do: kind }) => /^(queue|exchange)$/.test(kind)))
    if (step.do === 'queue') return { ...step, ...by(some), options: some.changed(step.options) }
    if (step.do !== 'exchange' || some.chance(0.3)) return step
    return { ...step, options: some.exchange() }
  }
  const remove = (): Step => {
    const options = { ifUnused: some.maybe(0.3, true), ifEmpty: some.maybe(0.3, true) }
    return { do: 'deleteQueue', ...by(some), queue: some.queueName(), options }
  }
  return [
    [10, again],
    [3, () => ({ do: 'queue', queue: some.queueName(), options: some.changed(some.queue()) })],
    [2, () => exchange(some, some.exchangeName())],
    [3, remove],
    [1, () => ({ do: 'checkQueue', ...by(some), queue: some.queueName() })],
  ]
}

const http = (request: string, body?: Record<string, unknown>): Step => ({
  do: 'http',
  request,
  body,
})

function policies(some: Choices): Weighted[] {
  const path = () =>
    `${some.chance(0.2) ? 'operator-policies' : 'policies'}/V/${some.pick(...policyNames)}`
  const put = () => {
    const at = path()
    return http(`PUT ${at}`, some.policy(at))
  }
  return [
    [7, put],
    [1, () => http(`${some.pick('DELETE', 'GET')} ${path()}`)],
    [2, () => http(`GET queues/V/${some.queueName()}`)],
  ]
}

function management(some: Choices): Weighted[] {
  const queue = () => `queues/V/${some.queueName()}`
  const exchangePath = () => `exchanges/V/${some.exchangeName() || 'amq.default'}`
  const ends = () => `bindings/V/e/${some.exchangeName() || 'amq.default'}/q/${some.queueName()}`
  const declare = () => {
    const { durable = true, autoDelete, arguments: table } = some.queue()
    return http(`PUT ${queue()}`, { durable, auto_delete: autoDelete, arguments: table })
  }
  const declareExchange = () => {
    const { durable, autoDelete, internal, arguments: table } = some.exchange()
    const body = { durable, auto_delete: autoDelete, internal, arguments: table }
    return http(`PUT ${exchangePath()}`, { type: some.exchangeType(), ...body })
  }
  const bind = () => {
    const { key, arguments: table } = some.binding()
    return http(`POST ${ends()}`, { routing_key: key, arguments: table })
  }
  const publish = () => {
    const { exchange: name, key } = some.route()
    const message = { payload: some.body(), payload_encoding: 'string' }
    const body = { routing_key: key, properties: some.jsonProperties(), ...message }
    return http(`POST exchanges/V/${name || 'amq.default'}/publish`, body)
  }
  const get = () => {
    const ackmode = `${some.pick('ack', 'reject')}_requeue_${some.chance(0.2)}`
    const shape = { encoding: some.pick('auto', 'auto', 'base64'), truncate: some.maybe(0.2, 3) }
    return http(`POST ${queue()}/get`, { count: some.pick(1, 2, 5), ackmode, ...shape })
  }
  const remove = () =>
    some.pick(
      `${queue()}/contents`,
      `${queue()}${some.pick('', '?if-empty=true', '?if-unused=true')}`,
      `${exchangePath()}${some.pick('', '?if-unused=true')}`,
      `${ends()}/${some.pick('a', 'a.b', '~')}`,
    )
  const look = () =>
    some.pick(
      queue(),
      `${queue()}/bindings`,
      exchangePath(),
      `exchanges/V/${some.pick(...exchangeNames)}/bindings/${some.pick('source', 'destination')}`,
      ends(),
    )
  return [
    [1, declare],
    [2, declareExchange],
    [2, bind],
    [3, publish],
    [3, get],
    [2, () => http(`DELETE ${remove()}`)],
    [3, () => http(`GET ${look()}`)],
  ]
}

function stomp(some: Choices): Weighted[] {
  const ids: string[] = []
  const transaction = () => (some.has('transactions') ? some.maybe(0.5, 't') : undefined)
  const send = (): Step => {
    const headers = some.texts({ ...some.stompHeaders(), transaction: transaction() })
    return { do: 'SEND', destination: some.destination(), body: some.body(), headers }
  }
  const subscribe = (): Step => {
    const id = `s${ids.length}`
    ids.push(id)
    const headers = some.texts({
      ack: some.pick(undefined, 'client', 'client-individual', 'client-individual'),
      'prefetch-count': some.maybe(0.4, some.pick(1, 2)),
    })
    return { do: 'SUBSCRIBE', destination: some.destination(), id, headers }
  }
  const settle = (): Step => {
    const headers = some.texts({ requeue: some.maybe(0.3, false), transaction: transaction() })
    return { do: some.pick('ACK', 'NACK'), index: some.pick(0, 0, 1), headers }
  }
  const end = (): Step =>
    some.chance(0.3) ? { do: 'DISCONNECT' } : { do: 'UNSUBSCRIBE', id: some.pick('s0', ...ids) }
  let hasBegun = false
  const control = (): Step => {
    hasBegun = some.chance(0.95) ? !hasBegun : hasBegun
    return { do: hasBegun ? 'BEGIN' : some.pick('COMMIT', 'COMMIT', 'ABORT') }
  }
  return [
    [8, send],
    [6, subscribe],
    [5, settle],
    [2, end],
    [some.has('transactions') ? 8 : 0, control],
  ]
}

function transactions(some: Choices): Weighted[] {
  return [[6, () => ({ do: some.pick('commit', 'commit', 'rollback'), by: 'tx' })]]
}
