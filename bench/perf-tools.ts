// Runs the load generators, mainly Kafka's own perf tools, and parses their output.

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { java } from './java.ts'
import { writePayloads } from './payloads.ts'
import { run } from './processes.ts'
import type { TopicPlace } from './topics.ts'

export interface ToolResult {
  recordsPerSecond?: number
  /** As the tool saw it. Under full load this is mostly the queue in the producer itself. */
  latencyMs?: { p50: number; p99: number }
  /** Records sent in addition to the load's `records`. */
  warmUpRecords?: number
}

export interface Load {
  port: number
  /** The authority that `produce` trusts; plaintext if absent. */
  caFile?: string | undefined
  topic: string
  place: TopicPlace
  records: number
  /** Sent first by the same Java producer, and left out of its rate and latency; none if absent. */
  warmUpRecords?: number
  recordBytes: number
  /** A directory for files that the tool needs. */
  dir: string
}

export interface ProducerSettings {
  /** If set, the records are realistic payloads that compress well (payloads.ts). */
  compression?: 'lz4' | 'zstd'
  /** The producer's batch.size; Kafka's default if absent. */
  batchBytes?: number
}

export async function produce(
  { port, caFile, topic, records, warmUpRecords = 0, recordBytes, dir }: Load,
  { compression, batchBytes }: ProducerSettings = {},
): Promise<ToolResult> {
  const configs = ['acks=all']
  const payload = ['--record-size', String(recordBytes)]
  if (caFile !== undefined) {
    const trust = ['ssl.truststore.type=PEM', `ssl.truststore.location=${caFile}`]
    configs.push('security.protocol=SSL', ...trust)
  }
  if (batchBytes !== undefined) configs.push(`batch.size=${batchBytes}`)
  if (compression !== undefined) {
    configs.push(`compression.type=${compression}`)
    const file = join(dir, 'payloads')
    writePayloads(file, recordBytes)
    payload.splice(0, 2, '--payload-file', file)
  }
  const target = ['--bootstrap-server', bootstrap(port), '--topic', topic]
  const count = ['--num-records', String(warmUpRecords + records)]
  if (warmUpRecords > 0) count.push('--warmup-records', String(warmUpRecords))
  const size = [...count, ...payload, '--throughput', '-1']
  const settings = ['--command-property', ...configs]
  const args = [...target, ...size, ...settings]
  const output = await java('org.apache.kafka.tools.ProducerPerformance', args)
  return { ...parseProduced(output, records), warmUpRecords }
}

/** Sends one record per request, from a lightweight process. */
export async function lightLoad({ place, records, recordBytes }: Load): Promise<ToolResult> {
  const { topicId, leaderPorts } = place
  const script = fileURLToPath(new URL('./light-load.ts', import.meta.url))
  const args = [String(records), String(recordBytes), topicId, leaderPorts.join(',')]
  return JSON.parse(await run(process.execPath, [script, ...args])) as ToolResult
}

/** The last line is the summary; after a warm-up, that of the steady state. */
export function parseProduced(output: string, records: number): ToolResult {
  const last = (output.trimEnd().split('\n').at(-1) ?? '').replace(' steady state ', ' ')
  const match =
    /^(\d+) records sent, ([\d.]+) records\/sec .* (\d+) ms 50th, .* (\d+) ms 99th/.exec(last)
  if (match === null || Number(match[1]) !== records) {
    throw new Error(`the producer did not say that it sent ${records} records: ${last}`)
  }
  return {
    recordsPerSecond: Number(match[2]),
    latencyMs: { p50: Number(match[3]), p99: Number(match[4]) },
  }
}

export async function consume({ port, topic, records }: Load): Promise<ToolResult> {
  const output = await java('org.apache.kafka.tools.ConsumerPerformance', [
    '--bootstrap-server',
    bootstrap(port),
    '--topic',
    topic,
    '--num-records',
    String(records),
    '--hide-header',
  ])
  return parseConsumed(output, records)
}

/** The rate covers fetching only; it excludes the seconds spent joining the group. */
export function parseConsumed(output: string, records: number): ToolResult {
  const line = output.split('\n').find((each) => each.split(', ').length === 10) ?? ''
  const fields = line.split(', ')
  const consumed = Number(fields[4])
  if (!(consumed >= records)) {
    throw new Error(`the consumer did not read ${records} records: ${output.slice(-500)}`)
  }
  return { recordsPerSecond: Number(fields[9]) }
}

/** One record at a time, from a producer through the broker to a consumer. */
export async function endToEnd({ port, topic, records, recordBytes }: Load): Promise<ToolResult> {
  const args = [bootstrap(port), topic, String(records), 'all', String(recordBytes)]
  const output = await java('org.apache.kafka.tools.EndToEndLatency', args)
  const match = /50th = (\d+), 99th = (\d+)/.exec(output)
  if (match === null) throw new Error(`no latencies in: ${output.slice(-500)}`)
  return { latencyMs: { p50: Number(match[1]), p99: Number(match[2]) } }
}

function bootstrap(port: number): string {
  return `127.0.0.1:${port}`
}
