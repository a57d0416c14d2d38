// What the tests with foreign engines share: a folder or MinIO, the engines, and a node whose
// tables change only when a test asks for it. All ends with the test.

import { ListObjectsV2Command } from '@aws-sdk/client-s3'
import { framed } from '@samsa/proto/schema/framed'
import avro from 'avsc'
import { expect, onTestFinished, vi } from 'vitest'
import { Minio } from '../conformance/minio.ts'
import type { Tool } from '../conformance/suite.ts'
import { restAt } from '../rest.ts'
import { keysIn, makeBucket } from '../tiering/tiered-node.ts'
import { engineNames, startEngine } from './engines.ts'
import { startTableNode } from './table-node.ts'

export const storeKinds = ['a folder', 'MinIO'] as const
type StoreKind = (typeof storeKinds)[number]
export type Stage = Awaited<ReturnType<typeof startStage>>

export const toolsFor = (kind: StoreKind): Tool[] =>
  kind === 'MinIO' ? [...engineNames, 'minio'] : [...engineNames]

const hourMs = '3600000'

async function startStore(kind: StoreKind) {
  if (kind === 'a folder') {
    const url = makeBucket()
    return { url, configs: [], variables: {}, keys: async () => keysIn(url) }
  }
  const minio = await Minio.start()
  onTestFinished(() => minio.close())
  const { 'samsa.bucket': url = '', ...configs } = minio.configs()
  const keys = async () => {
    const list = new ListObjectsV2Command({ Bucket: minio.bucket, Prefix: 'test/tables/' })
    return ((await minio.client.send(list)).Contents ?? []).map(({ Key = '' }) => Key)
  }
  const lines = Object.entries(configs).map((pair) => pair.join('='))
  return { url, configs: lines, variables: minio.variables, keys }
}

export async function startEngines(kind: StoreKind) {
  const store = await startStore(kind)
  const pyiceberg = startEngine('pyiceberg', store.variables)
  const duckdb = startEngine('duckdb', store.variables)
  const java = startEngine('iceberg-java', store.variables)
  const engines = [pyiceberg, duckdb, java]
  for (const engine of engines) onTestFinished(() => engine[Symbol.asyncDispose]())
  return { store, engines, java }
}

export async function startStage(
  { store, engines, java }: Awaited<ReturnType<typeof startEngines>>,
  overrides: readonly string[] = [],
) {
  const node = await startTableNode(store.url, [
    ...store.configs,
    'samsa.backup.all.topics.enable=false',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'transaction.state.log.num.partitions=1',
    ...overrides,
  ])
  const urlOf = (listener: string) => `http://127.0.0.1:${node.node.portOf(listener)}`
  const registry = restAt(() => urlOf('REGISTRY'), { 'content-type': 'application/json' })
  const register = async (topic: string, schemaType: string, schema: string): Promise<number> => {
    await registry.call(`PUT /config/${topic}-value`, { compatibility: 'NONE' })
    return (await registry.call(`POST /subjects/${topic}-value/versions`, { schemaType, schema }))
      .id
  }
  const sweepEvery = async (value: string) => {
    const configs = [{ name: 'samsa.table.sweep.interval.ms', configOperation: 0, value }]
    const resources = [{ resourceType: 4, resourceName: '', configs }]
    await node.client.send('incrementalAlterConfigs', 1, { resources, validateOnly: false })
  }
  /** The keys in the folder of its rows. */
  const filesOf = async (topic: string) =>
    (await store.keys()).filter((key) => key.includes(`/${topic}-`) && key.includes('/rows/'))
  return {
    ...node,
    engines,
    java,
    register,
    filesOf,
    addressOf: (table: string) => ({ catalog: { uri: urlOf('CATALOG') }, table }),
    create(topic: string, partitions = 1) {
      const quiet = { 'table.commit.interval.ms': hourMs, 'retention.ms': '-1' }
      return node.create(topic, { ...quiet, 'table.snapshot.retention.ms': '0' }, partitions)
    },
    /** Resolves with a function that encodes a value. */
    async registerAvro(topic: string, fields: readonly object[]) {
      const schema = { type: 'record', name: 'Value', fields }
      const id = await register(topic, 'AVRO', JSON.stringify(schema))
      const type = avro.Type.forSchema(schema as avro.Schema)
      return (value: object) => framed(id, type.toBuffer(value))
    },
    /** Merges, expires and sweeps until `check` passes. */
    async maintainUntil(check: () => Promise<unknown>) {
      await sweepEvery('1000')
      await vi.waitFor(check, { timeout: 300_000, interval: 500 })
      await sweepEvery(hourMs)
      expect((await node.call('describe')).filter(({ state }) => state !== 'writing')).toEqual([])
    },
  }
}
