// No sign may excuse more than its listed difference. Each has a situation here that it explains,
// in which Samsa then loses a message, or has one twice.

import { describe, expect, it } from 'vitest'
import { differences, explanationOf } from '../../../../support/rabbit/differential/differences.ts'
import * as exported from '../../../../support/rabbit/differential/signs.ts'
import type { Copy, Seen, Situation } from '../../../../support/rabbit/differential/situation.ts'
import type { Step, Table } from '../../../../support/rabbit/differential/steps.ts'

const { explains, ...signs } = exported
type SignName = keyof typeof signs
type Side = Partial<Omit<Seen, 'response'>> & { response?: unknown; has?: string }

const queues = { q0: { ready: 2 }, q1: { ready: 2 } }
const quorum = { 'x-queue-type': 'quorum' }
const refusing = { 'x-max-length': 2, 'x-overflow': 'reject-publish' }
const get: Step = { do: 'get', queue: 'q0' }
const commit: Step = { do: 'commit', by: 'tx' }
const http = (request: string, body?: Table): Step => ({ do: 'http', request, body })
const consume = (tag: string): Step => ({ do: 'consume', queue: 'q0', tag })
const settle = (outcome: 'requeue' | 'reject'): Step => ({
  do: 'settle',
  index: 0,
  outcome,
  isMultiple: true,
})
const subscribe = (id: string, headers = {}): Step => ({
  do: 'SUBSCRIBE',
  destination: '/queue/q0',
  id,
  headers,
})
const publish = (body: string, options?: Table, by: 'a' | 'tx' = 'a'): Step => ({
  do: 'publish',
  by,
  exchange: '',
  key: 'q0',
  body,
  options,
})
const refused = (text: string, code = 406): Side => ({ response: { refused: code, text } })
const got = (body: string, headers?: Table): Side => ({ response: { body, headers } })
const from = (queue: string) => ({ 'x-first-death-queue': queue, 'x-last-death-queue': queue })

/** Copies in q0, as in `m1 m2<q1`: the second is a dead letter from q1. */
function copiesOf(text = ''): Copy[] {
  return (text.match(/\S+/g) ?? []).map((word) => {
    const [body = '', ...deaths] = word.split('<')
    return { queue: 'q0', body, deaths }
  })
}

/** Both brokers have m0 in q0 and m9 in q1, beside what each side `has`. The last step differs. */
function situation(
  table: Table,
  steps: (Step | [Step, Side])[],
  ours: Side,
  theirs: Side,
): Situation {
  const seen = (side: Side) => ({ queues, heard: {}, ...side }) as Seen
  const declared: Step = { do: 'queue', queue: 'q0', options: { arguments: table } }
  const all = [declared, publish('m0'), ...steps].map((one) =>
    Array.isArray(one) ? { step: one[0], ...seen(one[1]) } : { step: one, ...seen({}) },
  )
  const copies = ({ has }: Side) => [
    ...copiesOf(`m0 ${has ?? ''}`),
    { queue: 'q1', body: 'm9', deaths: [] },
  ]
  return {
    played: all.slice(0, -1),
    step: all.at(-1)?.step ?? declared,
    ours: seen(ours),
    theirs: seen(theirs),
    copies: { ours: copies(ours), theirs: copies(theirs) },
  }
}

