// @samsa/client on a real node that seems to hang: its address accepts connections, and says
// nothing. Members tell that and recover, calls fail in time, and closing ends.

import { connect, type SamsaClient, type SamsaWarning } from '@samsa/client/client'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { startRoundRobin } from '../../support/balancer/round-robin.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { turns } from '../../support/turns.ts'

vi.setConfig({ testTimeout: 90_000 })
const until = <T>(read: () => T) => expect.poll(read, { timeout: 45_000 })

let node: TestNode
let direct: SamsaClient

beforeAll(async () => {
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,APPS://127.0.0.1:0',
    'advertised.listeners=PLAINTEXT://127.0.0.1:0',
    'samsa.listener.protocol.map=APPS:grpc',
    'share.coordinator.state.topic.num.partitions=1',
  ])
  direct = await connect({ bootstrap: `127.0.0.1:${node.portOf('APPS')}` })
})
afterAll(async () => {
  await direct?.close()
  await node?.close()
})

async function start() {
  let ports = [node.portOf('APPS')]
  const balancer = await startRoundRobin(() => ports)
  const warnings: SamsaWarning[] = []
  const onWarning = (warning: SamsaWarning) => void warnings.push(warning)
  const client = await connect({ bootstrap: balancer.address, onWarning })
  onTestFinished(() => client.close({ timeout: 0 }).finally(() => balancer.close()))
  const hang = () => {
    ports = []
    balancer.cut()
  }
  // The connections that were made meanwhile stay silent.
  const recover = () => void (ports = [node.portOf('APPS')])
  return { client, warnings, hang, recover }
}

it('has members say that they get nothing, and go on afterwards', async () => {
  const { client, warnings, hang, recover } = await start()
  const got: string[] = []
  const worker = (await client.queue('mails')).work(({ data }) => got.push(`job ${String(data)}`))
  const consumer = client.consumer({ group: 'audit', topics: ['mails'] })
  const consuming = (async () => {
    for await (const { value } of consumer) got.push(`record ${String(value)}`)
  })()
  const healths = () => [worker.health.isHealthy, consumer.health.isHealthy]
  await until(healths).toEqual([true, true])
  hang()
  await until(healths).toEqual([false, false])
  await until(() => warnings.map(({ code }) => code)).toEqual(['SAMSA_STALLED', 'SAMSA_STALLED'])
  expect(worker.health.problem).toMatch(/not a member of its group: .*does not answer/)
  recover()
  await (await direct.queue('mails')).add(1)
  await until(() => got.toSorted()).toEqual(['job 1', 'record 1'])
  expect(healths()).toEqual([true, true])
  await client.close()
  await consuming
})

it('fails an add at its timeout or signal, and does not store the job later', async () => {
  const { client, hang, recover } = await start()
  const queue = await client.queue('impatient')
  await queue.add('before')
  hang()
  const results = await Promise.allSettled([
    queue.add('plain', { timeout: 100 }),
    queue.add(undefined, 'named', { id: 'a', signal: AbortSignal.timeout(100) }),
    queue.addBulk([{ data: 'bulk', delay: 1 }], { timeout: 100 }),
    queue.add('never', { signal: AbortSignal.abort() }),
  ])
  expect(results).toMatchObject([
    { reason: { code: 'REQUEST_TIMED_OUT', isAmbiguous: true } },
    { reason: { code: 'REQUEST_ABORTED', isAmbiguous: true } },
    { reason: { code: 'REQUEST_TIMED_OUT', results: [{ status: 'rejected' }] } },
    { reason: { code: 'REQUEST_ABORTED', isAmbiguous: false } },
  ])
  recover()
  expect(await queue.add('after')).toMatchObject({ id: '0:1' })
})

it('closes without waiting for jobs that were given up, and by its deadline', async () => {
  const [first, second] = [await start(), await start()]
  const [impatient, patient] = [await first.client.queue('q'), await second.client.queue('q')]
  first.hang()
  second.hang()
  await expect(impatient.add(1, { timeout: 1 })).rejects.toThrow('REQUEST_TIMED_OUT')
  await first.client.close()
  const adding = patient.add(2).catch((error: unknown) => error)
  await second.client.close({ timeout: 0 })
  expect(await adding).toMatchObject({ code: 'NETWORK_EXCEPTION' })
})

it('lets every loop finish its record when it closes', async () => {
  const { client } = await start()
  await (await client.queue('loops')).addBulk([{ data: 1 }, { data: 2 }])
  await client.createTopic('results')
  const producer = client.producer()
  const finish = Promise.withResolvers<void>()
  let started = 0
  const loops = [
    client.reader({ topic: 'loops', until: () => 1 }),
    client.consumer({ group: 'loops', topics: ['loops'] }),
    client.worker({ group: 'loops.queue', topics: ['loops'] }),
  ].map(async (loop) => {
    for await (const record of loop) {
      started++
      await finish.promise
      await producer.send({ topic: 'results', value: record.value })
      if ('acknowledge' in record) await record.acknowledge()
    }
  })
  await until(() => started).toBe(3)
  const closed = client.close({ timeout: 60_000 })
  await turns(10)
  finish.resolve()
  await Promise.all([closed, ...loops])
  expect(started).toBe(3)
  expect(await direct.committedOffsets('loops')).toMatchObject([{ offset: 1 }])
  expect(await (await direct.queue('loops')).counts()).toMatchObject({ ready: 1, running: 0 })
})
