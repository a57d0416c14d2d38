// examples/kubernetes/shop as Git runs it: applied by kubectl and taken over by Flux, which renames
// it, reverts that and other commits, and twice prunes it with its volumes and applies it again.
// After each step every record is there, and a second sync changes nothing.

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadAll } from 'js-yaml'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { KubeObject } from '../../../operator/kube/objects.ts'
import { runSamsa, succeeded } from '../../support/cli/run-cli.ts'
import { Minio } from '../../support/conformance/minio.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'
import { Flux } from '../../support/kube/flux.ts'
import { dropNamespace, kubectl, kubectlApply, makeNamespace } from '../../support/kube/kube.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { passwords, ShopClients } from '../../support/kube/shop-clients.ts'
import { isReady, type Status } from '../../support/kube/test-cluster.ts'

interface Resource extends KubeObject {
  readonly spec: Readonly<Record<string, unknown>>
  readonly status?: Status
}

/** The first node's address, reachable from pods on all nodes. */
const host = process.env['SAMSA_KUBE_IP'] === 'ipv6' ? '[fd89::1]' : '10.89.0.1'
const patiently = { timeout: 300_000, interval: 2_000 }
const stepMs = 900_000
const namespace = 'shop'
const nameFields: Readonly<Record<string, string>> = {
  KafkaTopic: 'topicName',
  KafkaSchema: 'subject',
}
let dir: string
let minio: Minio
let shop: ShopClients
let flux: Flux
let folder: Resource[]

const here = (...args: string[]) => kubectl('-n', namespace, ...args)
const titleOf = ({ kind, metadata }: Resource) => `${kind} ${metadata.name}`
const listed = async (what: string): Promise<Resource[]> =>
  JSON.parse(await here('get', what, '-o', 'json')).items

/** With the test's bucket, and the worst case: whatever is pruned may be deleted. */
function readFolder(): Resource[] {
  const path = join(repositoryDir, 'examples/kubernetes/shop')
  const texts = readdirSync(path).map((name) =>
    readFileSync(join(path, name), 'utf8')
      .replace('s3://events', `s3://${minio.bucket}`)
      .replace('https://s3.example.org', minio.endpoint)
      .replace('10Gi', '1Gi'),
  )
  // More than the report of a restore lists, some with the longest names.
  const topics = Array.from({ length: 21 }, (_, index) => ({
    apiVersion: 'samsa.io/v1',
    kind: 'KafkaTopic',
    metadata: { name: `${'archive-'.repeat(index % 2 === 0 ? 1 : 30)}${index}` },
    spec: { clusterRef: { name: 'shop' }, partitions: 1 },
  }))
  return ([...texts.flatMap((text) => loadAll(text)), ...topics] as Resource[]).map((one) =>
    one.kind === 'KafkaUser' ? one : { ...one, spec: { ...one.spec, deletionPolicy: 'Delete' } },
  )
}

/**
 * The next commit also adds a field and a binding. A user with a password has its resource's name.
 */
function renamed(one: Resource): Resource {
  const { kind, metadata, spec } = one
  if (kind === 'KafkaCluster' || kind === 'KafkaUser') return one
  const changed = JSON.stringify(spec)
    .replace(
      '\\"int\\" }',
      '$&, { \\"name\\": \\"note\\", \\"type\\": \\"string\\", \\"default\\": \\"\\" }',
    )
    .replace('"bindings":[', '$&{"destination":"invoices","routingKey":"order.refunded"},')
  return {
    ...one,
    metadata: { name: `shop-${metadata.name}` },
    spec: { ...JSON.parse(changed), [nameFields[kind] ?? 'name']: metadata.name },
  }
}

/** The folder with one KafkaTopic changed, or without it. */
const withTopic = (name: string, change: object | null) =>
  folder.flatMap((one) => {
    if (titleOf(one) !== `KafkaTopic ${name}`) return [one]
    return change === null ? [] : [{ ...one, spec: { ...one.spec, ...change } }]
  })

const reasonOf = (topic: string) =>
  here(
    'get',
    'kafkatopics',
    `--field-selector=metadata.name=${topic}`,
    '-o',
    'jsonpath={..conditions[?(@.type=="Ready")].reason}',
  )

/** What an apply could change, in Kubernetes and in the cluster. */
async function everything() {
  const objects = await listed('samsa,pods,pvc')
  return {
    objects: objects.map(({ kind, metadata }) => [kind, metadata.uid, metadata.generation]),
    definitions: await shop.call('admin', '/api/definitions'),
    versions: await shop.call('schemas', '/subjects/orders-value/versions'),
    rights: await shop.samsa('owner', 'acl list'),
  }
}

async function untilReady(resources: readonly Resource[]): Promise<void> {
  const stateOf = (one: Resource) => {
    const ready = one.status?.conditions?.find(({ type }) => type === 'Ready')
    return isReady(one) ? titleOf(one) : `${titleOf(one)}: ${ready?.reason} ${ready?.message}`
  }
  const states = async () => (await listed('samsa')).map(stateOf).sort()
  await expect.poll(states, patiently).toEqual(resources.map(titleOf).sort())
}

async function sync(resources: readonly Resource[]): Promise<void> {
  await flux.commit(resources)
  await untilReady(resources)
  await shop.find()
  const before = await everything()
  await flux.commit(resources)
  await untilReady(resources)
  expect(await everything()).toEqual(before)
}

