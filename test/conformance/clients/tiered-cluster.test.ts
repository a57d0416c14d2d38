// Three nodes with encrypted logs on MinIO: new replicas, outages, and a restore on one node.

import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { GetObjectCommand, ListObjectsV2Command } from '@aws-sdk/client-s3'
import { Kafka, logLevel } from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { keylessBatch } from '../../support/batches.ts'
import { Admin } from '../../support/chaos/admin.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { readWithKcat } from '../../support/conformance/kcat.ts'
import { Minio } from '../../support/conformance/minio.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { eventually, remoteOnly, tieredRequests } from '../../support/tiering/tiered-node.ts'
import { createTopicAt } from '../../support/topics.ts'

conformanceSuite('a cluster with a bucket', ['minio', 'kcat'], () => {
  const clients: KafkaClient[] = []
  let folder: string
  let minio: Minio
  let cluster: Cluster
  let configs: Record<string, string>

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'keys-'))
    const keys = join(folder, 'keys')
    writeFileSync(keys, `first = ${randomBytes(32).toString('base64')}\n`)
    minio = await Minio.start()
    configs = {
      ...minio.configs(),
      'samsa.log.encryption.enable': 'true',
      'samsa.log.encryption.key.file': keys,
      'samsa.bucket.encryption.key.file': keys,
      'remote.log.manager.task.interval.ms': '500',
      'log.retention.check.interval.ms': '500',
      'transaction.state.log.num.partitions': '1',
    }
    cluster = await startCluster({ kind: 'samsa', nodes: 3, configs })
  }, 300_000)

  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()))
    await cluster?.close()
    await minio?.close()
    rmSync(folder, { recursive: true, force: true })
  })

  const at = async (id: number) => {
    const client = await KafkaClient.connect({ port: cluster.node(id).port })
    clients.push(client)
    return tieredRequests(client)
  }
  const moveTo = async (id: number) => {
    const admin = new Admin(cluster.all)
    await admin.reassign('t', new Map([[0, [id]]]))
    await admin.partitionsWhere(
      't',
      120_000,
      ([one]) => one?.leader === id && one.replicas.length === 1,
    )
    return at(id)
  }
  const records = keylessBatch(['secret-a', 'secret-b'], {
    producerId: 7,
    producerEpoch: 0,
    baseSequence: 0,
  })
  const send = ({ client }: { client: KafkaClient }) =>
    eventually(async () => {
      const { error, baseOffset } = await produceRaw(client, { topic: 't', records })
      expect(error).toBe('NONE')
      return baseOffset
    })
  const committed = async (topic: string) =>
    (await readWithKcat(cluster.bootstrap, topic)).map(({ value }) => `${String(value)}\n`).join('')

  it('starts a new replica where the uploads end, with its producers', async () => {
    const shape = {
      replicas: [1],
      configs: { 'remote.storage.enable': 'true', 'min.insync.replicas': '1' },
    }
    await createTopicAt(cluster.port, 't', shape)
    const first = await at(1)
    await send(first)
    await first.backUp()
    await eventually(() => first.produce('t', ['secret-c']))
    const second = await moveTo(2)
    const files = readdirSync(join(cluster.node(2).dataDir, 't-0'))
    expect(files.filter((name) => name.endsWith('.log'))).toEqual([`${'2'.padStart(20, '0')}.log`])
    expect(await send(second), 'a retry').toBe(0)
    expect(await committed('t')).toBe('secret-a\nsecret-b\nsecret-c\n')
  }, 300_000)

  it('moves a replica, restarts it and serves local records while the store hangs', async () => {
    minio.pause()
    try {
      await moveTo(3)
      await cluster.node(3).kill9()
      await cluster.node(3).start()
      await createTopicAt(cluster.port, 'local', {
        replicas: [3],
        configs: { 'min.insync.replicas': '1' },
      })
      const third = await at(3)
      expect(await send(third), 'a retry').toBe(0)
      await eventually(() => third.produce('local', ['x']))
      const [remote, local] = await third.fetch({ t: 0, local: 0 })
      expect([remote?.records.length, local?.records.length]).toEqual([0, 1])
    } finally {
      minio.resume()
    }
    expect(await committed('t')).toBe('secret-a\nsecret-b\nsecret-c\n')
  }, 300_000)

  it('hides aborted records in the bucket, also after a restore on one node', async () => {
    await createTopicAt(cluster.port, 'txn', { replicationFactor: 3, configs: remoteOnly })
    const kafka = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING })
    const producer = kafka.producer({
      transactionalId: 'p',
      maxInFlightRequests: 1,
      idempotent: true,
    })
    await producer.connect()
    for (const value of ['commit', 'abort', 'commit'] as const) {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'txn', messages: [{ value }] })
      await transaction[value]()
    }
    await producer.disconnect()
    await samsaOutput(cluster.port, ['backup', 'now'])
    await cluster.close()
    const restore = { 'samsa.restore.from': 'latest', 'samsa.restore.brokers': '1' }
    cluster = await startCluster({ kind: 'samsa', nodes: 1, configs: { ...configs, ...restore } })
    const only = await at(1)
    await eventually(() => only.produce('txn', ['new']))
    expect(await committed('txn')).toBe('commit\ncommit\nnew\n')
    expect(await committed('t')).toBe('secret-a\nsecret-b\nsecret-c\n')
  }, 300_000)

  it('has no plain text in the bucket', async () => {
    await cluster.stop()
    const { bucket: Bucket, client } = minio
    const { Contents = [] } = await client.send(new ListObjectsV2Command({ Bucket }))
    expect(Contents.length).toBeGreaterThan(5)
    for (const { Key } of Contents) {
      const { Body } = await client.send(new GetObjectCommand({ Bucket, Key }))
      expect(await Body?.transformToString('latin1')).not.toMatch(/secret-|remote\.storage/)
    }
  })
})
