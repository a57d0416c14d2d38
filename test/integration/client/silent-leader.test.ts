// @samsa/client and a leader that takes appends and never answers, as a frozen one does: once the
// cluster has another leader, that one gets them.

import { Server, ServerCredentials } from '@grpc/grpc-js'
import { connect } from '@samsa/client/client'
import { type AppendStreamRequest, Storage } from '@samsa/proto/grpc/gen/storage'
import { afterEach, expect, it } from 'vitest'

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
  })
  return await new Promise<number>((resolve, reject) => {
    const credentials = ServerCredentials.createInsecure()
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
