// The rows of Kafka's protocol, @samsa/client, the commands and the console. These clients go to
// the leader by themselves.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Consumer, Producer } from '@platformatic/kafka'
import type { RecordPage } from '@samsa/console/model'
import { freePort } from '../../test/support/conformance/ports.ts'
import { samsaMain } from '../../test/support/conformance/target.ts'
import { waitFor } from '../../test/support/conformance/wait.ts'
import { startServer } from '../processes.ts'
import type { Compression, Load, Rows } from './load.ts'

type Command = (load: Load) => readonly [program: string, ...args: string[]]

const kcat =
  (...args: string[]): Command =>
  ({ cluster, topic }) => ['kcat', '-b', cluster.bootstrap, '-t', topic, '-q', ...args]
const samsa =
  (name: string, ...args: string[]): Command =>
  ({ cluster, topic }) => {
    return [process.execPath, samsaMain, name, topic, '-b', cluster.bootstrap, '-q', ...args]
  }

async function runSilently([program, ...args]: ReturnType<Command>): Promise<void> {
  const [code] = await once(
    spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'] }),
    'exit',
  )
  if (code !== 0) throw new Error(`${program} ${args.join(' ')} has ended with ${code}`)
}

const writeFileBy = (command: Command) => async (load: Load) => {
  const file = join(load.dir, 'lines')
  const newline = Buffer.from('\n')
  await writeFile(file, Buffer.concat(load.values(load.countMax).flatMap((one) => [one, newline])))
  await load.createTopic()
  await load.measure(() => runSilently([...command(load), file]).then(() => load.countMax))
}

const readBy = (command: Command, compression?: Compression) => async (load: Load) => {
  const count = await load.fill(compression)
  await load.measure(() => runSilently(command(load)).then(() => count))
}

const kafkaOptions = ({ cluster }: Load) => {
  return { clientId: 'bench', bootstrapBrokers: cluster.bootstrap.split(',') }
}

/** It batches nothing by itself, so it gets a window in four calls, of which five may be open. */
const writeByPlatformatic = (isBatched: boolean) => async (load: Load) => {
  await load.createTopic()
  const producer = new Producer({ ...kafkaOptions(load), idempotent: true, acks: -1 })
  const size = isBatched ? load.window / 4 : 1
  const send = async () => {
    const messages = load.values(size).map((value) => ({ topic: load.topic, value }))
    await producer.send({ messages })
    return size
  }
  await send()
  await load.measure(() => load.repeat(1, send))
  await producer.close()
}

async function readByPlatformatic(load: Load): Promise<void> {
  const count = await load.fill()
  const consumer = new Consumer({ ...kafkaOptions(load), groupId: load.topic })
  const stream = await consumer.consume({
    topics: [load.topic],
    mode: 'earliest',
    maxWaitTime: 100,
  })
  await load.read(count, (onRecord) => stream.on('data', onRecord))
  await stream.close()
  await consumer.close()
}

const writeByClient = (isBatched: boolean, compression: Compression) => async (load: Load) => {
  const { client, topic } = load
  await load.createTopic()
  const producer = client.producer({ compression })
  await producer.send({ topic, value: load.value() })
  await load.write(isBatched ? load.window : 1, (value) => producer.send({ topic, value }))
  await producer.close()
}

/** Joining a group is not measured. Closing is, as it waits for commits and acknowledgements. */
async function iterate<One>(
  load: Load,
  count: number,
  source: { [Symbol.asyncIterator](): AsyncGenerator<One, void> },
  each?: (one: One) => void,
): Promise<void> {
  const all = source[Symbol.asyncIterator]()
  const first = await all.next()
  if (first.done !== true) each?.(first.value)
  await load.measure(async () => {
    let read = 0
    for await (const one of all) {
      each?.(one)
      if (++read === count - 1 || load.isOver) break
    }
    return read
  })
}

const readByClient = (compression: Compression) => async (load: Load) => {
  const count = await load.fill(compression)
  await iterate(load, count, load.client.reader({ topic: load.topic }))
}

