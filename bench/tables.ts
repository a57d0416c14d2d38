// `npm run bench -- tables`: what filling a table costs a node, what a producer notices of it, and
// whether commits grow dearer with their number.

import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { appendFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { framed } from '@samsa/proto/schema/framed'
import avro from 'avsc'
import { parseAddresses } from '../kafka-client/addresses.ts'
import { Cluster as Client } from '../kafka-client/cluster.ts'
import { describeTable, flushStep } from '../kafka-client/tables.ts'
import { samsaOutput } from '../test/support/cli/run-cli.ts'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { installed } from '../test/support/conformance/installed.ts'
import { produceRaw } from '../test/support/conformance/raw-produce.ts'
import { KafkaClient } from '../test/support/kafka-client.ts'
import { createTopic } from '../test/support/topics.ts'
import { cpuSeconds, memory } from './process-stats.ts'

const help = `Fills a table from a topic on one node, with a folder as the bucket. After
\`npm run setup -- tables java\`, Iceberg's Java library writes the same values to Parquet files.

Usage: npm run bench -- tables [options]

  --megabytes N   of each topic (default 200)
  --commits N     of the test of commits; its first tenth is compared with its last (default 2000)
  --memory SIZE   the node's SAMSA_MEMORY_LIMIT (default 768MiB)`

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '200' },
    commits: { type: 'string', default: '2000' },
    memory: { type: 'string', default: '768MiB' },
    help: { type: 'boolean' },
  },
})

const types = { id: 'long', user: 'string', item: 'string', country: 'string' }
const numbers = { count: 'int', price: 'double', paid: 'boolean', at: 'long' }
const fields = Object.entries({ ...types, ...numbers }).map(([name, type]) => ({ name, type }))
const schema = { type: 'record', name: 'Order', fields }
const orderType = avro.Type.forSchema(schema as avro.Schema)

const order = (id: number) => ({
  id,
  user: randomUUID(),
  item: `item-${(id * 7919) % 5000}`,
  country: ['DE', 'US'][id % 2],
  count: id % 9,
  price: Math.random() * 100,
  paid: id % 3 === 0,
  at: Date.now() + id,
})

/** The first schema of a registry has the id 1. */
const loads: Record<string, (id: number) => Buffer> = {
  'avro-8-fields': (id) => framed(1, orderType.toBuffer(order(id))),
  'json-1-kb': (id) => Buffer.from(JSON.stringify([0, 1, 2, 3, 4, 5].map((at) => order(id + at)))),
}

function measureJava(folder: string, topic: string, count: number, bytes: number): void {
  if (!existsSync(installed('iceberg-java'))) return
  const path = join(folder, topic)
  for (let at = 0; at < count; at += 1000) {
    const all = Array.from(
      { length: 1000 },
      (_, index) => loads[topic]?.(at + index) ?? Buffer.of(),
    )
    const lengthOf = ({ length }: Buffer) => Buffer.from(Int32Array.of(length).buffer).swap32()
    appendFileSync(path, Buffer.concat(all.flatMap((value) => [lengthOf(value), value])))
  }
  const program = ['-cp', installed('iceberg-java', '*'), 'test/java/tables/Writer.java']
  const args = [path, String(count), ...(topic.startsWith('avro') ? [JSON.stringify(schema)] : [])]
  const printed = execFileSync('java', ['-Xmx256m', ...program, ...args], { stdio: 'pipe' })
  const [cpu = 0, peakMb] = String(printed).trim().split(' ').map(Number)
  console.log(`  Java's writer: ${(cpu / (bytes / 1e9)).toFixed(0)} CPU-s/GB; peak ${peakMb} MB`)
}

