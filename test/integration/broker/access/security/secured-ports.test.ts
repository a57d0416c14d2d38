// Every port that the process of a node has opened, asked in every protocol without credentials.
// A cluster without users shows that the questions would bring the answers.

import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs'
import { request as httpRequest } from 'node:http'
import { createConnection } from 'node:net'
import { join } from 'node:path'
import { Client, credentials } from '@grpc/grpc-js'
import { connect } from '@samsa/client/client'
import { Controller } from '@samsa/proto/grpc/gen/controller'
import { Gateway } from '@samsa/proto/grpc/gen/gateway'
import { MetadataCopies } from '@samsa/proto/grpc/gen/metadata-copies'
import { Raft } from '@samsa/proto/grpc/gen/raft'
import { Replication } from '@samsa/proto/grpc/gen/replication'
import { Storage } from '@samsa/proto/grpc/gen/storage'
import { requestCodes } from '@samsa/proto/rocketmq/codes'
import { encodeHead } from '@samsa/proto/rocketmq/command'
import amqp from 'amqplib'
import { connectAsync } from 'mqtt'
import { describe, expect, it } from 'vitest'
import { relayPath } from '../../../../../broker/protocols/grpc/calls/relay.ts'
import { type Samsa, startSamsa } from '../../../../../cli/testing/testing.ts'
import { watchLeftovers } from '../../../../support/cli/test-clusters.ts'
import { requestFrame } from '../../../../support/kafka-client.ts'

watchLeftovers()
const host = '127.0.0.1'
const topic = 'payroll'
const users = [{ name: 'ann', password: 'pw' }]
/** A port that waits for more of what it takes for its own protocol has given nothing. */
const patienceMs = 2_000

function listeningPorts(pid: number | null): number[] {
  const descriptors = `/proc/${pid}/fd`
  const open = readdirSync(descriptors).map((name) => linkOf(join(descriptors, name)))
  return ['tcp', 'tcp6']
    .flatMap((table) => readFileSync(`/proc/${pid}/net/${table}`, 'utf8').trim().split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[3] === '0A' && open.includes(`socket:[${columns[9]}]`))
    .map(([, local = '']) => Number.parseInt(local.split(':')[1] ?? '', 16))
}

function linkOf(path: string): string {
  try {
    return readlinkSync(path)
  } catch {
    return 'closed meanwhile'
  }
}

function httpGet(port: number, path: string, headers = {}): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const options = { host, port, path, headers, agent: false }
    httpRequest(options, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end()
  })
}

function answers(port: number, request: Buffer, expected: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host, port, signal: AbortSignal.timeout(patienceMs) })
    socket.on('data', (bytes) => bytes.includes(expected) && resolve(true))
    socket.on('error', () => {}).on('close', () => resolve(false))
    socket.write(request)
  })
}

/** Whether the server has begun the method, and not refused the caller. */
function grpcCall(port: number, path: string): Promise<boolean> {
  const client = new Client(`${host}:${port}`, credentials.createInsecure())
  const same = (bytes: Buffer) => bytes
  const call = client.makeBidiStreamRequest(path, same, same, { deadline: Date.now() + patienceMs })
  call.end(Buffer.alloc(0))
  const refusals = [1, 4, 7, 12, 14, 16]
  return new Promise<boolean>((resolve) => {
    call.on('data', () => resolve(true)).on('error', () => {})
    call.on('status', ({ code, details }) =>
      resolve(!refusals.includes(code) && !/RST_STREAM|Protocol error/.test(details)),
    )
  }).finally(() => client.close())
}

const paths = [
  '/metrics',
  '/topics',
  '/subjects',
  '/v1/namespaces',
  '/api/overview',
  '/api/definitions',
]
const methods = [Controller, Raft, Replication, Gateway, MetadataCopies, Storage]
  .flatMap((service) => Object.values(service).map(({ path }) => path))
  .concat(relayPath)

