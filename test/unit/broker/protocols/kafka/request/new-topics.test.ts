// A request for a topic that this broker does not know yet waits briefly for it.

import { untilTopicsKnown } from '@samsa/broker/protocols/kafka/request/new-topics'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import { apis } from '@samsa/proto/kafka/apis'
import { beforeEach, expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'

let time: FakeTime
let image: {
  brokers: Map<number, object>
  topicsByName: Map<string, object>
  topicsById: Map<string, object>
}
let listeners: Set<(changed: typeof image) => void>
let services: Services

beforeEach(() => {
  time = new FakeTime()
  const brokers = new Map([1, 2].map((id) => [id, {}]))
  image = { brokers, topicsByName: new Map([['old', {}]]), topicsById: new Map() }
  listeners = new Set()
  const subscribe = (listener: (changed: typeof image) => void) => {
    listeners.add(listener)
    return () => listeners.delete(listener)
  }
  const made = { metadata: () => image, controller: { subscribe }, timers: time }
  services = made as unknown as Services
})

const produce = (...names: string[]) => ({ topicData: names.map((name) => ({ name })) })
const toCome = (request: unknown, key: number = apis.produce.key) =>
  untilTopicsKnown(key, request, { by: 'name', services })

async function isOver(waiting: Promise<unknown> | null): Promise<boolean> {
  let over = false
  void waiting?.then(() => {
    over = true
  })
  await new Promise((resolve) => setImmediate(resolve))
  return over
}

it('waits until the topic is known', async () => {
  const waiting = toCome(produce('new'))
  for (const listener of listeners) listener(image)
  expect(await isOver(waiting)).toBe(false)
  image.topicsByName.set('new', {})
  for (const listener of listeners) listener(image)
  expect(await isOver(waiting)).toBe(true)
  expect(listeners.size).toBe(0)
})

it('waits at most 100 ms for a topic that does not exist', async () => {
  const waiting = toCome({ topics: [{ topic: 'none' }] }, apis.fetch.key)
  time.advance(99)
  expect(await isOver(waiting)).toBe(false)
  time.advance(1)
  expect(await isOver(waiting)).toBe(true)
  expect(listeners.size).toBe(0)
})

it('does not wait with a known topic, no topics, for CreateTopics, or on a lone broker', () => {
  expect(toCome(produce('old'))).toBeNull()
  expect(toCome(produce('new', 'old'))).toBeNull()
  expect(toCome(produce())).toBeNull()
  expect(toCome({ topics: null }, apis.metadata.key)).toBeNull()
  expect(toCome({ topics: [{ name: 'new' }] }, apis.createTopics.key)).toBeNull()
  image.brokers.delete(2)
  expect(toCome(produce('new'))).toBeNull()
})

// The next request for that topic no longer waits, and would overtake this one.
it('waits until the first of its topics is known, whichever that is', async () => {
  const waiting = toCome(produce('new', 'newer'))
  image.topicsByName.set('newer', {})
  for (const listener of listeners) listener(image)
  expect(await isOver(waiting)).toBe(true)
})

it('does not reveal by its timing whether an unauthorized topic exists', () => {
  const topics = [{ topic: 'none' }]
  expect(toCome({ topics, refusedTopics: topics }, apis.fetch.key)).toBeNull()
})