async function consumeByClient(load: Load): Promise<void> {
  const count = await load.fill()
  await iterate(load, count, load.client.consumer({ group: load.topic, topics: [load.topic] }))
}

const workByClient = (prefetch: number) => async (load: Load) => {
  const { client, topic } = load
  const count = await load.fill('none', Math.ceil(load.countMax / 4))
  await client.configureGroup(topic, { 'share.auto.offset.reset': 'earliest' })
  const worker = client.worker({ group: topic, topics: [topic], prefetch })
  // An acknowledgement that fails ends the bench.
  await iterate(load, count, worker, (record) => void record.acknowledge())
}

const addJobs = (isBatched: boolean) => async (load: Load) => {
  const queue = await load.client.queue(load.topic)
  const data = JSON.parse(load.value().toString()) as unknown
  await load.write(isBatched ? load.batch : 1, () => queue.add(data))
  await queue.close()
}

async function runJobs(load: Load): Promise<void> {
  const queue = await load.client.queue(load.topic)
  const data = JSON.parse(load.value().toString()) as unknown
  const add = () => queue.add(data).then(() => 1)
  const count = await load.repeat(load.batch, add, load.countMax / 8)
  await load.read(count, (onRecord) => queue.work(onRecord, { concurrency: load.batch }))
  await queue.close()
}

/** For a text that no record has. */
async function searchInConsole(load: Load): Promise<void> {
  await load.fill()
  const address = `127.0.0.1:${await freePort()}`
  const args = [samsaMain, 'console', '-b', load.cluster.bootstrap, '--listen', address]
  const server = startServer(process.execPath, args, join(load.dir, 'console.log'))
  const url = `http://${address}/api/topics/${load.topic}/records?find=no-such-text`
  let page = { cursor: '', isDone: false, scanned: 0 }
  const pageAt = async (cursor: string) => {
    const response = await fetch(cursor ? `${url}&cursor=${encodeURIComponent(cursor)}` : url)
    if (!response.ok) throw new Error(await response.text())
    return (await response.json()) as RecordPage
  }
  const isListening = () => fetch(`http://${address}/api/session`).then(Boolean, () => false)
  await waitFor(isListening, { what: 'the console', timeoutMs: 60_000 })
  await pageAt('')
  const next = async () => {
    if (page.isDone) return 0
    page = await pageAt(page.cursor)
    return page.scanned
  }
  await load.measure(() => load.repeat(1, next), server.pid)
  await server.stop()
}

const idempotent = ['-X', 'enable.idempotence=true']

export const streamRows: Rows = {
  'kcat write batched': writeFileBy(kcat('-P', ...idempotent, '-l')),
  'kcat write zstd': writeFileBy(kcat('-P', ...idempotent, '-z', 'zstd', '-l')),
  'kcat read batched': readBy(kcat('-C', '-e', '-X', 'fetch.wait.max.ms=10')),
  'platformatic write single': writeByPlatformatic(false),
  'platformatic write batched': writeByPlatformatic(true),
  'platformatic read batched': readByPlatformatic,
  'client write single': writeByClient(false, 'none'),
  'client write batched': writeByClient(true, 'none'),
  'client write zstd': writeByClient(true, 'zstd'),
  'client read batched': readByClient('none'),
  'client read zstd': readByClient('zstd'),
  'client read group': consumeByClient,
  'client work single': workByClient(1),
  'client work batched': workByClient(100),
  'jobs write single': addJobs(false),
  'jobs write batched': addJobs(true),
  'jobs work batched': runJobs,
  'command write batched': writeFileBy(samsa('produce')),
  'command write zstd': writeFileBy(samsa('produce', '-z', 'zstd')),
  'command read batched': readBy(samsa('consume', '-e')),
  'command read json': readBy(samsa('consume', '-e', '--format', 'json')),
  'command read zstd': readBy(samsa('consume', '-e'), 'zstd'),
  'console read search': searchInConsole,
}
