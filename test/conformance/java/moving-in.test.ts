// Three nodes of Apache Kafka, with TLS, SCRAM, ACLs, compacted and transactional topics and an
// exactly-once Streams application, move to Samsa by the pages' commands: running, then stopped.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { runSamsa, runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { propertiesText } from '../../support/conformance/server.ts'
import { StreamsApp } from '../../support/conformance/streams-app.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { treeDigest } from '../../support/disk/tree-digest.ts'
import { pageCommand } from '../../support/docs/page-command.ts'

const patience = { timeout: 240_000, interval: 1_000 }
const timeoutMs = 1_200_000
const words = ['one', 'two', 'three', 'four', 'five']
const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
const topics = ['words', 'counts', 'payments', 'app-counts-changelog']

let dir: string
let kafka: Cluster
let samsa: Cluster
let app: StreamsApp | undefined
/** How often each word was written to Kafka. */
let rounds = 0
let atKafka: Awaited<ReturnType<typeof contentsOf>>

const run = (cluster: Cluster, line: string, input = '') =>
  samsaOutput(cluster.bootstrap, line.split(' '), { input })
const secure = (cluster: Cluster) => cluster.nodes.map((node) => node.bootstrapOf('SASL')).join()
const sorted = (text: string) => text.split('\n').filter(Boolean).toSorted()

function start(kind: 'kafka' | 'samsa'): Promise<Cluster> {
  const configs = {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(dir, 'localhost.pem'),
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.sasl.scram-sha-512.sasl.jaas.config': `${scram};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'auto.create.topics.enable': 'false',
    'offsets.topic.num.partitions': kind === 'kafka' ? '5' : '4',
    'transaction.state.log.num.partitions': kind === 'kafka' ? '3' : '2',
    'log.cleaner.backoff.ms': '1000',
    'group.initial.rebalance.delay.ms': '0',
    ...(kind === 'kafka' && { 'metadata.log.max.record.bytes.between.snapshots': '8000' }),
  }
  return startCluster({ kind, nodes: 3, listeners: { SASL: 'SASL_SSL' }, configs })
}

const logIn = (user: string) => ({
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'SCRAM-SHA-512',
  'sasl.jaas.config': `${scram} username="${user}" password="secret-of-${user}";`,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': join(dir, 'clients-ca.pem'),
})

async function fillKafka(): Promise<void> {
  await run(kafka, 'topic create words counts payments --partitions 3 -c retention.ms=-1')
  await run(
    kafka,
    'topic create prices -c cleanup.policy=compact -c segment.ms=500 -c min.cleanable.dirty.ratio=0',
  )
  const rights = {
    app: [
      '--topic words',
      '--topic counts',
      ...['topic', 'group', 'transactional-id'].map((kind) => `--${kind} app --prefixed`),
    ].map((what) => `${what} --operation All`),
    mirror: [
      '--topic * --operation Read --operation DescribeConfigs',
      '--group * --operation Describe',
      '--on-cluster --operation Describe --operation DescribeConfigs',
    ],
  }
  for (const [user, acls] of Object.entries(rights)) {
    await run(kafka, `user add ${user} --mechanism SCRAM-SHA-512`, `secret-of-${user}`)
    for (const acl of acls) await run(kafka, `acl add --principal User:${user} ${acl}`)
    writeFileSync(join(dir, `${user}.properties`), propertiesText(logIn(user)))
  }
  await run(kafka, 'quota set --user app producer_byte_rate=50MB')
  // Each of Kafka's brokers learns of a new topic in its own time.
  for (const { port } of kafka.nodes) {
    await vi.waitFor(() => samsaOutput(port, ['topic', 'describe', 'prices']), patience)
  }
  await run(kafka, 'produce -t prices -K =', 'fixed=1\n')
}

