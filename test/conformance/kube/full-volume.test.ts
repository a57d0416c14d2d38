// A small volume that really fills: the operator and the command tell it, and autoGrow ends it.

import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { kubectl } from '../../support/kube/kube.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, conditionOf, TestCluster } from '../../support/kube/test-cluster.ts'

let cluster: TestCluster

const pool = (more: object = {}) => [combined(1, { volumes: [{ id: 0, size: '64Mi', ...more }] })]
const server = () => cluster.addresses.map(({ host, port }) => `${host}:${port}`).join()
const produce = (megabytes: number, signal = AbortSignal.timeout(60_000)) =>
  runSamsaAt(server(), ['produce', '--topic', 'big'], {
    input: `${'x'.repeat(99_999)}\n`.repeat(10 * megabytes),
    signal,
  })
const untilStorage = (reason: string) =>
  cluster.until((one) => conditionOf(one, 'StorageReady')?.reason === reason, reason, 150_000)
const status = async () => (await runSamsaAt(server(), ['cluster', 'status'])).stdout

beforeAll(async () => {
  await helmInstall()
  cluster = await TestCluster.start('full-volume', { nodePools: pool(), config: {} })
  await cluster.topic('big', { partitions: 1, replicas: 1 })
})
afterAll(() => cluster.close())

it('warns, refuses writes, grows up to its limit, and loses no record', async () => {
  expect((await produce(55)).code).toBe(0)
  expect(conditionOf(await untilStorage('VolumeFilling'), 'Ready')?.status).toBe('True')
  expect(await status()).toContain('% full')

  const refused = produce(15, AbortSignal.timeout(20_000))
  expect(conditionOf(await untilStorage('VolumeFull'), 'Ready')?.status).toBe('False')
  expect(await status()).toContain('is full and refuses writes')
  expect((await refused).code).not.toBe(0)

  await cluster.change({ nodePools: pool({ autoGrow: { maxSize: '90Mi' } }) })
  await cluster.ready(180_000)
  const size = ['get', 'pvc', '-o', 'jsonpath={..status.capacity.storage}']
  expect(await kubectl('-n', cluster.namespace, ...size)).toBe('90Mi')
  expect((await produce(1)).code).toBe(0)
  const read = await samsaOutput(server(), [
    'consume',
    '--topic',
    'big',
    '--from-beginning',
    '--until-end',
  ])
  expect(read.split('\n').length).toBeGreaterThan(560)
})
