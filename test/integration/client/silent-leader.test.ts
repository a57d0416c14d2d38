// @samsa/client and brokers that a test plays: a leader that takes calls and never answers, as one
// that is frozen behind a relay or cut off, and a broker whose certificate changes.

import { readFileSync } from 'node:fs'
import { Server, ServerCredentials, type ServerDuplexStream } from '@grpc/grpc-js'
import { connect } from '@samsa/client/client'
import {
  type AppendStreamRequest,
  Storage,
  type WorkRequest,
  type WorkResponseInit,
} from '@samsa/proto/grpc/gen/storage'
import { afterEach, expect, it, onTestFinished } from 'vitest'
import { startRoundRobin } from '../../support/balancer/round-robin.ts'
import { certificatePath } from '../../support/tls/certificates.ts'

interface AppendCall {
  on(event: 'data', listener: (message: AppendStreamRequest) => void): void
  on(event: 'end', listener: () => void): void
  write(message: object): void
  end(): void
}

const servers: Server[] = []
afterEach(() => {
  for (const server of servers.splice(0)) server.forceShutdown()
})

/** A broker with one topic; `leader` is called for the topic's current leader. */
async function startBroker(
  nodes: readonly { nodeId: number; port: number }[],
  leader: () => number,
  appendStream: (call: AppendCall) => void,
  { streams = {}, credentials = ServerCredentials.createInsecure() } = {},
): Promise<number> {
  const server = new Server()
  servers.push(server)
  const topic = () => {
    const partition = { partition: 0, leader: leader(), leaderEpoch: leader() }
    return { name: 't', topicId: 'x', partitions: [{ ...partition, replicas: [1, 2], isr: [2] }] }
  }
  server.addService(Storage, {
    describeTopics: (_: unknown, respond: (error: null, response: object) => void) =>
      respond(null, {
        clusterId: 'c',
        brokers: nodes.map((node) => ({ ...node, host: '127.0.0.1' })),
        topics: [topic()],
      }),
    initProducer: (_: unknown, respond: (error: null, response: object) => void) =>
      respond(null, { producerId: 5, producerEpoch: 0 }),
    appendStream,
    ...streams,
  })
  return await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', credentials, (error, bound) => {
      if (error === null) resolve(bound)
      else reject(error)
    })
  })
}

it('resends to the new leader an append that a frozen leader never answered', async () => {
  const nodes: { nodeId: number; port: number }[] = []
  let silent = 0
  const leader = () => (silent === 0 ? 1 : 2)
  const frozen = await startBroker(nodes, leader, (call) => {
    call.on('data', ({ appends }) => void (silent += appends.length))
    call.on('end', () => call.end())
  })
  const other = await startBroker(nodes, leader, (call) => {
    call.on('data', ({ appends }) => {
      const appended = { baseOffset: 7, logAppendTimeMs: -1, logStartOffset: 0 }
      call.write({ results: appends.map(({ id }) => ({ id, appended })) })
    })
    call.on('end', () => call.end())
  })
  nodes.push({ nodeId: 1, port: frozen }, { nodeId: 2, port: other })
  // The request timeout exceeds the test's, so waiting for the silent leader fails the test.
  const client = await connect({ bootstrap: `127.0.0.1:${other}`, requestTimeoutMs: 120_000 })
  try {
    const { offset } = await client.producer().send({ topic: 't', value: 'x' })
    expect(offset).toBe(7)
    expect(silent).toBe(1)
  } finally {
    await client.close()
  }
})

it('moves the streams of a reader and a worker from a silent leader to the new one', async () => {
  const nodes: { nodeId: number; port: number }[] = []
  const [place, record] = [{ topic: 't', topicId: 'x', partition: 0 }, { offset: 3 }]
  const joinShareGroup = (call: AppendCall) => call.write({ partitions: [place] })
  let silent = 0
  const leader = () => (silent < 2 ? 1 : 2)
  const start = (streams: object) =>
    startBroker(nodes, leader, () => {}, { streams: { joinShareGroup, ...streams } })
  const frozen = await start({
    read: (call: AppendCall) => (silent++, call.write({ nextOffset: 3 })),
    work: () => silent++,
  })
  const other = await start({
    read: (call: AppendCall) => call.write({ records: [record], nextOffset: 4 }),
    work: (call: ServerDuplexStream<WorkRequest, WorkResponseInit>) => {
      call.on('data', ({ acknowledgements }: WorkRequest) => {
        call.write({ results: acknowledgements.map(({ id }) => ({ id })) })
      })
      call.on('end', () => call.end())
      const records = [{ ...place, deliveryCount: 1, record }]
      call.write({ records, lockDurationMs: 30_000, awaitsStart: true })
    },
  })
  nodes.push({ nodeId: 1, port: frozen }, { nodeId: 2, port: other })
  const client = await connect({ bootstrap: `127.0.0.1:${frozen}` })
  onTestFinished(() => client.close({ timeout: 0 }))
  const loops = [client.reader({ topic: 't' }), client.worker({ group: 'g', topics: ['t'] })]
  const firsts = await Promise.all(loops.map((loop) => loop[Symbol.asyncIterator]().next()))
  expect(firsts).toMatchObject([{ value: record }, { value: record }])
}, 25_000)

it('warns of a certificate that it cannot verify while it still retries', async () => {
  const ports: number[] = []
  for (const name of ['server', 'server2'] as const) {
    const pem = readFileSync(certificatePath(name))
    const credentials = ServerCredentials.createSsl(null, [{ private_key: pem, cert_chain: pem }])
    ports.push(await startBroker([], Number, () => {}, { credentials }))
  }
  const balancer = await startRoundRobin(() => ports.slice(0, 1))
  onTestFinished(() => balancer.close())
  const warned = Promise.withResolvers<unknown>()
  const tls = { ca: readFileSync(certificatePath('ca')) }
  const client = await connect({ bootstrap: balancer.address, tls, onWarning: warned.resolve })
  ports.shift()
  balancer.cut()
  const retrying = client.describeTopics().catch((error: unknown) => error)
  expect(await Promise.race([warned.promise, retrying])).toMatchObject({
    code: 'SAMSA_TLS_FAILED',
    message: expect.stringMatching(/tls\.ca.*unable to verify/),
  })
  await client.close()
}, 25_000)
