// Codecs: decoding and encoding of frequent messages, and compression and decompression of batches
// of three sizes. Run: npx node bench/codecs.bench.ts [messages | compression]
// With node's --disallow-code-generation-from-strings the messages are interpreted.

import { fetchRequest, fetchResponse } from '@samsa/proto/kafka/fetch'
import { heartbeatRequest } from '@samsa/proto/kafka/heartbeat'
import { metadataResponse } from '@samsa/proto/kafka/metadata'
import { compress, compressionIds, decompress } from '@samsa/proto/record/compression/codecs'
import { decompressedBytesMaxDefault } from '@samsa/proto/record/limits'
import type { Message } from '@samsa/proto/wire/message'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import { measure, printMachine } from './micro.ts'

const topicId = 'q3Zl0m1VQ7eXb2c9TnKd4A'
const rounds = 7
const roundCpuMs = 40

interface Case {
  readonly name: string
  readonly work: () => unknown
  bestNs: number
}

printMachine()
if (process.argv[2] !== 'compression') measureMessages()
if (process.argv[2] !== 'messages') measureCompression()

/** The cases take turns, so that shared code sees many kinds of messages, as it does in a node. */
function measureMessages(): void {
  const large = fetchReply(500)
  const heartbeat = { groupId: 'billing', generationId: 7, memberId: `consumer-1-${topicId}` }
  const cases = [
    ...bothWays('Fetch request, 1 partition', fetchRequest, 17, fetchQuestion(1)),
    ...bothWays('Fetch response, 1 partition', fetchResponse, 17, fetchReply(1)),
    ...bothWays('Fetch request, 6 partitions', fetchRequest, 17, fetchQuestion(6)),
    ...bothWays('Fetch response, 6 partitions', fetchResponse, 17, fetchReply(6)),
    ...bothWays('Metadata response, 6 partitions', metadataResponse, 12, metadataReply(6)),
    ...bothWays('Heartbeat request', heartbeatRequest, 4, heartbeat),
    caseOf('Fetch response, 500: encode in steps', () => {
      for (const _ of fetchResponse.encodeInSteps(new Writer(), large, 17));
    }),
  ]
  for (let round = 0; round < rounds; round++) {
    for (const item of cases) item.bestNs = Math.min(item.bestNs, cpuNsPerCall(item.work))
  }
  for (const { name, bestNs } of cases) {
    console.log(`${name.padEnd(46)} ${bestNs.toFixed(0).padStart(12)} ns of CPU`)
  }
}

function cpuNsPerCall(work: () => unknown): number {
  const start = process.cpuUsage()
  for (let calls = 200; ; calls += 200) {
    for (let index = 0; index < 200; index++) work()
    const { user, system } = process.cpuUsage(start)
    if (user + system >= roundCpuMs * 1000) return ((user + system) * 1000) / calls
  }
}

function caseOf(name: string, work: () => unknown): Case {
  return { name, work, bestNs: Number.POSITIVE_INFINITY }
}

function bothWays<In>(name: string, message: Message<unknown, In>, version: number, value: In) {
  const encode = () => {
    const writer = new Writer()
    message.encode(writer, value, version)
    return writer.finish()
  }
  const bytes = Buffer.concat(encode())
  return [
    caseOf(`${name}: decode`, () => message.decode(new Reader(bytes), version)),
    caseOf(`${name}: encode`, encode),
  ]
}

function fetchQuestion(partitionCount: number) {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({
    partition,
    currentLeaderEpoch: 3,
    fetchOffset: 1_234_567,
    partitionMaxBytes: 1_048_576,
  }))
  return { maxWaitMs: 500, minBytes: 1, topics: [{ topicId, partitions }] }
}

function fetchReply(partitionCount: number) {
  const records = Buffer.alloc(2048)
  const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
    partitionIndex,
    errorCode: 0,
    highWatermark: 1_234_600,
    lastStableOffset: 1_234_600,
    logStartOffset: 0,
    abortedTransactions: null,
    records,
  }))
  return { responses: [{ topicId, partitions }] }
}

function metadataReply(partitionCount: number) {
  const nodes = [1, 2, 3]
  const brokers = nodes.map((nodeId) => ({ nodeId, host: `node-${nodeId}`, port: 9092 }))
  const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
    errorCode: 0,
    partitionIndex,
    leaderId: 1,
    replicaNodes: nodes,
    isrNodes: nodes,
  }))
  return { brokers, topics: [{ errorCode: 0, name: 'orders', topicId, partitions }] }
}

function measureCompression(): void {
  for (const size of [1_000, 16_000, 1_000_000]) {
    const content = textLike(size)
    for (const type of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
      const id = compressionIds[type]
      const compressed = compress(type, content)
      const name = `${type}, ${size} B (to ${compressed.length})`
      measure(`${name}: compress`, () => compress(type, content), 1, size)
      const again = () => decompress(id, compressed, decompressedBytesMaxDefault)
      measure(`${name}: decompress`, again, 1, size)
    }
  }
}

/** The same bytes in every run; they compress to about a third, as log lines do. */
function textLike(size: number): Buffer {
  const words = [
    'offset',
    'partition',
    'leader',
    'epoch',
    'segment',
    'append',
    'INFO',
    '2026-11-21',
  ]
  let seed = 42
  let text = ''
  while (text.length < size) {
    seed = (seed * 1_103_515_245 + 12_345) % 0x8000_0000
    text += `${words[(seed >>> 8) % words.length]} ${seed % 1000} `
  }
  return Buffer.from(text.slice(0, size))
}
