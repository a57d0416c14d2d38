// @samsa/client against a slow broker that breaks streams: no record is read twice, and a flush
// waits for exactly the records sent before it.

import { Server, ServerCredentials, status } from '@grpc/grpc-js'
import { StorageError, statusOf } from '@samsa/broker/protocols/grpc/failure'
import { connect, type SamsaClient } from '@samsa/client/client'
import { type AppendStreamRequest, type ReadRequest, Storage } from '@samsa/proto/grpc/gen/storage'
import { recordCount } from '@samsa/proto/record/batch'
import { afterAll, beforeAll, expect, it } from 'vitest'

const recordsInAll = 40
const server = new Server()
let client: SamsaClient
let reads = 0
let appended = 0
let isStopping = false
let producerIds = 0

interface Call<Request> {
  readonly request: Request
  on(event: 'data', listener: (message: Request) => void): void
  on(event: 'end', listener: () => void): void
  write(message: object): void
  emit(event: 'error', error: object): void
  end(): void
}

/** Two records a response; the first stream breaks in the middle. */
function read(call: Call<ReadRequest>): void {
  const isFirst = ++reads === 1
  const from = call.request.offset ?? 0
  for (let offset = from; offset < (isFirst ? recordsInAll / 2 : recordsInAll); offset += 2) {
    const records = [offset, offset + 1].map((one) => ({ offset: one, value: Buffer.from('v') }))
    call.write({ nextOffset: offset + 2, leaderEpoch: 1, records })
  }
  if (isFirst) call.emit('error', { code: status.UNAVAILABLE, details: 'stopping' })
  else call.end()
}

function appendStream(call: Call<AppendStreamRequest>): void {
  call.on('data', ({ appends }) => {
    if (isStopping) {
      return call.emit('error', statusOf(new StorageError('LEADER_NOT_AVAILABLE', 'stopping')))
    }
    for (const { id, append } of appends) {
      setTimeout(() => {
        appended += recordCount(append?.batch ?? Buffer.alloc(0), 0)
        const result = { baseOffset: 0, logAppendTimeMs: -1, logStartOffset: 0 }
        call.write({ results: [{ id, appended: result }] })
      }, 5)
    }
  })
  call.on('end', () => call.end())
}

beforeAll(async () => {
  let port = 0
  const partitions = [0, 1].map((partition) => ({
    partition,
    leader: 1,
    leaderEpoch: 1,
    replicas: [1],
    isr: [1],
  }))
  server.addService(Storage, {
    describeTopics: (_: unknown, respond: (error: null, response: object) => void) =>
      respond(null, {
        clusterId: 'c',
        brokers: [{ nodeId: 1, host: '127.0.0.1', port }],
        topics: [{ name: 't', topicId: 'x', partitions }],
      }),
    initProducer: (_: unknown, respond: (error: null, response: object) => void) =>
      respond(null, { producerId: ++producerIds, producerEpoch: 0 }),
    read,
    appendStream,
  })
  port = await new Promise<number>((resolve, reject) => {
    const credentials = ServerCredentials.createInsecure()
    server.bindAsync('127.0.0.1:0', credentials, (error, bound) => {
      if (error === null) resolve(bound)
      else reject(error)
    })
  })
  client = await connect({ bootstrap: `127.0.0.1:${port}` })
})
afterAll(async () => {
  await client?.close()
  server.forceShutdown()
})

it('reads each record once, in order, when a stream breaks before a slow reader', async () => {
  const offsets: number[] = []
  const options = { topic: 't', partitions: [0], until: () => recordsInAll }
  for await (const { offset } of client.reader({ ...options, isolation: 'read_committed' })) {
    offsets.push(offset)
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
  expect(reads).toBeGreaterThan(1)
  expect(offsets).toEqual(Array.from({ length: recordsInAll }, (_, offset) => offset))
})

it('flush also waits for records that are waiting for buffer space', async () => {
  const producer = client.producer({ bufferBytes: 2_000, batchBytes: 500 })
  appended = 0
  let acknowledged = 0
  for (let index = 0; index < 100; index++) {
    const record = { topic: 't', partition: index % 2, value: 'x'.repeat(60) }
    void producer.send(record).then(() => acknowledged++)
  }
  await producer.flush()
  expect([appended, acknowledged]).toEqual([100, 100])
  await producer.close()
})

it('flush returns although new records keep being sent', async () => {
  const producer = client.producer()
  const sending = setInterval(() => void producer.send({ topic: 't', value: 'x' }), 1)
  try {
    await producer.send({ topic: 't', value: 'first' })
    await producer.flush()
  } finally {
    clearInterval(sending)
  }
  await producer.close()
})

it('does not reuse the sequence of an append whose stream the broker has ended', async () => {
  const producer = client.producer({ deliveryTimeoutMs: 500 })
  const record = { topic: 't', partition: 0, value: 'x' }
  isStopping = true
  const failure = await producer.send(record).catch((error: unknown) => error)
  isStopping = false
  expect(failure).toMatchObject({ isAmbiguous: true })
  // The first append may be in the log, so the same sequence would count as a duplicate.
  const before = producerIds
  await producer.send(record).catch(() => undefined)
  expect(producerIds).toBeGreaterThan(before)
  await producer.close()
})
