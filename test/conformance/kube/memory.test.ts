// A node follows the memory limit of its container: clients wait, and it is not killed. A limit
// that is too small costs no pod.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { kinds } from '../../../operator/kube/objects.ts'
import { run } from '../../support/conformance/processes.ts'
import { kubectl, read } from '../../support/kube/kube.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { combined, conditionOf, TestCluster } from '../../support/kube/test-cluster.ts'

const clients = 30
/** 60 MB in all: more than the 48 MB that each consumer asks for at once. */
const recordsEach = 200
const value = 'x'.repeat(10_000)

const limitedTo = (memory: string) => [combined(1, { resources: { limits: { memory } } })]
const folder = mkdtempSync(join(tmpdir(), 'samsa-memory-'))
let cluster: TestCluster

beforeAll(async () => {
  await helmInstall()
  const listeners = [
    { name: 'outside', port: 9094, type: 'nodeport', authentication: { type: 'none' } },
    { name: 'secure', port: 9095, type: 'nodeport', tls: true, authentication: { type: 'none' } },
  ]
  cluster = await TestCluster.start('memory', {
    nodePools: limitedTo('256Mi'),
    listeners,
    config: {},
  })
})

afterAll(async () => {
  rmSync(folder, { recursive: true })
  await cluster.close()
})

/** The arguments of each kcat; two of three use TLS. */
async function clientArguments(): Promise<string[][]> {
  const { listeners = [] } = await cluster.status()
  const at = (name: string) => listeners.find((one) => one.name === name)?.addresses?.join() ?? ''
  type Secret = { data: Record<string, string> }
  const secret = await read<Secret>(kinds.secret, cluster.namespace, 'samsa-cluster-ca-cert')
  const authority = join(folder, 'ca.crt')
  writeFileSync(authority, Buffer.from(secret?.data['ca.crt'] ?? '', 'base64'))
  const tls = ['-X', 'security.protocol=ssl', '-X', `ssl.ca.location=${authority}`]
  const common = ['-t', 'large', '-m', '60']
  return Array.from({ length: clients }, (_, client) => [
    ...(client % 3 === 0 ? ['-b', at('outside')] : ['-b', at('secure'), ...tls]),
    ...common,
  ])
}

it('serves all records to 30 producers and 30 consumers at 256Mi', async () => {
  const before = await cluster.incarnations()
  const log = await kubectl('-n', cluster.namespace, 'logs', 'samsa-nodes-0')
  expect(log).toContain('memory limit 256 MiB')
  await cluster.topic('large', { partitions: 48, replicas: 1 })
  const all = await clientArguments()
  const keys = all.map((_, client) =>
    Array.from({ length: recordsEach }, (_, index) => `${client}-${index}`),
  )
  await Promise.all(
    all.map((args, client) => {
      const input = keys[client]?.map((key) => `${key}:${value}\n`).join('') ?? ''
      return run('kcat', ['-P', ...args, '-K', ':', '-X', 'enable.idempotence=true'], { input })
    }),
  )
  const expected = keys.flatMap((own) => own.map((key) => `${key} ${value.length}`)).toSorted()
  const consumed = await Promise.all(
    all.map((args) => run('kcat', ['-C', ...args, '-e', '-q', '-f', '%k %S\\n'])),
  )
  for (const { stdout } of consumed) {
    expect(stdout.toString().trim().split('\n').toSorted()).toEqual(expected)
  }
  expect(await cluster.incarnations()).toEqual(before)
})

it('keeps its pod under a limit that is too small, and names the minimum', async () => {
  const before = await cluster.incarnations()
  await cluster.change({ nodePools: limitedTo('64Mi') })
  await cluster.until(
    (one) => conditionOf(one, 'Ready')?.message.includes('to 128Mi or more') === true,
    'the refusal of the limit',
  )
  await cluster.change({ nodePools: limitedTo('256Mi') })
  await cluster.ready()
  expect(await cluster.incarnations()).toEqual(before)
})