/** Until the returned function is called. */
async function load(): Promise<() => Promise<void>> {
  const producer = kafkaJs(kafka.bootstrap).producer({ transactionalId: 'payer' })
  await producer.connect()
  const stop = new AbortController()
  const writing = (async () => {
    for (; !stop.signal.aborted; rounds++) {
      await run(
        kafka,
        'produce -t words -K = -z lz4',
        words.map((word) => `${word}=${word}\n`).join(''),
      )
      await run(kafka, 'produce -t prices -K =', `${rounds % 3}=${rounds}\n`)
      const transaction = await producer.transaction()
      const messages = [0, 1, 2].map((partition) => ({
        partition,
        value: `${rounds}`,
        headers: { a: 'b' },
      }))
      await transaction.send({ topic: 'payments', messages })
      await (rounds % 3 === 0 ? transaction.abort() : transaction.commit())
    }
    await producer.disconnect()
  })()
  return () => {
    stop.abort()
    return writing
  }
}

async function moreRounds(): Promise<void> {
  const before = rounds
  await expect.poll(() => rounds, patience).toBeGreaterThan(before + 20)
}

async function startApp(cluster: Cluster): Promise<void> {
  const settings = {
    ...logIn('app'),
    'processing.guarantee': 'exactly_once_v2',
    'session.timeout.ms': '10000',
    'statestore.cache.max.bytes': '0',
    'repartition.purge.interval.ms': '2000',
  }
  const ends = { input: 'words', output: 'counts' }
  app = new StreamsApp({ bootstrap: secure(cluster), applicationId: 'app', ...ends, settings })
  await app.running()
}

async function contentsOf(cluster: Cluster) {
  const read = (topic: string, isolation: string) =>
    run(cluster, `consume -t ${topic} -e --json --isolation ${isolation}`)
  const records = []
  for (const topic of topics) {
    for (const level of ['read_committed', 'read_uncommitted'])
      records.push(sorted(await read(topic, level)))
  }
  const prices = (await read('prices', 'read_uncommitted')).trim().split('\n')
  const admin = kafkaJs(cluster.bootstrap).admin()
  await admin.connect()
  const positions = []
  for (const groupId of ['app', 'billing']) {
    for (const { topic, partitions } of await admin.fetchOffsets({ groupId })) {
      positions.push(
        ...partitions.map((one) =>
          JSON.stringify([groupId, topic, one.partition, one.offset, one.metadata]),
        ),
      )
    }
  }
  await admin.disconnect()
  return {
    records,
    latestPrices: new Map(prices.map((line) => [(JSON.parse(line) as { key: string }).key, line])),
    positions: positions.toSorted(),
    acls: sorted(await run(cluster, 'acl list')),
    quotas: await run(cluster, 'quota list'),
    users: await run(cluster, 'user list'),
  }
}

/** Each count of each word is there once, whichever cluster has made it. */
async function expectAppGoesOn(): Promise<void> {
  await startApp(samsa)
  await run(samsa, 'produce -t words', `${words.join(' ')}\n`)
  const expected = words.flatMap((word) =>
    Array.from({ length: rounds + 1 }, (_, at) => `${word}=${at + 1}`),
  )
  const counts = async () =>
    sorted(await run(samsa, 'consume -t counts -e -K = --isolation read_committed'))
  await expect.poll(counts, patience).toEqual(expected.toSorted())
  const asApp = ['consume', '-t', 'payments', '-e', '--command-config', join(dir, 'app.properties')]
  expect((await runSamsaAt(secure(samsa), asApp)).stderr).toContain('TOPIC_AUTHORIZATION_FAILED')
}

