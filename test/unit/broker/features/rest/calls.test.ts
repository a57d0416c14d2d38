// During an upgrade, a leader of an earlier release gets none of the calls that it does not know.

import { refusalOf } from '@samsa/broker/features/rest/errors'
import { patienceMs } from '@samsa/broker/features/rest/limits'
import { Outcomes } from '@samsa/broker/features/rest/queues/outcomes'
import { Writer } from '@samsa/broker/features/rest/write/writer'
import { Leaders } from '@samsa/broker/peer/gateway/leaders'
import { leaderTimeoutMs } from '@samsa/broker/peer/gateway/limits'
import { Receiver } from '@samsa/broker/protocols/shared/receives/receiver'
import { placementVersion } from '@samsa/controller/features'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

const queue = { topicId: 'id', groupId: 'mails.queue' }
const record = { key: null, value: Buffer.from('1'), headers: [] }
const once = { name: 'key', content: [] }
const refusal = { status: 503, message: expect.stringMatching(/^node 2 .* upgrade all nodes$/) }

/** Node 1, with a partition that the older node 2 leads. */
function upgradedNode() {
  const time = new FakeTime()
  const features: object[] = []
  const topic = { id: 'id', name: 'mails', partitions: [{ index: 0, leader: 2, leaderEpoch: 0 }] }
  const image = { brokers: new Map([[2, { features }]]), topicsById: new Map([['id', topic]]) }
  const metadata = () => image as never
  const config = () => ({ of: () => ({ idempotencyWindowMs: 600_000 }) })
  const services = { metadata, config, clock: time, timers: time } as never
  const leaders = new Leaders({ image: metadata, clock: time, timers: time })
  const call = vi.fn(async () => ({ type: 'stored', baseOffset: 7, isRepeated: false }))
  const links = { linkTo: () => ({ call }) } as never
  const producer = { append: (_to, _record, done) => done('stored', 3) } as Producer
  const writer = new Writer({ services, leaders, producer, keyedAppends: links, jobs: links })
  return {
    call,
    receiver: new Receiver({ services, leaders, takes: links, waits: links }),
    outcomes: new Outcomes({ services, leaders, gateway: { serve: () => links } } as never),
    write: (key?: typeof once) => writer.write(topic as never, [record], key && { once: key }),
    upgradeLeader: () => features.push(placementVersion),
    pass: async (durationMs: number) => {
      for (let passedMs = 0; passedMs <= durationMs; passedMs += 1_000) {
        await new Promise(setImmediate)
        time.advance(1_000)
      }
    },
  }
}

type Producer = ConstructorParameters<typeof Writer>[0]['producer']

it('answers 503 for an idempotency key, and stores a record without one', async () => {
  const { write, pass, call } = upgradedNode()
  const [keyed] = await Promise.all([write(once), pass(leaderTimeoutMs)])
  expect(keyed).toMatchObject([refusal])
  expect(await write()).toMatchObject([{ offset: 3 }])
  expect(call).not.toHaveBeenCalled()
})

it('answers 503 for a receive and for an acknowledgement', async () => {
  const { receiver, outcomes, pass, call } = upgradedNode()
  const take = { ...queue, recordsMax: 1, bytesMax: 1_000, lockMs: 1_000, memberId: 'http' }
  const delivery = { partition: 0, offset: 0, deliveryCount: 1, owner: -10 }
  const [received, settled] = await Promise.all([
    receiver.receive(take, 0, new AbortController().signal).catch(refusalOf),
    outcomes.settle(queue, [delivery], 'acknowledge'),
    pass(Math.max(patienceMs, leaderTimeoutMs)),
  ])
  expect([received, ...settled]).toMatchObject([refusal, refusal])
  expect(call).not.toHaveBeenCalled()
})

it('stores a waiting request once the leader is upgraded', async () => {
  const { write, pass, upgradeLeader } = upgradedNode()
  const written = write(once)
  await pass(1_000)
  upgradeLeader()
  await pass(1_000)
  expect(await written).toMatchObject([{ offset: 7 }])
})
