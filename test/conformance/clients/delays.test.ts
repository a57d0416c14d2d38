// Records delayed on the topic itself, with third-party clients: consumers get past a partly and a
// fully withheld batch to the next record.

import { Producer, stringSerializers } from '@platformatic/kafka'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { readWithConfluent } from '../../support/conformance/confluent-client.ts'
import { goRun } from '../../support/conformance/go-tests.ts'
import { readWithJava } from '../../support/conformance/java.ts'
import { kafkaTools } from '../../support/conformance/kafka-tools.ts'
import { createTopic, kafkaJs, readWithKafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { readWithKcat } from '../../support/conformance/kcat.ts'
import { readWithPlatformatic } from '../../support/conformance/platformatic-client.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'

const delayMs = 4_000
const key = 'order'

conformanceSuite('delays on the topic itself', ['kcat', 'java', 'python', 'go'], () => {
  let cluster: Cluster

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 1 })
  })
  afterAll(() => cluster?.close())

  type Produce = (bootstrap: string, topic: string) => Promise<unknown>
  const producers: Record<string, Produce> = {
    async kcat(bootstrap, topic) {
      const args = [
        '-P',
        '-b',
        bootstrap,
        '-t',
        topic,
        '-k',
        key,
        '-z',
        'lz4',
        '-X',
        'enable.idempotence=true',
      ]
      await run('kcat', [...args, '-H', `x-delay-ms=${delayMs}`], { input: 'later' })
      await run('kcat', args, { input: 'now' })
    },
    async kafkajs(bootstrap, topic) {
      const producer = kafkaJs(bootstrap).producer({ idempotent: true })
      await producer.connect()
      const later = { key, value: 'later', headers: { 'x-delay-ms': `${delayMs}` } }
      const compression = kafkajs.CompressionTypes.GZIP
      await producer.send({ topic, compression, messages: [later, { key, value: 'now' }] })
      await producer.disconnect()
    },
    async java(bootstrap, topic) {
      const parsed = ['parse.headers=true', 'parse.key=true']
      const args = ['--topic', topic, ...parsed.flatMap((one) => ['--reader-property', one])]
      const input = `x-delay-ms:${delayMs}\t${key}\tlater\nkind:plain\t${key}\tnow\n`
      await kafkaTools(bootstrap)('consoleProducer', args, { input })
    },
  }

  it.each(Object.keys(producers))('from %s reach every client after the delay', async (name) => {
    const { bootstrap } = cluster
    const topic = `delays-${name}`
    await createTopic(bootstrap, topic, 1, { 'queue.enable': 'true' })
    const readers = [readWithKafkaJs, readWithJava, readWithConfluent, readWithPlatformatic]
    const reading = readers.map((read) => read(bootstrap, topic, 2))
    await producers[name]?.(bootstrap, topic)
    const read = [...(await Promise.all(reading)), await readWithKcat(bootstrap, topic)]
    expect(read.map((records) => records.map(({ value }) => String(value)))).toEqual(
      read.map(() => ['now', 'later']),
    )
  })

  it('work with @platformatic/kafka', async () => {
    const { bootstrap } = cluster
    const topic = 'delays-platformatic'
    await createTopic(bootstrap, topic, 1, { 'queue.enable': 'true' })
    const options = { clientId: 'delays', bootstrapBrokers: [bootstrap] }
    const producer = new Producer({ ...options, serializers: stringSerializers })
    const delayed = (value: string, ms: string) => {
      return { topic, key, value, headers: { 'x-delay-ms': ms } }
    }
    const never = delayed('never', '3600000')
    await producer.send({ messages: [never] })
    await producer.send({
      messages: [never, { topic, key, value: 'now' }, delayed('later', '500')],
    })
    await producer.close()
    const read = await readWithPlatformatic(bootstrap, topic, 2)
    expect(read.map(({ value }) => String(value))).toEqual(['now', 'later'])
  })

  it('work with Sarama and franz-go, and with kafka-go through delivery.target', async () => {
    const { bootstrap } = cluster
    const clients = ['sarama', 'kafka-go', 'franz-go']
    for (const name of ['sarama', 'franz-go']) {
      await createTopic(bootstrap, `delays-${name}`, 1, { 'queue.enable': 'true' })
    }
    const target = 'delays-kafka-go'
    await createTopic(bootstrap, target, 1)
    await createTopic(bootstrap, `${target}.later`, 1, { 'delivery.target': target })
    const { stdout } = await goRun('delayed', { args: [bootstrap] })
    const values = ['now', 'later', 'last']
    const expected = Object.fromEntries(clients.map((name) => [name, [values, values]]))
    expect(JSON.parse(stdout.toString())).toEqual(expected)
  })
})
