// The checker of MQTT's histories finds planted faults, and nothing else.

import { expect, it } from 'vitest'
import { checkMqtt } from '../../../support/chaos/check-mqtt.ts'
import { lateMsMax } from '../../../support/chaos/check-queues.ts'
import type { HistoryEvent } from '../../../support/chaos/history.ts'

function promised(publisher: string, qos: number): HistoryEvent[] {
  return [0, 1, 2].flatMap((number): HistoryEvent[] => [
    { atMs: 0, type: 'mqttSent', payload: `${publisher}:${number}`, qos, retainedAs: 'name' },
    { atMs: 0, type: 'mqttPromised', payload: `${publisher}:${number}` },
  ])
}

const found = (events: HistoryEvent[]) =>
  checkMqtt(events)
    .map(({ kind }) => kind)
    .join()

it.each([
  ['persistent', 'p', 1, '01012', ''],
  ['persistent', 'p', 1, '02', 'lost'],
  ['persistent', 'p', 1, '021', 'reordered'],
  ['persistent', 'p', 1, '0123', 'phantom'],
  ['persistent', 'p', 2, '0112', 'duplicate'],
  ['persistent', 'p.will', 2, '102', ''],
  ['persistent', 'p.will', 2, '001', 'duplicate,lost'],
  ['shared', 'p', 2, '210', ''],
  ['shared', 'p', 2, '211', 'duplicate,lost'],
  ['clean', 'p', 2, '1', ''],
  ['clean', 'p', 2, '02', 'lost'],
] as const)('judges a %s reader of %s at QoS %i that gets %s', (kind, from, qos, got, expected) => {
  const received = got.split('').map(
    (number): HistoryEvent => ({
      atMs: 1,
      type: 'mqttReceived',
      reader: 'r',
      payload: `${from}:${number}`,
    }),
  )
  const before: HistoryEvent[] = [
    { atMs: 0, type: 'mqttSubscribed', reader: 'r', kind },
    ...promised(from, qos),
  ]
  expect(found([...before, ...received])).toBe(expected)
  const late = received.map((event) => ({ ...event, atMs: lateMsMax + 1 }))
  expect(found([...before, ...late]).includes('no progress')).toBe(kind !== 'clean')
})

it.each<[Record<string, string>, string]>([
  [{ name: 'p:2' }, ''],
  [{ name: 'p:1' }, 'lost'],
  [{ other: 'p:2' }, 'lost,phantom'],
])('judges the retained messages %j', (payloads, expected) => {
  expect(found([...promised('p', 2), { atMs: 1, type: 'mqttRetained', payloads }])).toBe(expected)
})