const examples: Record<SignName, Situation> = {
  countOfDeadLetter: situation(
    { ...quorum, 'x-delivery-limit': 1 },
    [settle('requeue')],
    { has: 'm1<q1' },
    {},
  ),
  orderOfDeadLetters: situation({}, [get], got('m1', from('q1')), got('m2', from('q2'))),
  orderOfOneNack: situation(
    {},
    [settle('reject'), get],
    got('m1', from('q1')),
    got('m2', from('q1')),
  ),
  letterForFullQueue: situation(refusing, [get], { has: 'm1<q1' }, {}),
  otherTurn: situation(
    {},
    [{ do: 'prefetch', count: 1 }, consume('c0'), consume('c1'), publish('m1')],
    { heard: { c0: [{ body: 'm1' }] }, has: 'm1' },
    { heard: { c1: [{ body: 'm1' }] }, has: 'm1' },
  ),
  globalPrefetch: situation(
    quorum,
    [{ do: 'prefetch', count: 1, isGlobal: true }, consume('c0')],
    {},
    { heard: { c0: [{ body: 'm0' }] } },
  ),
  orderOfHighPriority: situation(
    quorum,
    [publish('m1', { priority: 5 }), get],
    got('m0'),
    got('m1'),
  ),
  limitOfPriorityQueue: situation(
    { 'x-max-priority': 3, 'x-max-length': 2 },
    [publish('m1'), publish('m2', { priority: 2 })],
    { has: 'm2' },
    { has: 'm1' },
  ),
  exactLimit: situation(
    { ...quorum, ...refusing },
    [publish('m1')],
    { response: 'nack' },
    { response: 'ack', has: 'm1' },
  ),
  overflowOfOtherType: situation(
    { ...quorum, ...refusing, 'x-overflow': 'reject-publish-dlx' },
    [publish('m1'), publish('m2')],
    { response: 'nack', has: 'm1' },
    { response: 'ack', has: 'm2' },
  ),
  policyThatRefuses: situation(
    {},
    [
      http('PUT policies/V/p0', {
        pattern: 'q',
        definition: { 'max-length': 1, overflow: 'reject-publish' },
      }),
    ],
    { has: 'm1' },
    {},
  ),
  requeueToFullQueue: situation(
    { 'x-max-length': 1 },
    [settle('requeue')],
    { heard: { c0: [{ body: 'm1', redelivered: true }] }, has: 'm1' },
    {},
  ),
  missingInQuorumQueue: situation(quorum, [get], got('m0'), refused('not supported by quorum')),
  orderOfRequeues: situation(
    { ...quorum, 'x-max-length': 2 },
    [settle('requeue'), get],
    got('m0'),
    got('m1', { 'x-delivery-count': 1 }),
  ),
  argumentOfOtherType: situation({}, [get], refused("inequivalent arg 'x-delivery-limit'"), {}),
  letterBeforeAutoDelete: situation(
    { 'x-max-length': 2 },
    [{ do: 'queue', queue: 'q2', options: { autoDelete: true } }, get],
    { has: 'm1<q2' },
    { has: 'm2' },
  ),
  requeueBeyondLimit: situation(
    { ...quorum, 'x-max-length': 1, 'x-delivery-limit': -1 },
    [settle('requeue')],
    { has: 'm1' },
    {},
  ),
  cumulativeSettlement: situation(
    {},
    [
      subscribe('s0', { ack: 'client' }),
      subscribe('s1', { ack: 'client' }),
      { do: 'NACK', index: 0 },
    ],
    { has: 'm1' },
    { heard: { s1: [{ body: 'm1' }] }, has: 'm1' },
  ),
  routedAtCommit: situation(
    {},
    [publish('m1', {}, 'tx'), { do: 'unbind', exchange: 'x0', to: 'q0', key: '' }, commit],
    {},
    { has: 'm1' },
  ),
  commitWithoutQueue: situation(
    {},
    [publish('m1', {}, 'tx'), commit],
    { has: 'm1' },
    refused('failed to deliver'),
  ),
  inheritedPrefetch: situation(
    {},
    [subscribe('s0', { 'prefetch-count': '1' }), subscribe('s1')],
    { heard: { s1: [{ body: 'm0' }] } },
    {},
  ),
  secondBegin: situation({}, [{ do: 'BEGIN' }], refused('has begun already', 1), {}),
  requeueAtUnsubscribe: situation(
    {},
    [[subscribe('s0'), { heard: { s0: [{ body: 'm1' }] } }], { do: 'UNSUBSCRIBE', id: 's0' }],
    { has: 'm1' },
    {},
  ),
  getWithRequeue: situation(
    {},
    [
      [http('POST queues/V/q0/get', { ackmode: 'ack_requeue_true' }), { response: { json: [{}] } }],
      get,
    ],
    { response: { body: 'm0', redelivered: false } },
    { response: { body: 'm0', redelivered: true } },
  ),
  otherResponseOfApi: situation(
    {},
    [http('POST exchanges/V/x0/publish', { payload: 'm1' })],
    { has: 'm1' },
    refused('null_not_allowed', 400),
  ),
  otherRefusal: situation({}, [get], refused('invalid'), refused('internal', 541)),
}

function changed(given: Situation, change: (ours: readonly Copy[]) => Copy[]): Situation {
  const { ours = [], theirs = [] } = given.copies ?? {}
  return { ...given, copies: { ours: change(ours), theirs } }
}

it('has an example for every listed sign', () => {
  const tested = Object.keys(examples).map((name) => signs[name as SignName])
  expect(new Set(differences.flatMap((one) => one.signs ?? []))).toEqual(new Set(tested))
})

describe.each(Object.entries(examples))('the situation of %s', (name, example) => {
  const all = example.copies?.ours ?? []

  it('is explained by that sign', () => {
    expect(explains(signs[name as SignName], example)).toBe(true)
  })

  it('is explained by none if Samsa has lost a message, or all', () => {
    for (const lost of [['m0'], ['m9'], all.map(({ body }) => body)]) {
      const left = changed(example, (ours) => ours.filter(({ body }) => !lost.includes(body)))
      expect(explanationOf(left)?.topic, `without ${lost.join()}`).toBeUndefined()
    }
  })

  it('is explained by none if Samsa has a message twice, also in place of another', () => {
    for (const copy of all) {
      const twice = changed(example, (ours) => [...ours, copy])
      const instead = changed(twice, (ours) =>
        ours.filter((one) => one === copy || one.body !== 'm0'),
      )
      for (const one of [twice, instead]) expect(explanationOf(one)?.topic).toBeUndefined()
    }
  })
})

it.each([
  ['a message that is no letter', refusing, 'm1'],
  ['a letter in a queue that refuses none', {}, 'm1<q1'],
])('does not take %s for a letter that has waited for room', (_, table, has) => {
  expect(explanationOf(situation(table, [get], { has }, {}))).toBeUndefined()
})

it('counts the messages of a queue that RabbitMQ lets nobody read', () => {
  const unread = (count: number): Situation => {
    const theirs = Array.from({ length: count }, () => ({ queue: 'q0', body: null, deaths: [] }))
    return { ...examples.missingInQuorumQueue, copies: { ours: copiesOf('m0 m1'), theirs } }
  }
  expect([1, 2, 3].map((count) => explanationOf(unread(count)) !== undefined)).toEqual([
    false,
    true,
    false,
  ])
})