/** Each resolves with true if the port has served it. */
const questions: Record<string, (port: number) => Promise<boolean>> = {
  ...Object.fromEntries(methods.map((path) => [path, (port: number) => grpcCall(port, path)])),
  ...Object.fromEntries(
    paths.map((path) => {
      const authorization = `Basic ${btoa('guest:guest')}`
      const ask = (port: number) => [{}, { authorization }].map((one) => httpGet(port, path, one))
      return [path, async (port: number) => (await Promise.all(ask(port))).includes(200)]
    }),
  ),
  kafka: (port) => answers(port, requestFrame('metadata', 1, { topics: null }), topic),
  rocketmq(port) {
    const code = requestCodes.GET_ROUTEINFO_BY_TOPIC
    const body = Buffer.alloc(0)
    const head = encodeHead({ code, opaque: 1, flag: 0, format: 'json', fields: { topic }, body })
    return answers(port, head, 'brokerAddrs')
  },
  amqp: (port) =>
    amqp.connect(`amqp://${host}:${port}`).then((open) => open.close().then(() => true)),
  async mqtt(port) {
    await (await connectAsync(`mqtt://${host}:${port}`, { reconnectPeriod: 0 }, false)).endAsync()
    return true
  },
  stomp: (port) =>
    answers(port, Buffer.from('CONNECT\naccept-version:1.2\nhost:/\n\n\0'), 'CONNECTED'),
}

/** The questions that some port has served. */
async function served(ports: readonly number[]): Promise<string[]> {
  const found = new Set<string>()
  for (const port of ports) {
    const silence = new Promise((resolve) => setTimeout(resolve, patienceMs, false))
    const asked = Object.entries(questions).map(async ([name, ask]) => {
      if (await Promise.race([ask(port).catch(() => false), silence])) found.add(name)
    })
    await Promise.all(asked)
  }
  return [...found]
}

const portsOf = (samsa: Samsa) => listeningPorts(samsa.node(1).pid)
const metricsPort = (samsa: Samsa) => Number(new URL(samsa.metricsUrl).port)

describe.runIf(process.platform === 'linux')('the ports of a node', () => {
  it('serve strangers in a cluster without users, but for the methods of nodes', async () => {
    await using samsa = await startSamsa({ nodes: 3, topics: [topic] })
    const open = [
      'kafka',
      'amqp',
      'mqtt',
      'rocketmq',
      'stomp',
      Storage.describeTopics.path,
      ...paths,
    ]
    const all = new Set<string>()
    // On a busy machine an answer may come too late.
    const ask = async () => {
      for (const name of await served(portsOf(samsa))) all.add(name)
      return [...all]
    }
    await expect.poll(ask, { timeout: 150_000 }).toEqual(expect.arrayContaining(open))
    expect([...all].filter((name) => /^\/samsa\.(?!storage)/.test(name))).toEqual([])
    const page = { host: `page.example:${metricsPort(samsa)}` }
    expect(await httpGet(metricsPort(samsa), '/metrics', page)).toBe(403)
  })

  it.each([1, 3])('serve only health to strangers in a cluster of %i with users', async (nodes) => {
    await using samsa = await startSamsa({ nodes, topics: [topic], users })
    const ports = portsOf(samsa)
    // Ten protocols, RocketMQ's VIP port, the metrics, the port for nodes, and that of a
    // controller that has peers.
    expect(ports).toHaveLength(nodes === 1 ? 13 : 14)
    expect(await served(ports)).toEqual([])
    expect(await httpGet(metricsPort(samsa), '/readyz')).toBe(200)
    const authorization = `Basic ${btoa('ann:pw')}`
    expect(await httpGet(metricsPort(samsa), '/metrics', { authorization })).toBe(200)
  })
})

it('a node closes its files to other accounts', async () => {
  await using samsa = await startSamsa({ topics: [topic], bucket: true })
  await using client = await connect({ bootstrap: samsa.grpcServers })
  await client.producer().send({ topic, value: 'salaries' })
  const logs = join(samsa.dataDir, 'node-1/logs')
  expect(statSync(logs).mode & 0o077).toBe(0)
  expect(statSync(join(logs, `${topic}-0`, '00000000000000000000.log')).mode & 0o007).toBe(0)
})
