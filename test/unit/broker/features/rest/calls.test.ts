// During an upgrade, a leader of an earlier release gets none of the calls that it does not know.

import { Writer } from '@samsa/broker/features/rest/write/writer'
import { Leaders } from '@samsa/broker/peer/gateway/leaders'
import { leaderTimeoutMs } from '@samsa/broker/peer/gateway/limits'
import { supportedFeatures } from '@samsa/controller/features'
import { expect, it, vi } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

const record = { key: null, value: Buffer.from('1'), headers: [] }
const job = { ...record, id: 'one' }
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
  const call = vi.fn(async () => ({ type: 'stored', offsets: [7] }))
  const links = { linkTo: () => ({ call }) } as never
  const producer = { append: (_to, _record, done) => done('stored', 3) } as Producer
  const writer = new Writer({ services, leaders, producer, keyedAppends: links, jobs: links })
  return {
    call,
    write: (one: typeof record) => writer.write(topic as never, [one]),
    upgradeLeader: () => features.push(...supportedFeatures),
    pass: async (durationMs: number) => {
      for (let passedMs = 0; passedMs <= durationMs; passedMs += 1_000) {
        await new Promise(setImmediate)
        time.advance(1_000)
      }
    },
  }
}

type Producer = ConstructorParameters<typeof Writer>[0]['producer']

it('answers 503 for a job id, and stores a record without one', async () => {
  const { write, pass, call } = upgradedNode()
  const [refused] = await Promise.all([write(job), pass(leaderTimeoutMs)])
  expect(refused).toMatchObject([refusal])
  expect(await write(record)).toMatchObject([{ offset: 3 }])
  expect(call).not.toHaveBeenCalled()
})

it('stores a waiting request once the leader is upgraded', async () => {
  const { write, pass, upgradeLeader } = upgradedNode()
  const written = write(job)
  await pass(1_000)
  upgradeLeader()
  await pass(1_000)
  expect(await written).toMatchObject([{ offset: 7 }])
})
