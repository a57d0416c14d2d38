// What clients see of a tiered topic (KIP-405, KIP-950, KIP-1005, KIP-1023): the same on Samsa with
// MinIO and on Apache Kafka with its LocalTieredStorage.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorByCode } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { java } from '../../support/conformance/java.ts'
import { Minio } from '../../support/conformance/minio.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { tieredStorageDir } from '../../support/conformance/target.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { eventually, tieredRequests } from '../../support/tiering/tiered-node.ts'
import { askForTopic, createTopic } from '../../support/topics.ts'

const common = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.manager.task.interval.ms': '500',
  'log.retention.check.interval.ms': '500',
  'offsets.topic.num.partitions': '1',
}

const localTieredStorage = (folder: string) => ({
  'remote.log.storage.manager.class.name':
    'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
  'remote.log.storage.manager.class.path': join(tieredStorageDir, '*'),
  'rsm.config.dir': folder,
  'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'log.initial.task.delay.ms': '500',
})

const tiered = { 'remote.storage.enable': 'true' }
/** Ten of them fill a segment. */
const valueAt = (offset: number) => String(offset).padEnd(100_000)
const firstMs = Date.now() - 3_600_000

conformanceSuite('tiered storage', ['java', 'minio'], () => {
  describe.each(['samsa', 'kafka'] as const)('on %s', { timeout: 180_000 }, (kind) => {
    let folder: string
    let minio: Minio | undefined
    let cluster: Cluster
    let ask: ReturnType<typeof tieredRequests>

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'tiered-'))
      if (kind === 'samsa') minio = await Minio.start()
      const store = minio?.configs() ?? localTieredStorage(folder)
      // Samsa would upload the active segment, too, if this run were slow.
      const own = minio === undefined ? {} : { 'samsa.backup.max.lag.ms': '86400000' }
      cluster = await startCluster({ kind, nodes: 1, configs: { ...common, ...store, ...own } })
      ask = tieredRequests(await KafkaClient.connect({ port: cluster.port }))
    }, 300_000)

    afterAll(async () => {
      await ask?.client.close()
      await cluster?.close()
      await minio?.close()
      rmSync(folder, { recursive: true, force: true })
    })

    const offsets = (...times: number[]) => Promise.all(times.map((at) => ask.offsetOf('t', at)))
    const alter = async (changes: Record<string, string>) => {
      const configs = Object.entries(changes).map(([name, value]) => ({
        name,
        value,
        configOperation: 0,
      }))
      const request = {
        resources: [{ resourceType: 2, resourceName: 't', configs }],
        validateOnly: false,
      }
      const { responses } = await ask.client.send('incrementalAlterConfigs', 1, request)
      return errorByCode(responses[0]?.errorCode ?? -1).name
    }

    it.each<Record<string, string>>([
      { 'cleanup.policy': 'compact' },
      { 'retention.ms': '1000', 'local.retention.ms': '2000' },
      { 'retention.bytes': '1000', 'local.retention.bytes': '-1' },
      { 'remote.log.copy.disable': 'true', 'local.retention.ms': '2000' },
    ])('refuses %j', async (configs) => {
      const response = await askForTopic(ask.client, 'bad', { configs: { ...tiered, ...configs } })
      expect(errorByCode(response.errorCode).name).toBe('INVALID_CONFIG')
    })

    it('uploads closed segments, and keeps local.retention.bytes on the disk', async () => {
      const configs = { ...tiered, 'segment.bytes': '1048576', 'local.retention.bytes': '1500000' }
      await createTopic(ask.client, 't', { configs })
      await eventually(async () => expect(await offsets(-2, -4, -5)).toEqual([0, 0, -1]))
      for (let at = 0; at < 55; at++) await ask.produce('t', [valueAt(at)], firstMs + at * 1_000)
      const found = () => offsets(-2, -4, -5, -6, -1)
      await eventually(async () => expect(await found()).toEqual([0, 40, 49, 50, 55]))
      // The local start moves first, and the segments go when that is saved.
      await eventually(async () => {
        const { results } = await ask.client.send('describeLogDirs', 4, { topics: null })
        const [described] = results[0]?.topics.find(({ name }) => name === 't')?.partitions ?? []
        expect(Math.floor((described?.partitionSize ?? 0) / 100_000)).toBe(15)
      })
    })

    it("serves both tiers to Java's consumer, and finds times in both", async () => {
      const source = ['--bootstrap-server', cluster.bootstrap, '--topic', 't', '--partition', '0']
      const range = ['--offset', '35', '--max-messages', '8']
      const tool = 'org.apache.kafka.tools.consumer.ConsoleConsumer'
      const output = String((await java(tool, [...source, ...range])).stdout)
      expect(output.match(/^\d+(?= {9})/gm)?.join()).toBe('35,36,37,38,39,40,41,42')
      expect(await offsets(0, firstMs + 12_500, firstMs + 39_500, -3)).toEqual([0, 13, 40, 54])
    })

    it('deletes records within the bucket, by request and by retention.bytes', async () => {
      // One after the other: the sizes must not depend on a deletion that is still under way.
      expect(await alter({ 'retention.bytes': '3200000' })).toBe('NONE')
      await eventually(async () => expect(await offsets(-2)).toEqual([20]))
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 25 }] }]
      await ask.client.send('deleteRecords', 2, { topics, timeoutMs: 30_000 })
      expect(await offsets(-2, -4, 0)).toEqual([25, 40, 25])
      expect(await ask.fetch({ t: 24 })).toMatchObject([{ error: 'OFFSET_OUT_OF_RANGE' }])
    })

    it('serves the bucket while copying is off, and drops it only when told to', async () => {
      const paused = { 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2' }
      expect(await alter({ ...paused, 'retention.bytes': '-1' })).toBe('NONE')
      expect((await eventually(() => ask.values('t'))).map(Number)).toEqual(
        Array.from({ length: 30 }, (_, at) => 25 + at),
      )
      const off = { 'remote.storage.enable': 'false' }
      expect(await alter(off)).toBe('INVALID_CONFIG')
      expect(await alter({ ...off, 'remote.log.delete.on.disable': 'true' })).toBe('NONE')
      await eventually(async () => expect(await offsets(-2, -4)).toEqual([40, 40]))
    })
  })
})