conformanceSuite('moving in from Apache Kafka', ['java', 'streams'], () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'samsa-moving-in-'))
    for (const args of ['ca clients', 'server localhost --host 127.0.0.1']) {
      succeeded(await runSamsa(['certs', ...args.split(' '), '--dir', dir]))
    }
    kafka = await start('kafka')
    await fillKafka()
  }, timeoutMs)
  afterEach(async () => {
    await app?.kill9()
    await samsa?.close()
  })
  afterAll(async () => {
    await kafka?.close()
    rmSync(dir, { recursive: true, force: true })
  })

  it(
    'by a mirror, under load and with kill -9 of its leaders',
    async () => {
      samsa = await start('samsa')
      await startApp(kafka)
      const stopLoad = await load()
      await moreRounds()
      // Compaction has left a gap.
      await expect
        .poll(() => run(kafka, 'consume -t prices -e -f %o,'), patience)
        .not.toMatch(/^0,1,/)
      const values = {
        'kafka:9093': secure(kafka),
        'kafka.properties': join(dir, 'mirror.properties'),
        'kafka-data': kafka.dataDir,
      }
      const fromPage = (pattern: RegExp) =>
        samsaOutput(samsa.bootstrap, pageCommand('guides/mirrors.md', pattern, values))
      expect(await fromPage(/create/)).toMatch(/payments +3/)
      await fromPage(/create.*--execute/)
      for (const node of [samsa.node(1), samsa.node(2)]) {
        await expect.poll(() => fromPage(/status/), patience).toContain('payments')
        await node.kill9()
        await moreRounds()
        await node.start()
        await expect.poll(() => run(samsa, 'cluster status --check'), patience).toBeDefined()
      }
      // The application stops first, and leaves work for the new cluster.
      await app?.stop()
      await moreRounds()
      await stopLoad()
      await run(kafka, 'consume -t payments -g billing --from-beginning -n 40')
      await fromPage(/promote old/)

      atKafka = await contentsOf(kafka)
      expect(atKafka.positions.length).toBeGreaterThan(3)
      expect(await contentsOf(samsa)).toEqual(atKafka)
      const logs = samsa.nodes.map((node) => readFileSync(join(node.dir, 'samsa.log'), 'utf8'))
      expect(logs.join() + (await run(samsa, 'mirror status --json'))).not.toContain('secret-of')
      await fromPage(/delete/)
      await expectAppGoesOn()
    },
    timeoutMs,
  )

  it(
    'by an import, after a clean and two unclean stops',
    async () => {
      samsa = await start('samsa')
      await samsa.stop()
      const importOf = (id: number, pattern: RegExp) => {
        const config = join(samsa.node(id).dir, 'server.properties')
        const values = { '/var/lib/kafka': kafka.node(id).dataDir, 'server.properties': config }
        return runSamsa(pageCommand('guides/migrate-from-kafka.md', pattern, values))
      }
      expect((await importOf(1, /import/)).stderr).toContain('Kafka is running')
      // The founder's copy of the metadata lacks this topic.
      await kafka.node(1).stop()
      await run(kafka, 'topic create late --replication-factor 2')
      await run(kafka, 'produce -t late', 'late\n')
      const payer = kafkaJs(kafka.bootstrap).producer({
        transactionalId: 'payer',
        transactionTimeout: 600_000,
      })
      await payer.connect()
      await (await payer.transaction()).send({ topic: 'late', messages: [{ value: 'open' }] })
      await payer.disconnect()
      await kafka.kill9()

      const digests = () => kafka.nodes.map(({ dataDir }) => treeDigest(dataDir))
      const before = digests()
      for (const node of samsa.nodes) {
        await node.wipe()
        expect(succeeded(await importOf(node.id, /import/)).stdout).toContain(
          '2 SCRAM users, 1 quota',
        )
        succeeded(await importOf(node.id, /import.*--execute/))
      }
      await samsa.restart()
      await expect
        .poll(() => run(samsa, 'cluster status --check'), patience)
        .toContain('c2Ftc2EtY29uZm9ybWFuYw')
      expect(await contentsOf(samsa)).toEqual(atKafka)
      // The coordinator knows Kafka's open transaction, and aborts it for the next producer.
      const next = kafkaJs(samsa.bootstrap).producer({ transactionalId: 'payer' })
      await next.connect()
      const transaction = await next.transaction()
      await transaction.send({ topic: 'late', messages: [{ value: 'next' }] })
      await transaction.commit()
      await next.disconnect()
      await expect
        .poll(() => run(samsa, 'consume -t late -e --isolation read_committed'), patience)
        .toBe('late\nnext\n')
      await expectAppGoesOn()
      expect(digests()).toEqual(before)
    },
    timeoutMs,
  )
})
