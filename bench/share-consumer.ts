// Kafka's ShareConsumerPerformance: one consumer of a new share group that begins with the first
// record of the topic.

import { errorByCode } from '@samsa/proto/kafka/errors'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { java } from './java.ts'
import type { Load, ToolResult } from './perf-tools.ts'

export const topicResource = 2
const groupResource = 32
const setOperation = 0
/** The first record is reported at once: the interval has passed while the consumer joined. */
const reportEveryMs = 100

export async function consumeShared({ port, topic, records }: Load): Promise<ToolResult> {
  const group = `bench-${crypto.randomUUID()}`
  await beginWithFirst(port, group)
  const output = await java('org.apache.kafka.tools.ShareConsumerPerformance', [
    '--bootstrap-server',
    `127.0.0.1:${port}`,
    '--topic',
    topic,
    '--group',
    group,
    '--num-records',
    String(records),
    '--timeout',
    '60000',
    '--hide-header',
    '--show-detailed-stats',
    '--reporting-interval',
    String(reportEveryMs),
    '--date-format',
    "yyyy-MM-dd'T'HH:mm:ss.SSS",
  ])
  return parseShared(output, records)
}

export function beginWithFirst(port: number, group: string): Promise<void> {
  const resource = { resourceType: groupResource, resourceName: group }
  return setConfig(port, resource, 'share.auto.offset.reset', 'earliest')
}

export async function setConfig(
  port: number,
  resource: { readonly resourceType: number; readonly resourceName: string },
  name: string,
  value: string,
): Promise<void> {
  const client = await KafkaClient.connect({ port })
  try {
    const config = { name, configOperation: setOperation, value }
    const { responses } = await client.send('incrementalAlterConfigs', 1, {
      resources: [{ ...resource, configs: [config] }],
      validateOnly: false,
    })
    const code = responses[0]?.errorCode ?? 0
    if (code !== 0) throw new Error(`${name} was not set: ${errorByCode(code).name}`)
  } finally {
    await client.close()
  }
}

/** The rate from the first record on; it excludes the seconds spent joining the group. */
export function parseShared(output: string, records: number): ToolResult {
  const lines = output.split('\n').map((line) => line.split(', '))
  const first = lines.find(
    (fields) => fields.length === 7 && / for share consumer /.test(fields[6] ?? ''),
  )
  const total = lines.findLast((fields) => fields.length === 7 && /^\d+$/.test(fields[6] ?? ''))
  const consumed = Number(total?.[5])
  const seconds = (Date.parse(total?.[1] ?? '') - Date.parse(first?.[1] ?? '')) / 1000
  if (!(consumed >= records && seconds > 0)) {
    throw new Error(`the share consumer did not read ${records} records: ${output.slice(-500)}`)
  }
  return { recordsPerSecond: (consumed - Number(first?.[5])) / seconds }
}
