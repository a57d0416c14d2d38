// Links between nodes and within one: order, calls, loss, room, and services that load late.

import { roomBytes, waitingBytesMax } from '@samsa/broker/peer/gateway/limits'
import type { Link } from '@samsa/broker/peer/gateway/service'
import {
  array,
  buffer,
  object,
  optional,
  service,
  string,
  type TypeOf,
} from '@samsa/broker/peer/gateway/shapes'
import { BrokerError } from '@samsa/broker/runtime/errors'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'
import { TestGateways } from '../../../../support/peer/gateways.ts'
import { turns } from '../../../../support/turns.ts'

const shape = object({ text: string, bytes: optional(array(buffer)) })
const notes = service('notes', { message: shape, request: shape, response: shape })
type Note = TypeOf<typeof shape>

function setUp() {
  const time = new FakeTime()
  const gateways = new TestGateways(time)
  const [near, far]: [string[], string[]] = [[], []]
  const note = (link: Link<Note, Note, Note>, text: string) =>
    void (link.isOutgoing ? near : far).push(text)
  const serve = (nodeId: number) =>
    gateways.of(nodeId).serve(notes, {
      onOpened: (link) => note(link, 'opened'),
      onLost: (link) => note(link, 'lost'),
      onRoom: (link) => note(link, 'room'),
      onMessage(link, { text }) {
        if (text === 'throw') throw new Error('a bug')
        note(link, text)
      },
      onCall(link, request) {
        note(link, request.text)
        if (request.text === 'refuse') throw new BrokerError('POLICY_VIOLATION', 'no')
        if (request.text === 'garble') return { text: 1 } as never
        return request.text === 'hang' ? new Promise<Note>(() => {}) : request
      },
    })
  const run = async (ms = 200) => {
    time.advance(ms)
    await turns(10)
  }
  return { time, gateways, near, far, serve, run, links: serve(1) }
}

const failure = (call: Promise<unknown>) => call.catch((error: BrokerError) => error.kafkaError)

describe.each([1, 2])('a link from node 1 to node %i', (toId) => {
  it('carries messages and calls in order, with their bytes and errors', async () => {
    const { links, far, serve, run } = setUp()
    serve(2)
    const link = links.linkTo(toId)
    const request = { text: 'b', bytes: [Buffer.from('x'), Buffer.alloc(0)] }
    link.send({ text: 'a' })
    const responses = [request, { text: 'refuse' }, { text: 'hang' }].map((one) =>
      failure(link.call(one)),
    )
    link.send({ text: 'c' })
    expect(far).toEqual([])
    await run()
    await run(30_000)
    expect(far).toEqual(['opened', 'a', 'b', 'refuse', 'hang', 'c'])
    expect(await Promise.all(responses)).toEqual([request, 'POLICY_VIOLATION', 'REQUEST_TIMED_OUT'])
    expect(links.linkTo(toId)).toBe(link)
  })

  it('is lost at both ends if a handler throws, and a new one follows', async () => {
    const { links, near, far, serve, run, gateways, time } = setUp()
    serve(2)
    const link = links.linkTo(toId)
    link.send({ text: 'throw' })
    const response = failure(link.call({ text: 'behind' }))
    await run()
    expect(await response).toBe('NETWORK_EXCEPTION')
    link.send({ text: 'on the old link' })
    links.linkTo(toId).send({ text: 'again' })
    await run()
    gateways.stop(1)
    expect(near).toEqual(['opened', 'lost', 'opened'])
    expect(far).toEqual(['opened', 'lost', 'opened', 'again'])
    expect([gateways.errors.length, time.pending]).toEqual([1, 0])
  })
})

describe('a request or answer that does not fit its declaration', () => {
  const misfits = [{ txt: 'a' } as never, { text: 'garble' }]

  it('from another node fails its call, is logged, and leaves the link alone', async () => {
    const { links, far, serve, run, gateways } = setUp()
    serve(2)
    const link = links.linkTo(2)
    const errors = misfits.map((one) => link.call(one).catch(String))
    await run()
    expect(await Promise.all(errors)).toEqual([
      expect.stringContaining('request.text is missing'),
      expect.stringContaining('response.text is missing'),
    ])
    expect([far, gateways.errors.length, link.isLost]).toEqual([['opened', 'garble'], 2, false])
  })

  it('is not checked within a node', async () => {
    const { links, run } = setUp()
    const responses = misfits.map((one) => links.linkTo(1).call(one))
    await run()
    expect(await Promise.all(responses)).toEqual([{ txt: 'a' }, { text: 1 }])
  })
})

describe('a stream', () => {
  it('keeps messages in order while their service is loaded', async () => {
    const { links, far, serve, run, gateways } = setUp()
    const loaded = Promise.withResolvers<void>()
    gateways.of(2)
    gateways.loadService = () => loaded.promise
    links.linkTo(2).send({ text: 'a' })
    await run()
    serve(2)
    links.linkTo(2).send({ text: 'b' })
    await run()
    loaded.resolve()
    await run()
    expect(far).toEqual(['opened', 'a', 'b'])
  })

  it('has no room while much is unsent, and ends if a service ignores that', async () => {
    const { links, near, serve, run } = setUp()
    serve(2)
    const link = links.linkTo(2)
    const large = { text: 'large', bytes: [Buffer.alloc(roomBytes)] }
    link.send(large)
    expect(link.hasRoom).toBe(false)
    await run()
    expect(link.hasRoom).toBe(true)
    for (let sent = 0; sent < waitingBytesMax; sent += roomBytes) link.send(large)
    await run()
    expect(near).toEqual(['opened', 'room', 'lost'])
  })

  it.each([
    ['of a node is heard', {}, '{"text":"a"}', ['opened', 'a']],
    ['of another cluster is refused', { clusterId: 'other' }, '{}', ['cancelled']],
    ['for another node is refused', { toId: 3 }, '{}', ['cancelled']],
    ['with the certificate of another node is refused', { fromId: 3 }, '{}', ['cancelled']],
    ['ends at what is no object', {}, 'null', ['cancelled']],
    ['tolerates fields of a newer node', {}, '{"text":"a","new":1}', ['opened', 'a']],
    ['ends at an undeclared message', {}, '{"txt":"a"}', ['opened', 'cancelled', 'lost']],
    ['ends at what is no JSON', {}, '{', ['cancelled']],
  ])('%s', (_, hello, json, expected) => {
    const { gateways, far } = setUp()
    const stream = { write() {}, cancel: () => void far.push('cancelled') }
    const events = gateways.of(1).accept(stream, (nodeId) => nodeId === 2)
    const envelope = { service: 'notes', callId: 0, errorCode: 0, json, attachments: [] }
    events.onFrame({ hello: { clusterId: 'cluster', fromId: 2, toId: 1, ...hello }, envelopes: [] })
    events.onFrame({ hello: null, envelopes: [envelope] })
    expect(far).toEqual(expected)
  })
})
