// A real node whose topics have tables in a folder, and the requests that its tests make.

import { parseMetadata } from '@samsa/broker/features/tables/iceberg/metadata'
import { type TableStatus, tableOperations } from '@samsa/proto/kafka/tables'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { produceRaw } from '../conformance/raw-produce.ts'
import type { TestNodeOptions } from '../node.ts'
import { eventually, startTieredNode } from '../tiering/tiered-node.ts'
import { createTopic } from '../topics.ts'
import { readFile, storedRows } from './stored-rows.ts'

export const withTable = { 'table.enable': 'true', 'table.commit.interval.ms': '100' }

const listeners = [
  'listeners=PLAINTEXT://127.0.0.1:0,CATALOG://127.0.0.1:0,REGISTRY://127.0.0.1:0',
  'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CATALOG:PLAINTEXT,REGISTRY:PLAINTEXT',
  'samsa.listener.protocol.map=CATALOG:catalog,REGISTRY:registry',
  'samsa.table.cpu.percent=100',
]

type NewRecord = Parameters<typeof encodeBatch>[0][number]

export async function startTableNode(
  bucket: string,
  overrides: readonly string[] = [],
  options?: TestNodeOptions,
) {
  const tiered = await startTieredNode(bucket, [...listeners, ...overrides], options)
  const { client, node } = tiered
  const call = async (verb: keyof typeof tableOperations, topic?: string) => {
    const samsaOperation = {
      name: tableOperations[verb],
      body: Buffer.from(JSON.stringify({ topic })),
    }
    const request = { includeClusterAuthorizedOperations: false, samsaOperation }
    const response = (await client.send('describeCluster', 2, request)).samsaOperation
    if (response?.errorCode !== 0) throw new Error(String(response?.errorMessage))
    return JSON.parse(String(response.body)) as TableStatus[]
  }
  const status = async (topic: string) => (await call('describe', topic))[0] as TableStatus
  const metadata = async (topic: string, namespace = 'topics') => {
    const path = `v1/namespaces/${namespace}/tables/${topic}`
    const response = await fetch(`http://127.0.0.1:${node.portOf('CATALOG')}/${path}`)
    if (!response.ok) throw new Error(await response.text())
    const { 'metadata-location': location } = (await response.json()) as Record<string, string>
    return parseMetadata(readFile(location ?? '').toString())
  }
  /** Resolves once the table has all that the topic has now. */
  const caughtUp = (topic: string) =>
    eventually(async () => {
      const [found] = await call('flush', topic)
      const isDone =
        found?.state === 'writing' &&
        found.location &&
        found.partitions.every((one) => one.offset === one.endOffset)
      if (!isDone) throw new Error(JSON.stringify(found))
      return found
    })
  return {
    ...tiered,
    call,
    status,
    metadata,
    caughtUp,
    create: (topic: string, configs: Record<string, string> = {}, partitions = 1) =>
      createTopic(client, topic, { partitions, configs: { ...withTable, ...configs } }),
    rows: async (topic: string, namespace?: string) =>
      storedRows(readFile, await metadata(topic, namespace)),
    async send(topic: string, records: readonly Partial<NewRecord>[], partition = 0) {
      const whole = records.map((one) => ({
        key: null,
        value: null,
        timestampMs: Date.now(),
        ...one,
      }))
      const { error } = await produceRaw(client, { topic, partition, records: encodeBatch(whole) })
      if (error !== 'NONE') throw new Error(error)
    },
    async register(subject: string, schema: object): Promise<number> {
      const url = `http://127.0.0.1:${node.portOf('REGISTRY')}/subjects/${subject}/versions`
      const body = JSON.stringify({ schema: JSON.stringify(schema) })
      const response = await fetch(url, {
        method: 'POST',
        body,
        headers: { 'content-type': 'application/json' },
      })
      if (!response.ok) throw new Error(await response.text())
      return ((await response.json()) as { id: number }).id
    },
    async alter(name: string, changes: Record<string, string>) {
      const configs = Object.entries(changes).map(([key, value]) => ({
        name: key,
        configOperation: 0,
        value,
      }))
      const resources = [{ resourceType: 2, resourceName: name, configs }]
      const [result] = (
        await client.send('incrementalAlterConfigs', 1, { resources, validateOnly: false })
      ).responses
      if (result?.errorCode !== 0) throw new Error(String(result?.errorMessage))
    },
  }
}
