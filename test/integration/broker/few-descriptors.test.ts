// A node with more partitions than file descriptors: requests for all partitions succeed, and logs
// leave the connections their share.

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, onTestFinished, vi } from 'vitest'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { createTopic } from '../../support/topics.ts'

const descriptors = 1_400
const topic = 'wide'
const indexes = Array.from({ length: 1_500 }, (_, index) => index)
const timeoutMs = 120_000

async function start() {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-descriptors-'))
  const [file, port] = [join(folder, 'server.properties'), await freePort()]
  const settings = [
    'node.id=1',
    'process.roles=broker,controller',
    `listeners=PLAINTEXT://127.0.0.1:${port}`,
    `log.dirs=${join(folder, 'logs')}`,
  ]
  writeFileSync(file, settings.join('\n'))
  const command = [process.execPath, 'cli/from-source.js', 'node', '--config', file]
  const node = new SamsaProcess('sh', '-c', `ulimit -n ${descriptors}; exec "$@"`, 'sh', ...command)
  onTestFinished(async () => {
    await node.stop('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  })
  await node.ready()
  return { node, port }
}

/** Writes to all partitions by one request, and reads them by another. */
async function writeAndRead(client: KafkaClient, fetchOffset: number): Promise<void> {
  const records = encodeBatch([{ key: null, value: Buffer.from('x'), timestampMs: Date.now() }])
  const topicData = [{ name: topic, partitionData: indexes.map((index) => ({ index, records })) }]
  const written = await client.send('produce', 9, { acks: -1, timeoutMs, topicData })
  const offsets = written.responses[0]?.partitionResponses.map(({ baseOffset }) => baseOffset)
  expect(offsets).toEqual(indexes.map(() => fetchOffset))
  const partitions = indexes.map((partition) => ({
    partition,
    fetchOffset,
    partitionMaxBytes: 999,
  }))
  const topics = [{ topic, partitions }]
  const read = await client.send('fetch', 12, { maxWaitMs: 0, minBytes: 1, topics })
  const sizes = read.responses[0]?.partitions.map((row) => row.records?.length)
  expect(sizes).toEqual(indexes.map(() => records.length))
}

it.runIf(process.platform === 'linux')(
  'serves all partitions at once, also while connections have half of the descriptors',
  async () => {
    const { node, port } = await start()
    const client = await KafkaClient.connect({ port })
    // Each write but the first rolls, which opens the files of indexes and producers, too.
    const configs = { 'segment.ms': '1' }
    await createTopic(client, topic, { partitions: indexes.length, configs, timeoutMs })
    await writeAndRead(client, 0)
    // The logs have borrowed from the connections' half.
    expect(readdirSync(`/proc/${node.child.pid}/fd`).length).toBeGreaterThan(descriptors / 2)
    const others: KafkaClient[] = []
    const connect = async () => {
      const other = await KafkaClient.connect({ port })
      await other.send('apiVersions', 0, {})
      others.push(other)
    }
    // The last ones may be refused while a file is being closed.
    while (others.length < descriptors / 2 - 1) await vi.waitFor(connect, timeoutMs)
    await expect(connect()).rejects.toThrow()
    await writeAndRead(client, 1)
    await Promise.all([client, ...others].map((each) => each.close()))
    expect(await node.stop()).toBe(0)
    expect(node.stdout + node.stderr).not.toContain('EMFILE')
  },
  2 * timeoutMs,
)
