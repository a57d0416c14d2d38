// Appends and reads through real streams, to real replicas whose leader changes.

import { LargeBatches } from '@samsa/broker/partition/decompression-thread/large-batches'
import { ClientAppends } from '@samsa/broker/partition/io/client-appends'
import { NodeGateway } from '@samsa/broker/peer/gateway/node-gateway'
import { servePartitions } from '@samsa/broker/peer/gateway/partitions'
import { openStream, serveStreams } from '@samsa/broker/peer/gateway/streams'
import { GrpcServer } from '@samsa/broker/peer/grpc-server'
import { systemClock as clock, systemTimers as timers } from '@samsa/broker/runtime/system-time'
import { decodeRecords } from '@samsa/proto/record/records'
import { expect, it, onTestFinished } from 'vitest'
import { readAll } from '../../../../support/disk/log-fixture.ts'
import { startReplicaCluster, topicId, until } from '../../../../support/replica/replica-cluster.ts'
import { turns } from '../../../../support/turns.ts'

const host = '127.0.0.1'
const place = { topicId, partition: 0 }

async function start() {
  const cluster = await startReplicaCluster(3)
  const ports = new Map<number, number>()
  onTestFinished(() => cluster.close())
  const open = async (nodeId: number) => {
    const { replicas, logger } = cluster.broker(nodeId)
    const shared = { clock, timers, logger }
    const gateway = new NodeGateway({
      ...shared,
      nodeId,
      clusterId: () => 'cluster',
      loadService: async () => {},
      dial: (toId, on) =>
        openStream({ host, port: ports.get(toId) ?? 0 }, { timers, secure: null }, on),
    })
    const server = new GrpcServer()
    // grpc-js answers for node 2, as it does behind a proxy.
    if (nodeId === 2) server.addDirect = () => {}
    serveStreams(server, gateway, timers, () => true)
    ports.set(nodeId, await server.start({ host, port: 0 }))
    const largeBatches = new LargeBatches(timers)
    const served = servePartitions(gateway, {
      ...shared,
      replicas,
      image: () => cluster.controller.image,
      appends: new ClientAppends({ largeBatches, mayWrite: () => true, onProduced() {} }),
      producerIds: { next: async () => nodeId },
      lingerMs: () => 2,
    })
    onTestFinished(() => {
      served.producer.close()
      gateway.close()
      return server.close(0)
    })
    return served
  }
  const [, , third] = await Promise.all([open(1), open(2), open(3)])
  const results: string[] = []
  const send = (value: string, timestampMs = Date.now()) => {
    const record = { key: null, value: Buffer.from(value), timestampMs }
    third.producer.append(place, record, (result) => results.push(result))
  }
  return { cluster, results, send, read: third.read }
}

it('appends in order and once while another node takes over, and then this one', async () => {
  const { cluster, results, send } = await start()
  const sent: string[] = []
  for (const leader of [1, 2, 3]) {
    const before = sent.length
    while (results.length < before + 50) {
      if (sent.length < results.length + 100) {
        sent.push(String(sent.length).padEnd(1000))
        send(sent.at(-1) ?? '')
      }
      await turns(1)
    }
    if (leader < 3) cluster.controller.fence(leader)
  }
  await until('all results', () => results.length === sent.length)
  expect(new Set(results)).toEqual(new Set(['stored']))
  expect((await readAll(cluster.broker(3).leading.log)).map(([, value]) => value)).toEqual(sent)
})

it('refuses only the record that is too large, and a waiting read gets the others', async () => {
  const { results, send, read } = await start()
  const from = async (offset: number) => {
    const { bytes } = await read({ ...place, offset, maxBytes: 1, committed: true, waitMs: 10_000 })
    return [...decodeRecords(bytes[0])].map(({ value }) => String(value))
  }
  const waiting = from(0)
  for (const value of ['a', 'x'.repeat(3_000_000), 'b']) send(value)
  expect([await waiting, await from(1)]).toEqual([['a'], ['b']])
  await until('all results', () => results.length === 3)
  expect(results).toEqual(['stored', 'invalid', 'stored'])
  const wanted = { ...place, offset: 0, maxBytes: 1000, committed: true, waitMs: 10_000 }
  expect(await read({ ...wanted, offset: 9 })).toMatchObject({ offset: 2, nextOffset: 2 })
  const { nextOffset, bytes } = await read({ ...wanted, containing: 'absent' })
  expect([nextOffset, bytes[0].length]).toEqual([2, 0])
})

it("gives the leader's time to the records of a node whose clock is far ahead", async () => {
  const { results, send, read } = await start()
  send('early', Date.now() + 86_400_000)
  await until('the result', () => results.length === 1)
  expect(results).toEqual(['stored'])
  const { bytes } = await read({ ...place, offset: 0, maxBytes: 1, committed: true, waitMs: 0 })
  expect([...decodeRecords(bytes[0])][0]?.timestampMs).toBeLessThanOrEqual(Date.now())
})