async function routingKeys(): Promise<string[]> {
  const { bindings } = await shop.call('admin', '/api/definitions')
  return (bindings as { routing_key: string }[]).map((one) => one.routing_key).sort()
}

conformanceSuite('a shop in a folder', ['minio'], () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'samsa-shop-'))
    shop = new ShopClients(namespace, dir)
    minio = await Minio.start({ host })
    folder = readFolder()
    await helmInstall()
    await makeNamespace(namespace)
    const secrets = Object.entries({ bucket: minio.variables, passwords }).map(
      ([name, stringData]) => ({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name },
        stringData,
      }),
    )
    await kubectlApply(namespace, secrets)
    flux = new Flux(namespace, dir)
    await flux.start()
  }, stepMs)
  afterAll(async () => {
    await flux.close()
    await dropNamespace(namespace, patiently.timeout)
    await minio.close()
    rmSync(dir, { recursive: true })
  }, stepMs)

  it('could also have Kafka Connect, and what was converted from RabbitMQ', async () => {
    const original = join(repositoryDir, 'test/support/operator/rabbitmq.yaml')
    const converted = succeeded(await runSamsa(['kube', 'convert', original])).stdout
    const connect = readFileSync(join(repositoryDir, 'examples/kubernetes/connect.yaml'), 'utf8')
    const input = connect + converted.replaceAll('namespace: ns', `namespace: ${namespace}`)
    const args = ['apply', '--dry-run=server', '--warnings-as-errors', '-f', '-']
    const { text } = await run('kubectl', ['-n', namespace, ...args], { input })
    expect(text).toContain('deployment.apps/connect created')
  })

  it('serves all protocols', { timeout: stepMs }, async () => {
    const input = folder.map((one) => JSON.stringify(one)).join('\n')
    const apply = ['apply', '--server-side', '--prune', '--applyset=shop', '-f', '-']
    await run('kubectl', ['-n', namespace, ...apply], { input, env: { KUBECTL_APPLYSET: 'true' } })
    await untilReady(folder)
    await shop.find()
    await shop.trade()
    await sync(folder)
    await shop.check()
  })

  it('keeps everything through a rename of its resources', { timeout: stepMs }, async () => {
    await sync(folder.map(renamed))
    await shop.check()
    expect(await routingKeys()).toEqual(['order.paid', 'order.refunded'])
    expect(await shop.call('schemas', '/subjects/orders-value/versions')).toEqual([1, 2])
    await shop.trade()
  })

  it('keeps everything through the rollback of that', { timeout: stepMs }, async () => {
    await sync(folder)
    await shop.check()
    expect(await routingKeys()).toEqual(['order.paid'])
    await shop.trade()
  })

  it('syncs the rest of a commit that reverts more partitions', { timeout: stepMs }, async () => {
    await flux.commit(withTopic('orders', { partitions: 6 }))
    await shop.trade()
    await flux.commit(withTopic('tills', { config: { 'retention.ms': '14d' } }))
    expect(await reasonOf('orders')).toBe('PartitionsDiffer')
    expect(await shop.samsa('owner', 'config get --topic tills')).toMatch(
      /retention.ms +(14 ?d|1209600000)/,
    )
    await shop.check()
  })

  it.each([
    ['during its delay', 600, 'DeletionDelayed'],
    ['after the deletion', 0, ''],
  ])(
    'keeps a topic whose prune is reverted %s',
    { timeout: stepMs },
    async (_when, deletionDelaySeconds, reason) => {
      const before = withTopic('prices', { deletionDelaySeconds })
      await flux.commit(before)
      await flux.commit(withTopic('prices', null))
      await expect.poll(() => reasonOf('prices'), patiently).toBe(reason)
      await flux.commit(before)
      await untilReady(before)
      await shop.check()
      await shop.trade()
    },
  )

  it.each(['once', 'twice'])('returns after it was deleted %s', { timeout: stepMs }, async () => {
    const status = async () => (await listed('kafkaclusters'))[0]?.status
    const { clusterId } = (await status()) ?? {}
    await flux.commit([{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'closed' } }])
    await expect.poll(() => here('get', 'samsa,pods,pvc', '-o', 'name'), patiently).toBe('')
    await sync(folder)
    await expect.poll(async () => (await status())?.restore?.clusterId, patiently).toBe(clusterId)
    await shop.check()
    await shop.trade()
    await shop.check()
  })

  it('exports what was made by hand, and adopts that as it is', { timeout: stepMs }, async () => {
    await shop.samsa('owner', 'topic create By_Hand -c retention.ms=-1')
    await shop.samsa('owner', 'user add guest-shop', 'a long password')
    await shop.samsa(
      'owner',
      'acl add --principal User:guest-shop --topic By_Hand --operation Read',
    )
    const { objects: _, ...before } = await everything()
    const more = await exported()
    // The brokers have made the topic mqtt, for the messages that match no rule.
    expect(more.map(titleOf)).toEqual([
      expect.stringMatching(/^KafkaTopic by-hand-/),
      'KafkaTopic mqtt',
      'KafkaUser guest-shop',
    ])
    await sync([...folder, ...more])
    expect(await everything()).toMatchObject(before)
    expect(await shop.samsa('owner', 'user list')).toContain('guest-shop')
  })
})

async function exported(): Promise<Resource[]> {
  const known = await here('get', 'samsa', '-o', 'yaml')
  return JSON.parse(await shop.samsa('owner', 'kube export --json', known)).items
}
