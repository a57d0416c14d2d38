// kafka-log-dirs, and kafka-reassign-partitions with log directories in its plan: replicas that
// move between the disks of one broker.

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { readWithJava } from '../../support/conformance/java.ts'
import { kafkaTools, lines, type RunTool } from '../../support/conformance/kafka-tools.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const timeoutMs = 60_000
const recordCount = 3000

interface Described {
  readonly brokers: readonly {
    readonly logDirs: readonly {
      readonly logDir: string
      readonly partitions: readonly {
        readonly partition: string
        readonly size: number
        readonly offsetLag: number
        readonly isFuture: boolean
      }[]
    }[]
  }[]
}

/** Kafka copies a megabyte before it checks the throttle, and again every ten seconds. */
const throttledValueBytes = 10_000
const throttle = ['--replica-alter-log-dirs-throttle', '1000']
const alterBroker = ['--alter', '--entity-type', 'brokers', '--entity-name', '1']

function valuesOf(valueBytes: number): string[] {
  return Array.from({ length: recordCount }, (_, index) => `${index} ${'x'.repeat(valueBytes)}`)
}

conformanceSuite('replicas and log directories', ['java'], () => {
  let cluster: Cluster
  let tools: RunTool
  let client: KafkaClient
  let dir = ''
  let directories: readonly string[] = []

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'log-dirs-'))
    directories = ['one', 'two', 'three'].map((name) => join(dir, name))
    cluster = await startCluster({ nodes: 1, configs: { 'log.dirs': directories.join(',') } })
    tools = kafkaTools(cluster.bootstrap)
    client = await KafkaClient.connect({ port: cluster.port })
  })
  afterAll(async () => {
    await client?.close()
    await cluster?.close()
    rmSync(dir, { recursive: true })
  })

  /** Current and future directories of a topic's replicas, as kafka-log-dirs shows them. */
  async function startOffsetsOf(topic: string) {
    const rows = lines(await tools('logDirs', ['--describe', '--topic-list', topic]))
    const { brokers } = JSON.parse(rows.at(-1) ?? '') as Described
    return brokers.flatMap(({ logDirs }) =>
      logDirs.flatMap(({ logDir, partitions }) => partitions.map((one) => ({ logDir, ...one }))),
    )
  }

  async function makeTopic(topic: string, valueBytes = 500): Promise<string> {
    await tools('topics', ['--create', '--topic', topic, '--partitions', '1'])
    const input = `${valuesOf(valueBytes).join('\n')}\n`
    await tools('consoleProducer', ['--topic', topic], { input })
    return (await startOffsetsOf(topic))[0]?.logDir ?? ''
  }

  async function expectRecords(topic: string, valueBytes = 500): Promise<void> {
    const read = await readWithJava(cluster.bootstrap, topic, recordCount)
    const written = valuesOf(valueBytes)
    expect(read).toHaveLength(recordCount)
    expect(read.findIndex(({ value }, index) => value.toString() !== written[index])).toBe(-1)
  }

  function planOf(topic: string, logDir: string): string[] {
    const file = join(dir, `${topic}.json`)
    const partitions = [{ topic, partition: 0, replicas: [1], log_dirs: [logDir] }]
    writeFileSync(file, JSON.stringify({ version: 1, partitions }))
    return ['--reassignment-json-file', file]
  }

  /** The directories that have the topic's replica on disk. */
  const holdersOf = (topic: string) =>
    directories.filter((path) => existsSync(join(path, `${topic}-0`)))

  const verify = async (plan: string[]) =>
    (await tools('reassignPartitions', ['--verify', ...plan])).text

  async function call(topic: string, partition: number, path: string): Promise<number | undefined> {
    const topics = [{ name: topic, partitions: [partition] }]
    const { results } = await client.send('alterReplicaLogDirs', 2, { dirs: [{ path, topics }] })
    return results[0]?.partitions[0]?.errorCode
  }

  it('moves a replica to another directory by a plan, with all of its records', async () => {
    const before = await makeTopic('moved')
    const target = directories.find((path) => path !== before) ?? ''
    const plan = planOf('moved', target)
    const begun = await tools('reassignPartitions', ['--execute', ...plan])
    expect(begun.text).toContain(`started moving log directory to ${target} for replica moved-0`)
    await waitFor(async () => (await verify(plan)).includes('moved-0-1 completed successfully'), {
      what: 'the move',
      timeoutMs,
    })
    const places = await startOffsetsOf('moved')
    expect(places).toMatchObject([{ logDir: target, isFuture: false, offsetLag: 0 }])
    expect(holdersOf('moved')).toEqual([target])
    await expectRecords('moved')
  })

  it('throttles a move, shows its progress, and cancels it', async () => {
    const before = await makeTopic('throttled', throttledValueBytes)
    const target = directories.find((path) => path !== before) ?? ''
    const plan = planOf('throttled', target)
    const begun = await tools('reassignPartitions', ['--execute', ...plan, ...throttle])
    expect(begun.text).toContain('replica-alter-dir throttle limit was set to 1000 B/s')
    const verified = await verify(plan)
    expect(verified).toContain('Reassignment of replica throttled-0-1 is still in progress')
    const places = await startOffsetsOf('throttled')
    const future = places.find(({ isFuture }) => isFuture)
    expect(places.length).toBe(2)
    expect(future).toMatchObject({ logDir: target })
    expect(future?.offsetLag).toBeGreaterThan(recordCount / 2)
    expect(future?.offsetLag).toBeLessThanOrEqual(recordCount)
    expect(await call('throttled', 0, before)).toBe(errorCodes.NONE)
    expect(await startOffsetsOf('throttled')).toMatchObject([{ logDir: before, isFuture: false }])
    expect(await verify(plan)).toContain('Clearing broker-level throttles on broker 1')
  })

  it('answers AlterReplicaLogDirs with the right error for each partition', async () => {
    const here = await makeTopic('asked')
    expect(await call('asked', 0, here)).toBe(errorCodes.NONE)
    expect(await call('asked', 0, '/nowhere')).toBe(errorCodes.LOG_DIR_NOT_FOUND)
    expect(await call('asked', 7, here)).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    expect(await call('nobody', 0, here)).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    expect(await call('nobody', 0, '/nowhere')).toBe(errorCodes.LOG_DIR_NOT_FOUND)
    expect(await call('x'.repeat(230), 0, here)).toBe(errorCodes.INVALID_TOPIC_EXCEPTION)
  })

  it('gives no replica to a cordoned directory', async () => {
    const here = await makeTopic('fenced-off')
    const cordoned = directories.find((path) => path !== here) ?? ''
    await tools('configs', [...alterBroker, '--add-config', `cordoned.log.dirs=[${cordoned}]`])
    const refused = errorCodes.INVALID_REPLICA_ASSIGNMENT
    await waitFor(async () => (await call('fenced-off', 0, cordoned)) === refused, {
      what: 'the refusal',
      timeoutMs,
    })
    await tools('topics', ['--create', '--topic', 'fenced-out', '--partitions', '6'])
    const used = (await startOffsetsOf('fenced-out')).map(({ logDir }) => logDir)
    expect(used).toHaveLength(6)
    expect(used).not.toContain(cordoned)
    await tools('configs', [...alterBroker, '--delete-config', 'cordoned.log.dirs'])
    const isOpen = async () => (await call('fenced-off', 0, cordoned)) === errorCodes.NONE
    await waitFor(isOpen, { what: 'the directory to be open again', timeoutMs })
  })

  it('creates a replica in the directory requested before its topic existed', async () => {
    for (const [index, path] of directories.entries()) {
      const topic = `later-${index}`
      expect(await call(topic, 0, path)).toBe(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      await tools('topics', ['--create', '--topic', topic, '--partitions', '1'])
      expect(await startOffsetsOf(topic)).toMatchObject([{ logDir: path, isFuture: false }])
    }
  })

  it('resumes a move after the node was killed', async () => {
    const before = await makeTopic('killed', throttledValueBytes)
    const target = directories.find((path) => path !== before) ?? ''
    const plan = planOf('killed', target)
    await tools('reassignPartitions', ['--execute', ...plan, ...throttle])
    expect(await verify(plan)).toContain('Reassignment of replica killed-0-1 is still in progress')
    await client.close()
    await cluster.first.kill9()
    await cluster.first.start()
    client = await KafkaClient.connect({ port: cluster.port })
    const rate = 'replica.alter.log.dirs.io.max.bytes.per.second'
    await tools('configs', [...alterBroker, '--delete-config', rate])
    const isThere = async () => (await verify(plan)).includes('killed-0-1 completed successfully')
    await waitFor(isThere, { what: 'the move', timeoutMs })
    expect(holdersOf('killed')).toEqual([target])
    await expectRecords('killed', throttledValueBytes)
  })
})
