// Stored sessions in a restored cluster keep what its logs have, and nothing beyond their ends.

import { record } from '@samsa/broker/features/mqtt/coordinator/records'
import { restoredSessionValue } from '@samsa/broker/features/mqtt/coordinator/restored-records'
import { expect, it } from 'vitest'

const [ancient, former, present] = ['id:3:0', 'id:3:1', 'id:3:2']

function restored({ key, value }: { key: Buffer; value: Buffer | null }) {
  const endOf = ({ topicId = '', partition = 0 }) => (topicId === 'id' && partition === 3 ? 10 : 0)
  const changed = restoredSessionValue({ key, value: value as Buffer }, { restores: 2, endOf })
  return changed && JSON.parse(changed.toString())
}

const range = (source: string, from: number, to: number) =>
  ({ kind: 'range', source, from, to, version: 1 }) as const

it('lowers positions to the ends, and leaves those of earlier ancestors', () => {
  expect(restored(record(['positions'], { [former]: 15, 'other:0:1': 4, [ancient]: 5 }))).toEqual({
    [present]: 10,
    'other:0:2': 0,
    [ancient]: 5,
  })
})

it('cuts a backlog at the end', () => {
  const backlog = [range(ancient, 0, 2), range(former, 2, 4), range(former, 8, 12)]
  const session = { version: 1, backlog: [...backlog, range(former, 13, 14)] }
  expect(restored(record(['session', 'c'], { ...session, offered: { [former]: 14 } }))).toEqual({
    version: 1,
    backlog: [range(ancient, 0, 2), range(present, 2, 4), range(present, 8, 10)],
    offered: { [present]: 10 },
  })
})

it('never takes a new record for an unacknowledged message that the backup lacks', () => {
  const places = [[former, 9], [former, 10], 'retained/name', null] as const
  const sent = places.map((at, packetId) => ({ packetId, qos: 1, retain: false, at, serial: 0 }))
  const stored = record(['inFlight', 'c', 'c'], { sent, retainedAt: {}, received: [7] } as never)
  expect(restored(stored)).toMatchObject({
    sent: [[present, 9], ...places.slice(1)].map((at) => ({ at })),
    received: [7],
  })
})

it('leaves other records alone', () => {
  expect(restored({ key: Buffer.from('["unknown"]'), value: Buffer.from('?') })).toBeNull()
})
