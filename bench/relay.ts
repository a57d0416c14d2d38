// One node of the naive relay, the yardstick of the steady rows. It has no index, recovery or
// elections, and does only what a replicated, consumed batch needs. On three nodes: 8 messages
// (produce, 2 copies, fetch, and their responses), 15 system calls (the leader 4 reads, 4 sends and
// 1 file write; each follower 1 of each) and up to 6 wake-ups, each with a poll. On one node: 4, 5
// and 2. The batches of one request share all but the file writes.
// Run: node bench/relay.ts INDEX PORT,... PEER_PORT,... DIR

import { createHash } from 'node:crypto'
import { openSync, writeSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { apis } from '@samsa/proto/kafka/apis'
import { nextOffset, setBaseOffset } from '@samsa/proto/record/batch'
import { checkCrc } from '@samsa/proto/record/batches'
import { type Body, type Handlers, onFrames, serve, take } from './relay-wire.ts'

const host = '127.0.0.1'
const [[index = 0] = [], ports = [], peerPorts = []] = process.argv
  .slice(2, 5)
  .map((text) => text.split(',').map(Number))
const dir = process.argv[5] ?? '.'
const indexes = [...ports.keys()]

interface Partition {
  fd: number
  end: number
  highWatermark: number
  /** Committed batches that the only consumer has not passed. */
  unread: Buffer[]
}

const topics = new Map<string, Partition[]>()
/** Fetches that wait; each removes itself when it responds. */
const waiting = new Set<() => void>()
/** Requests that the followers have not all confirmed, in order. */
const unconfirmed: (() => void)[] = []
let confirmedByAll = 0
let followers: { socket: Socket; confirmed: number }[] | undefined

function idOf(name: string | null): string {
  return createHash('md5').update(`${name}`).digest('base64url')
}

function partitionOf(topicId: string, partition: number): Partition {
  const found = topics.get(topicId)?.[partition]
  if (found === undefined) throw new Error(`no partition ${partition} of ${topicId}`)
  return found
}

/** Followers get the request as it came, and confirm each with one byte. */
function replicate(frame: Buffer, onConfirmed: () => void): void {
  followers ??= indexes.filter((each) => each !== index).map(connectTo)
  for (const { socket } of followers) socket.write(frame)
  if (followers.length === 0) onConfirmed()
  else unconfirmed.push(onConfirmed)
}

function connectTo(other: number) {
  const socket = connect({ host, port: peerPorts[other] ?? 0, noDelay: true })
  const follower = { socket, confirmed: 0 }
  socket.on('data', ({ length }: Buffer) => {
    follower.confirmed += length
    const least = Math.min(...(followers ?? []).map(({ confirmed }) => confirmed))
    for (; confirmedByAll < least; confirmedByAll++) unconfirmed.shift()?.()
  })
  return follower
}

function create({ topics: wanted }: Body<'createTopics'>): void {
  for (const { name, numPartitions } of wanted) {
    const partitions = Array.from({ length: numPartitions }, (_, each) => {
      const fd = openSync(join(dir, `${index}-${name}-${each}.log`), 'w')
      return { fd, end: 0, highWatermark: 0, unread: [] }
    })
    topics.set(idOf(name), partitions)
  }
}

/** Sets the offsets within the request's frame. */
function append({ topicData }: Body<'produce'>) {
  const batches: { partition: Partition; records: Buffer }[] = []
  const responses = topicData.map(({ topicId, partitionData }) => ({
    topicId,
    partitionResponses: partitionData.map(({ index: at, records }) => {
      if (records === null) throw new Error('a produce request without records')
      const partition = partitionOf(topicId, at)
      const baseOffset = partition.end
      checkCrc(records, 0)
      setBaseOffset(records, 0, baseOffset)
      partition.end = nextOffset(records, 0)
      writeSync(partition.fd, records)
      batches.push({ partition, records })
      return { index: at, errorCode: 0, baseOffset }
    }),
  }))
  return { batches, responses }
}

function read({ topics: wanted }: Body<'fetch'>) {
  return wanted.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partition: partitionIndex, fetchOffset }) => {
      const partition = partitionOf(topicId, partitionIndex)
      const { highWatermark } = partition
      partition.unread = partition.unread.filter((batch) => nextOffset(batch, 0) > fetchOffset)
      const records = Buffer.concat(partition.unread)
      return { partitionIndex, errorCode: 0, highWatermark, abortedTransactions: null, records }
    }),
  }))
}

function hasRecords({ topics: wanted }: Body<'fetch'>): boolean {
  return wanted.some(({ topicId, partitions }) =>
    partitions.some(
      (each) => partitionOf(topicId, each.partition).highWatermark > each.fetchOffset,
    ),
  )
}

const handlers: Handlers = {
  produce(request, respond, frame) {
    const { batches, responses } = append(request)
    replicate(frame, () => {
      for (const { partition, records } of batches) {
        partition.unread.push(records)
        partition.highWatermark = nextOffset(records, 0)
      }
      for (const wake of waiting) wake()
      respond({ responses })
    })
  },
  fetch(request, respond) {
    if (hasRecords(request)) return respond({ responses: read(request) })
    const end = () => {
      clearTimeout(timer)
      waiting.delete(wake)
      respond({ responses: read(request) })
    }
    const wake = () => {
      if (hasRecords(request)) end()
    }
    const timer = setTimeout(end, request.maxWaitMs)
    waiting.add(wake)
  },
  listOffsets: (request, respond) =>
    respond({
      topics: request.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => {
          const offset = partitionOf(idOf(name), partitionIndex).highWatermark
          return { partitionIndex, errorCode: 0, offset }
        }),
      })),
    }),
  metadata: (request, respond) =>
    respond({
      brokers: ports.map((port, nodeId) => ({ nodeId, host, port })),
      topics: (request.topics ?? []).map(({ name }) => ({
        errorCode: 0,
        name,
        topicId: idOf(name),
        partitions: (topics.get(idOf(name)) ?? []).map((_, partitionIndex) => ({
          errorCode: 0,
          partitionIndex,
          leaderId: partitionIndex % ports.length,
          replicaNodes: indexes,
          isrNodes: indexes,
        })),
      })),
    }),
  initProducerId: (_, respond) => respond({ errorCode: 0, producerId: 0, producerEpoch: 0 }),
  createTopics(request, respond, frame) {
    create(request)
    replicate(frame, () => respond({ topics: [] }))
  },
  // The files stay until the bench removes the directory.
  deleteTopics: (_, respond) => respond({ responses: [] }),
}

function follow(socket: Socket): void {
  onFrames(socket, (frames) => {
    for (const frame of frames) {
      if (frame.readInt16BE(4) === apis.produce.key) append(take('produce', frame))
      else create(take('createTopics', frame))
    }
    socket.write(Buffer.alloc(frames.length))
  })
}

createServer({ noDelay: true }, follow).listen(peerPorts[index], host, () => {
  createServer({ noDelay: true }, (socket) => serve(socket, handlers)).listen(ports[index], host)
})
