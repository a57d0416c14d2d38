// Replication through a proxy that refuses it: both ends say what is wrong.

import { once } from 'node:events'
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { OutgoingCall } from '@samsa/broker/peer/direct-grpc/outgoing-call'
import { brokerRecord } from '@samsa/controller/broker-records'
import { grpcListenerName } from '@samsa/controller/image'
import { expect, it, onTestFinished } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'
import { produce, startReplicaCluster } from '../../../support/replica/replica-cluster.ts'

const host = '127.0.0.1'

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, host), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

const http2Proxy = (status: number) =>
  createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => {}).respond({ ':status': status }, { endStream: true })
  })
const http1Proxy = (status: number) =>
  createServer((socket) => {
    socket
      .on('error', () => {})
      .resume()
      .end(`HTTP/1.1 ${status} No\r\n\r\n`)
  })

it.each([
  ['HTTP/1', 403, http1Proxy],
  ['HTTP/2', 403, http2Proxy],
  ['HTTP/2', 404, http2Proxy],
  ['HTTP/2', 502, http2Proxy],
])('a call that is answered by %s with %i ends with that status', async (_, status, proxy) => {
  const address = { host, port: await portOf(proxy(status)) }
  const call = new OutgoingCall(address, { timers: new FakeTime(), secure: null })
  const [error] = (await once(call, 'error')) as [Error]
  expect(error.message).toContain(`HTTP status ${status}`)
})

it('the leader logs the changes of the ISR, and the follower why it cannot follow', async () => {
  const cluster = await startReplicaCluster(2, { lagTimeMaxMs: 1_000 })
  onTestFinished(() => cluster.close())
  const [leader, follower] = [cluster.broker(1), cluster.broker(2)]
  const lines = ({ logger }: typeof leader) => logger.all.filter(({ level }) => level !== 'debug')
  const expectLine = (broker: typeof leader, level: string, message: string, fields: object) =>
    expect
      .poll(() => lines(broker).findLast((line) => line.message === message), { timeout: 30_000 })
      .toMatchObject({ level, fields })
  const registered = leader.image.brokers.get(1)
  if (registered === undefined) throw new Error('the leader is not registered')
  const port = await portOf(http2Proxy(403))
  const endpoint = {
    listener: grpcListenerName,
    host,
    port,
    securityProtocol: 'PLAINTEXT',
  } as const
  await follower.stop()
  cluster.controller.apply([brokerRecord({ ...registered, endpoints: [endpoint] })])
  await follower.start()
  await produce(leader, 'a', 100)

  const partitions = ['events-0']
  const shrunk = 'the ISR has shrunk: a follower does not keep up'
  await expectLine(leader, 'warn', shrunk, { left: [2], isr: [1], partitions })
  const reason = expect.stringContaining('HTTP status 403')
  const why = { peer: 1, address: `${host}:${port}`, reason }
  await expectLine(follower, 'warn', 'replication from a leader fails', why)

  cluster.controller.apply([brokerRecord(registered)])
  await expectLine(follower, 'info', 'replication from a leader works again', { peer: 1 })
  await expectLine(leader, 'info', 'the ISR has grown', { joined: [2], isr: [1, 2], partitions })
}, 120_000)
