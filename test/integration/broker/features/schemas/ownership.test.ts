// The life of `_schemas` on real nodes: another registry's, claimed, with a new leader, mirrored.
// Each test continues the one before.

import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../../../support/cli/run-cli.ts'
import { produceRaw } from '../../../../support/conformance/raw-produce.ts'
import { avroSchema, foreignVersion } from '../../../../support/registry-driver.ts'
import {
  registryAt,
  startRegistryNode,
  startRegistryNodes,
} from '../../../../support/registry-nodes.ts'
import type { ThreeNodes } from '../../../../support/replica/three-nodes.ts'
import { createTopicAt } from '../../../../support/topics.ts'

const patience = { timeout: 120_000 }
let nodes: ThreeNodes
beforeAll(async () => {
  nodes = await startRegistryNodes([
    'group.initial.rebalance.delay.ms=0',
    'broker.session.timeout.ms=30000',
  ])
}, patience.timeout)
afterAll(() => nodes.close(), patience.timeout)

const at = (id: number) => registryAt(() => nodes.portOf(id, 'REGISTRY'))
const samsa = (line: string) => runSamsaAt(nodes.port(1), line.split(' '))
const register = (id: number, n: number) => at(id)('POST /subjects/a/versions', avroSchema(n))

async function writeAsOtherRegistry(): Promise<string> {
  const { key, value } = foreignVersion('a', 1, { ...avroSchema(0), id: 100 })
  const record = { key: Buffer.from(key), value: Buffer.from(`${value}`), timestampMs: Date.now() }
  const records = encodeBatch([record], {})
  return (await produceRaw(await nodes.connect(3), { topic: '_schemas', records })).error
}

it('creates no topic for reads and refused writes', patience, async () => {
  expect((await at(2)('GET /schemas/ids/1')).json.error_code).toBe(40403)
  expect((await at(2)('PUT /config', { compatibility: 'SOME' })).json.error_code).toBe(42203)
  await createTopicAt(nodes.port(1), '_schemas', { replicas: [3, 2, 1] })
})

it('is off while another registry runs, and then serves what that wrote', patience, async () => {
  const [groupId, first] = ['schema-registry', await nodes.connect(1)]
  const find = async () => (await first.send('findCoordinator', 2, { key: groupId })).nodeId
  await expect.poll(find, patience).toBeGreaterThan(0)
  const client = await nodes.connect(await find())
  const member = { groupId, memberId: '', sessionTimeoutMs: 300_000, rebalanceTimeoutMs: 300_000 }
  const join = async () => {
    const protocols = [{ name: 'v0', metadata: Buffer.alloc(0) }]
    const joined = await client.send('joinGroup', 3, { ...member, protocolType: 'sr', protocols })
    member.memberId = joined.memberId
    return joined.errorCode
  }
  await expect.poll(join, patience).toBe(0)
  expect((await register(1, 1)).json.message).toContain('group schema-registry')
  await expect.poll(writeAsOtherRegistry, patience).toBe('NONE')
  expect((await at(2)('GET /schemas/ids/100')).status).toBe(503)
  await client.send('leaveGroup', 2, member)
  expect((await at(2)('GET /schemas/ids/100')).json).toMatchObject(avroSchema(0))
})

it('gives each schema one id, when all nodes register at once', patience, async () => {
  const idsBy = (id: number) =>
    Promise.all([1, 2, 3, 4].map(async (n) => (await register(id, n)).json.id))
  const [ids, ...others] = await Promise.all(nodes.ids.map(idsBy))
  expect(ids?.toSorted((a, b) => a - b)).toEqual([101, 102, 103, 104])
  expect(others).toEqual([ids, ids])
})

it('protects the topic from then on, until it is taken away', patience, async () => {
  const claim = 'samsa.schema.registry.enable'
  expect(await writeAsOtherRegistry()).toBe('POLICY_VIOLATION')
  for (const line of [
    'topic delete _schemas',
    'topic alter _schemas --partitions 2',
    'config set --topic _schemas cleanup.policy=delete',
    `config set --topic _schemas --delete ${claim}`,
  ]) {
    expect((await samsa(line)).stderr, line).toContain(`${claim}=`)
  }
  await samsa(`config set --topic _schemas ${claim}=false`)
  await expect.poll(writeAsOtherRegistry, patience).toBe('NONE')
  expect((await register(3, 5)).status).toBe(503)
  await samsa(`config set --topic _schemas ${claim}=true`)
  await expect.poll(async () => (await register(1, 5)).json.id, patience).toBe(105)
})

it('goes on under a new leader', patience, async () => {
  await nodes.stop(3)
  expect((await register(1, 6)).json).toMatchObject({ id: 106, version: 7 })
})

it('follows a mirror, and once promoted skips ids that it may have missed', patience, async () => {
  const copy = await startRegistryNode()
  onTestFinished(() => copy.close())
  const there = registryAt(() => copy.portOf('REGISTRY'))
  const mirror = (line: string) => samsaOutput(copy.port, `mirror ${line} --execute`.split(' '))
  const latest = async () => (await there('GET /subjects/a/versions/latest')).json.id
  const write = async () => (await there('POST /subjects/a/versions', avroSchema(8))).json
  await mirror(`create east --source 127.0.0.1:${nodes.port(1)}`)
  await expect.poll(latest, patience).toBe(106)
  await register(2, 7)
  await expect.poll(latest, patience).toBe(107)
  expect((await write()).message).toContain('samsa mirror promote')
  await mirror('promote east --force')
  await expect.poll(write, patience).toMatchObject({ id: 10_108 })
})
