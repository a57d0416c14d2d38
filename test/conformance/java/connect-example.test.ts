// examples/kubernetes/connect.yaml and the connectors of docs/guides/kafka-connect.md: Kafka's
// worker runs with the example's configuration and the files that its pod would mount, against a
// real node on which the operator has made the example's topics, user and ACLs.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KafkaAdmin } from '@samsa/operator/cluster/kafka-admin'
import { decoded, type SecretData } from '@samsa/operator/pki/authority'
import type { KafkaCluster } from '@samsa/operator/resources/kafka-cluster'
import { loadAll } from 'js-yaml'
import { expect, it, onTestFinished } from 'vitest'
import { ConnectWorker } from '../../support/conformance/connect-worker.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { kafkaLibsDir } from '../../support/conformance/target.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { applyToStage, type Manifest } from '../../support/operator/apply.ts'
import { startListenerNode } from '../../support/operator/listener-node.ts'
import { Stage } from '../../support/operator/stage.ts'

interface Pod {
  readonly containers: [{ volumeMounts: { name: string; mountPath: string }[] }]
  readonly volumes: {
    name: string
    configMap?: { name: string }
    secret?: { secretName: string }
  }[]
}

const fileOf = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')
// The cluster of a stage is named c.
const example = loadAll(
  fileOf('examples/kubernetes/connect.yaml').replaceAll('shop', 'c'),
) as Manifest[]
const ofKind = (...kinds: string[]) => example.filter(({ kind }) => kinds.includes(kind))
const connectors = [
  ...fileOf('docs/guides/kafka-connect.md').matchAll(
    /connectors\/([\w-]+)\/config \\\n +-d '(.*)'/g,
  ),
]

async function startCluster() {
  const stage = await Stage.open()
  onTestFinished(() => stage.close())
  const spec = ofKind('KafkaCluster')[0]?.['spec'] as KafkaCluster['spec']
  const bootstrap = { alternativeNames: ['127.0.0.1'] }
  stage.create({ ...spec, listeners: spec.listeners.map((one) => ({ ...one, bootstrap })) })
  await stage.settle()
  const { dir, port, plainPort } = await startListenerNode(stage, 'secure', [
    ...(stage.properties('c-nodes-0').match(/^authorizer\..*/m) ?? []),
    'super.users=User:ANONYMOUS',
    'transaction.state.log.num.partitions=2',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
  ])
  const admin = new KafkaAdmin({ bootstrap: `127.0.0.1:${plainPort}`, timeoutMs: 30_000 })
  onTestFinished(() => admin.close())
  await applyToStage(stage, ofKind('KafkaTopic', 'KafkaUser'), admin)
  return { stage, dir, port }
}

/** Writes the volumes of the example's pod under `root`. */
function mount(stage: Stage, root: string): void {
  const deployment = ofKind('Deployment')[0]?.['spec'] as { template: { spec: Pod } }
  const { containers, volumes } = deployment.template.spec
  for (const { name, mountPath } of containers[0].volumeMounts) {
    const { configMap, secret } = volumes.find((one) => one.name === name) ?? {}
    const map = ofKind('ConfigMap').find(({ metadata }) => metadata.name === configMap?.name)
    const kept = stage.list('v1/secrets').find((one) => one.metadata.name === secret?.secretName)
    const files = { ...(map?.['data'] as SecretData), ...decoded(kept?.['data'] as SecretData) }
    mkdirSync(join(root, mountPath), { recursive: true })
    for (const [key, text] of Object.entries(files)) writeFileSync(join(root, mountPath, key), text)
  }
}

conformanceSuite('the example of Kafka Connect', ['java'], () => {
  it('copies a file through its topic, and may write no other', { timeout: 300_000 }, async () => {
    const { stage, dir, port } = await startCluster()
    mount(stage, dir)
    const given = readFileSync(join(dir, 'etc/connect/config/worker.properties'), 'utf8')
    const address = /^bootstrap.servers=(.*)$/m.exec(given)?.[1] ?? ''
    expect(JSON.stringify(stage.status().listeners).replaceAll('.ns.svc', '')).toContain(address)
    const restPort = await freePort()
    const settings = given
      .replaceAll('/etc/connect', `${dir}/etc/connect`)
      .replace('/opt/kafka/libs', kafkaLibsDir)
      .replace(address, `127.0.0.1:${port}`)
      .replace(':8083', `127.0.0.1:${restPort}`)
    writeFileSync(join(dir, 'worker.properties'), settings)
    const worker = new ConnectWorker(dir, restPort, { POD_IP: '127.0.0.1' })
    onTestFinished(() => worker.kill9())
    await worker.start()

    const text = Array.from({ length: 500 }, (_, at) => `line ${at}\n`).join('')
    const [source, sink] = [join(dir, 'tmp/in.txt'), join(dir, 'tmp/out.txt')]
    writeFileSync(source, text)
    for (const [, name = '', config = ''] of connectors) {
      await worker.put(name, JSON.parse(config.replace('/tmp', `${dir}/tmp`)))
      await worker.running(name)
    }
    await waitFor(() => existsSync(sink) && readFileSync(sink, 'utf8') === text, {
      what: 'all lines in the second file',
      timeoutMs: 120_000,
    })
    // The readiness probe.
    expect((await fetch(`http://127.0.0.1:${restPort}/health`)).status).toBe(200)

    // One line, because the task fails only when each record of its batch has been refused.
    const file = join(dir, 'tmp/other.txt')
    writeFileSync(file, 'one\n')
    await worker.put('other', { 'connector.class': 'FileStreamSource', file, topic: 'pay' })
    const status = async () =>
      (await fetch(`http://127.0.0.1:${restPort}/connectors/other/status`)).text()
    await expect
      .poll(status, { timeout: 120_000 })
      .toContain('Not authorized to access topics: [pay]')
  })
})