async function measure(folder: string): Promise<void> {
  const bucket = mkdtempSync(join(folder, 'bucket-'))
  process.env['SAMSA_MEMORY_LIMIT'] = values.memory
  const configs = { 'samsa.bucket': bucket, 'samsa.backup.all.topics.enable': 'false' }
  const node = await startCluster({ kind: 'samsa', nodes: 1, configs })
  const raw = await KafkaClient.connect({ port: node.port })
  const { signal } = new AbortController()
  const client = new Client({
    bootstrap: parseAddresses(node.bootstrap),
    requestTimeoutMs: 30_000,
    signal,
  })
  const send = async (topic: string, all: Buffer[]) => {
    const records = encodeBatch(
      all.map((value) => ({
        key: Buffer.from(`k${Math.floor(Math.random() * 1e6)}`),
        value,
        timestampMs: Date.now(),
      })),
    )
    const { error } = await produceRaw(raw, { topic, records })
    if (error !== 'NONE') throw new Error(error)
    return records.length
  }
  const flush = async (topic: string, pollMs: number) => {
    for (const step = flushStep(client, topic); (await step()).length > 0;) await delay(pollMs)
  }
  /** Of single records to another topic, until the work ends. */
  const p99During = async (work: Promise<unknown>) => {
    const [waits, ended] = [[] as number[], work.then(() => true)]
    while (!(await Promise.race([ended, delay(10, false)]))) {
      const startedMs = performance.now()
      await send('probe', [Buffer.alloc(100)])
      waits.push(performance.now() - startedMs)
    }
    return (waits.sort((a, b) => a - b)[Math.floor(waits.length * 0.99)] ?? 0).toFixed(1)
  }
  try {
    await createTopic(raw, 'probe')
    const samsa = (args: string[], input = '') => samsaOutput(node.bootstrap, args, { input })
    await samsa(
      ['schema', 'register', 'orders-value', '-', '--type', 'avro'],
      JSON.stringify(schema),
    )
    for (const [topic, valueOf] of Object.entries(loads)) {
      await createTopic(raw, topic)
      let [bytes, count] = [0, 0]
      while (bytes < Number(values.megabytes) * 1e6) {
        bytes += await send(
          topic,
          Array.from({ length: 200 }, () => valueOf(count++)),
        )
      }
      const [quietFrom, quietMs] = [cpuSeconds(node.pid), 5000]
      const quiet = await p99During(delay(quietMs))
      const [from, startedMs, beforeMb] = [
        cpuSeconds(node.pid),
        performance.now(),
        memory(node.pid).peakMb,
      ]
      await samsa(['topic', 'alter', topic, '--config', 'table.enable=true'])
      const busy = await p99During(flush(topic, 500))
      const elapsedMs = performance.now() - startedMs
      // Without what the probe costs.
      const cpu = cpuSeconds(node.pid) - from - ((from - quietFrom) * elapsedMs) / quietMs
      const table = await describeTable(client, topic)
      if (table.rows !== count) throw new Error(`the table has ${table.rows} of ${count} rows`)
      console.log(
        `${topic}: ${(cpu / (bytes / 1e9)).toFixed(0)} CPU-s/GB, ${Math.round(count / cpu)} rows a CPU-second, ` +
          `${(bytes / elapsedMs / 1000).toFixed(1)} MB/s; files ${(table.bytes / bytes).toFixed(2)} of the log; ` +
          `peak ${beforeMb.toFixed(0)} to ${memory(node.pid).peakMb.toFixed(0)} MB; a producer's p99 ${quiet} to ${busy} ms`,
      )
      measureJava(folder, topic, count, bytes)
    }
    await createTopic(raw, 'commits', {
      configs: { 'table.enable': 'true', 'table.commit.interval.ms': '100' },
    })
    const tenth = Number(values.commits) / 10
    const costs: string[] = []
    for (let part = 0; part < 10; part++) {
      const from = cpuSeconds(node.pid)
      for (let count = 0; count < tenth; count++) {
        await send('commits', [Buffer.from('x')])
        await flush('commits', 20)
      }
      costs.push(((1000 * (cpuSeconds(node.pid) - from)) / tenth).toFixed(0))
    }
    console.log(
      `CPU-ms of a commit with its merges, for each ${tenth} commits: ${costs.join(', ')}`,
    )
  } finally {
    client.close()
    await raw.close()
    await node.close()
  }
}

if (values.help) console.log(help)
else {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-tables-'))
  await measure(folder).finally(() => rmSync(folder, { recursive: true }))
}
