// The HTTP API on three processes. Each request goes to another node than the one before it, and
// the leader is killed in the middle of the work.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../../../support/conformance/cluster.ts'
import { waitFor } from '../../../../support/conformance/wait.ts'
import { type RestClient, restAt } from '../../../../support/rest.ts'

let cluster: Cluster
let turn = 0
const patience = { timeout: 90_000 }

const at = (id: number) => restAt(() => `http://${cluster.node(id).bootstrapOf('REST')}`)
const samsa = (line: string) => samsaOutput(cluster.bootstrap, line.split(' '))
const range = (count: number) => Array.from({ length: count }, (_, index) => index)
const ascending = (numbers: Iterable<number>) => [...numbers].sort((a, b) => a - b)

/** As a client behind a load balancer, which repeats a request after a 503 or a lost connection. */
function anywhere(...request: Parameters<RestClient['send']>) {
  const attempt = async () => {
    const response = await at((turn++ % 3) + 1)
      .send(...request)
      .catch(() => null)
    return response !== null && response.status !== 503 && response
  }
  return waitFor(attempt, { what: request[0], timeoutMs: patience.timeout, everyMs: 5 })
}

async function valuesIn(topic: string): Promise<number[]> {
  const values: number[] = []
  for (let from = 'earliest'; ;) {
    const { records, cursor } = (await anywhere(`GET /topics/${topic}/records?max=50&from=${from}`))
      .json
    if (records.length === 0) return values
    values.push(...records.map(({ value }: { value: number }) => value))
    from = cursor
  }
}

beforeAll(async () => {
  const configs = {
    'samsa.listener.protocol.map': 'REST:rest',
    'offsets.topic.num.partitions': '1',
    'share.coordinator.state.topic.num.partitions': '1',
    'default.replication.factor': '3',
    'min.insync.replicas': '2',
  }
  cluster = await startCluster({
    kind: 'samsa',
    nodes: 3,
    listeners: { REST: 'PLAINTEXT' },
    configs,
  })
  for (const topic of ['keyed', 'plain', 'jobs', 'ordered'])
    await samsa(`topic create ${topic} --partitions 3`)
  await samsa('topic create single --partitions 3 --replication-factor 1')
  await at(1).call('POST /topics/single/batch', {
    records: range(3).map((partition) => ({ partition })),
  })
  await samsa('config set share.delivery.order=key --group ordered.queue')
})

afterAll(() => cluster?.close())

it('takes a receipt at any node, and wakes a receive for a message of any leader', async () => {
  for (const partition of range(3)) {
    const waiting = at(1).call('POST /queues/jobs/receive?waitMs=60000')
    await at(2).call(`POST /queues/jobs?partition=${partition}`, '-1')
    const [{ receipt }] = (await waiting).messages
    await at(2).call('POST /queues/jobs/renew', { receipts: [receipt] })
    await at(3).call('POST /queues/jobs/acknowledge', { receipts: [receipt] })
  }
  expect((await at(3).call('POST /queues/jobs/receive')).messages).toEqual([])
})

it('loses nothing, and stores nothing twice, when a leader is killed', async () => {
  const count = 120
  const { partitions } = await at(1).call('GET /topics/ordered')
  const victim: number = partitions[0].leader
  const survivor = at((victim % 3) + 1)
  const writeKeyed = (value: number) =>
    anywhere('POST /topics/keyed', String(value), { 'idempotency-key': `order-${value}` })
  await survivor.call('POST /queues/jobs/batch', {
    records: range(count).map((value) => ({ key: String(value), value })),
  })
  await survivor.call('POST /queues/ordered?key=a&partition=0', '0')
  const [held] = (await at(victim).call('POST /queues/ordered/receive?waitMs=60000')).messages

  const [streamed, offsets, worked] = [[] as number[], new Map<number, object>(), new Set<number>()]
  const follow = async (stream: Awaited<ReturnType<RestClient['events']>>): Promise<void> => {
    let lastId = stream.first?.id ?? ''
    while (streamed.length < count) {
      const event = await stream.next().catch(() => null)
      if (!event?.id)
        return follow(await survivor.events('/topics/keyed/events', { 'last-event-id': lastId }))
      streamed.push(event.data.value)
      lastId = event.id
    }
  }
  const following = follow(await at(victim).events('/topics/keyed/events'))
  const write = async (lane: number) => {
    for (let value = lane; value < count; value += 4) {
      const killed = value === count / 2 && cluster.node(victim).kill9()
      // Without a key, the node that has the request repeats it by itself.
      const [{ json }] = await Promise.all([
        writeKeyed(value),
        survivor.call('POST /topics/plain', String(value)),
        killed,
      ])
      offsets.set(value, { partition: json.partition, offset: json.offset })
    }
  }
  const work = async () => {
    while (worked.size < count) {
      const { messages } = (await anywhere('POST /queues/jobs/receive?lockMs=2000&waitMs=200')).json
      for (const { receipt, value } of messages) {
        const { status } = await anywhere('POST /queues/jobs/acknowledge', { receipts: [receipt] })
        expect([200, 409]).toContain(status)
        worked.add(value)
      }
    }
  }
  await Promise.all([...range(4).map(write), work(), work(), following])

  for (const [value, first] of offsets) {
    expect((await writeKeyed(value)).json).toEqual({ ...first, repeated: true })
  }
  const all = [await valuesIn('keyed'), await valuesIn('plain'), streamed, worked]
  expect(all.map(ascending)).toEqual(all.map(() => range(count)))
  // In a group with order, the new leader has kept the message for the holder of this receipt.
  const settled = await anywhere('POST /queues/ordered/acknowledge', { receipts: [held.receipt] })
  expect(settled.status).toBe(200)
})

it('goes on with the other partitions while one has no leader', async () => {
  const { records, cursor } = (await anywhere('GET /topics/single/records')).json
  expect(records).toHaveLength(2)
  const waiting = anywhere(`GET /topics/single/records?from=${cursor}&waitMs=60000`)
  for (const value of range(3))
    expect((await anywhere('POST /topics/single', String(value))).status).toBe(200)
  expect((await waiting).json.records).not.toEqual([])
  expect((await anywhere('POST /queues/single/receive')).json.messages).toHaveLength(1)
})
