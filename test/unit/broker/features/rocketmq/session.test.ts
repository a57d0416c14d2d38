// The memory that a client's requests hold while they wait for their replies.

import { Session } from '@samsa/broker/features/rocketmq/remoting/session'
import { ByteBudget } from '@samsa/broker/runtime/byte-budget'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

/** Its node has memory for 100 requests. */
function client() {
  const time = new FakeTime()
  const requesters = new Map()
  const services = { clock: time, timers: time }
  const session = new Session({
    rocketMq: { kept: new ByteBudget(100 * 1024), clients: { requesters }, services },
    peer: { host: '127.0.0.1', port: 1, localHost: '127.0.0.1', localPort: 2 },
    wire: { push() {} },
  } as never)
  const reply = { code: 326, isOneWay: true, fields: {}, bytes: [Buffer.from('pong')] }
  return {
    ask: (id: string) => session.awaitReply(id, 60_000),
    answer: async (id: string) => (await requesters.get(id)?.ask(reply)) !== undefined,
  }
}

it('passes on the replies of several consumers', async () => {
  const { ask, answer } = client()
  ask('one')
  expect([await answer('one'), await answer('one')]).toEqual([true, true])
})

it('refuses a request only for those that have no reply yet', async () => {
  const { ask, answer } = client()
  for (let count = 0; count < 1_000; count++) {
    ask(`answered-${count}`)
    expect(await answer(`answered-${count}`)).toBe(true)
  }
  expect(() => {
    for (let count = 0; count <= 100; count++) ask(`open-${count}`)
  }).toThrow('too many requests')
})
