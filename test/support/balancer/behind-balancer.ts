// What holds for clients of every protocol, with and without TLS, behind any load balancer that
// speaks the PROXY protocol.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import type { AuditLine } from '@samsa/broker/access/audit/event'
import amqp from 'amqplib'
import { Kafka, logLevel } from 'kafkajs'
import { connectAsync } from 'mqtt'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { samsaOutput } from '../cli/run-cli.ts'
import { freePort } from '../conformance/ports.ts'
import { startTestNode, type TestNode } from '../node.ts'
import { StompClient } from '../stomp-client.ts'
import { certificatePath } from '../tls/certificates.ts'

/** A port of the balancer, which leads to a listener and names `client` in its headers. */
export interface Route {
  readonly listener: string
  readonly port: number
  readonly nodePort: number
  readonly version: 1 | 2
  readonly client: string
}

/** Resolves, with the function that stops it, once all ports are open. */
export type StartBalancer = (routes: readonly Route[]) => Promise<() => unknown>

const protocols = ['KAFKA', 'AMQP', 'STOMP', 'MQTT', 'MANAGEMENT', 'REGISTRY']
const listeners = protocols.flatMap((name) => [name, `${name}_TLS`])
const host = '127.0.0.1'
const ca = readFileSync(certificatePath('ca'))
/** More than one read of a socket. */
const large = 'x'.repeat(300_000)

function configs(ports: ReadonlyMap<string, number>): string[] {
  const each = (names: string[], entry: (name: string) => string) => names.map(entry).join()
  const opened = each(listeners, (name) => `${name}://${host}:0`)
  const told = each(listeners.slice(0, 2), (name) => `${name}://${host}:${ports.get(name)}`)
  const security = each(
    listeners,
    (name) => `${name}:SASL_${name.endsWith('_TLS') ? 'SSL' : 'PLAINTEXT'}`,
  )
  const others = each(listeners.slice(2), (name) => `${name}:${name.replace('_TLS', '')}`)
  const users = each(['root', 'ann', 'web'], (name) => `SCRAM-SHA-256=[name=${name},password=pw]`)
  return [
    `listeners=PLAINTEXT://${host}:0,${opened}`,
    `advertised.listeners=PLAINTEXT://${host}:0,${told}`,
    `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,${security}`,
    `samsa.listener.protocol.map=${others}`,
    `samsa.proxy.protocol.listeners=${listeners.join()}`,
    `samsa.proxy.protocol.trusted.addresses=${host}`,
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${certificatePath('server')}`,
    'sasl.enabled.mechanisms=SCRAM-SHA-256',
    `samsa.bootstrap.scram=${users}`,
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS;User:root;User:web',
    'samsa.audit.events=log-in,failed-log-in,denied',
  ]
}

export function testBehindBalancer(start: StartBalancer): void {
  const audited: Partial<AuditLine>[] = []
  const routes: Route[] = []
  let node: TestNode
  let stop: () => unknown

  beforeAll(async () => {
    const ports = new Map<string, number>()
    for (const listener of listeners) ports.set(listener, await freePort())
    const info = (line: object, message: string) => void (message === 'audit' && audited.push(line))
    node = await startTestNode(configs(ports), { logger: { info } })
    for (const [index, [listener, port]] of [...ports].entries()) {
      const version = index % 3 === 0 ? 1 : 2
      const client = index % 6 === 3 ? `2001:db8::${index}0` : `203.0.113.${index}`
      routes.push({ listener, port, nodePort: node.portOf(listener), version, client })
    }
    stop = await start(routes)
  }, 120_000)
  afterAll(async () => {
    await stop?.()
    await node?.close()
  })

  const samsa = (line: string) => samsaOutput(node.port, line.split(' '))
  function routeOf(listener: string): Route {
    const route = routes.find((one) => one.listener === listener)
    if (route === undefined) throw new Error(`no route to ${listener}`)
    return route
  }
  function expectLogIn({ listener, client }: Route, user = 'root'): void {
    const line = { event: 'log-in', principal: `User:${user}`, listener, host: client }
    expect(audited).toContainEqual(expect.objectContaining(line))
  }

  describe.each([
    ['without TLS', '', ''],
    ['with TLS', '_TLS', 's'],
  ])('behind a load balancer, %s', (_, suffix, s) => {
    const isTls = suffix !== ''
    async function call({ port }: Route, route: string, body = '') {
      const [method, path] = route.split(' ')
      const at = { host, port, ca, agent: false, auth: 'root:pw', method, path }
      const headers = { 'Content-Type': 'application/json' }
      const sent = (isTls ? httpsRequest : httpRequest)({ ...at, headers }).end(body)
      const [response] = (await once(sent, 'response')) as [IncomingMessage]
      return JSON.parse(await text(response)) as unknown
    }

    it("ACLs go by the address of Kafka's client", async () => {
      const route = routeOf(`KAFKA${suffix}`)
      const topic = `orders${s}`
      await samsa(`topic create ${topic}`)
      const grant = `acl add --principal User:ann --topic ${topic} --operation Write --host`
      await samsa(`${grant} ${host}`)
      const producer = new Kafka({
        brokers: [`${host}:${route.port}`],
        ssl: isTls && { ca },
        sasl: { mechanism: 'scram-sha-256', username: 'ann', password: 'pw' },
        logLevel: logLevel.NOTHING,
      }).producer()
      onTestFinished(() => producer.disconnect())
      await producer.connect()
      const send = () => producer.send({ topic, messages: [{ value: large }] })
      await expect(send()).rejects.toThrow('Not authorized')
      await samsa(`${grant} ${route.client}`)
      await expect.poll(send, { timeout: 20_000 }).toMatchObject([{ baseOffset: '0' }])
      expectLogIn(route, 'ann')
    })

    it("the management API lists the address of AMQP's client", async () => {
      const [route, api] = [routeOf(`AMQP${suffix}`), routeOf(`MANAGEMENT${suffix}`)]
      const connection = await amqp.connect(`amqp${s}://root:pw@${host}:${route.port}`, { ca })
      onTestFinished(() => connection.close())
      expect(await call(api, 'GET /api/connections')).toContainEqual(
        expect.objectContaining({ peer_host: route.client, ssl: isTls }),
      )
      expectLogIn(route)
      expectLogIn(api)
    })

    it('the registry takes a large request, and sees its client', async () => {
      const route = routeOf(`REGISTRY${suffix}`)
      const schema = JSON.stringify({ type: 'record', name: 'A', doc: large, fields: [] })
      const response = await call(route, 'POST /subjects/a/versions', JSON.stringify({ schema }))
      expect(response).toMatchObject({ id: 1, schema })
      expectLogIn(route)
    })

    it("STOMP's clients are seen, also in a WebSocket", async () => {
      const route = routeOf(`STOMP${suffix}`)
      const at = { host, port: route.port, ca }
      const client = new StompClient(isTls ? connectTls(at) : connect(at))
      onTestFinished(() => client.close())
      await client.logIn({ login: 'root', passcode: 'pw' })
      expectLogIn(route)
      const webSocket = new WebSocket(`ws${s}://${host}:${route.port}/ws`, { ca })
      onTestFinished(() => webSocket.terminate())
      await once(webSocket, 'open')
      webSocket.send('CONNECT\naccept-version:1.2\nlogin:web\npasscode:pw\n\n\0')
      await once(webSocket, 'message')
      expectLogIn(route, 'web')
    })

    it.each([
      ['mqtt', 'root'],
      ['ws', 'web'],
    ])("MQTT's clients are seen, by %s", async (scheme, username) => {
      const route = routeOf(`MQTT${suffix}`)
      const options = { username, password: 'pw', ca, reconnectPeriod: 0 }
      const client = await connectAsync(`${scheme}${s}://${host}:${route.port}`, options, false)
      await client.endAsync()
      expectLogIn(route, username)
    })
  })

  it('refuses a client that goes around the balancer, and tells why', async () => {
    const socket = connect({ host, port: node.portOf('MQTT') }).on('error', () => {})
    await new Promise((resolve) => socket.end('\x10\x0c\0\x04MQTT').resume().on('close', resolve))
    const reason = 'the connection begins without a PROXY header'
    const line = { event: 'denied', principal: '', listener: 'MQTT', host, reason, count: 1 }
    expect(audited.filter((one) => one.event === 'denied' && one.host === host)).toEqual([line])
    const metrics = await (await fetch(`http://${host}:${node.httpPort}/metrics`)).text()
    const name = 'samsa_proxy_protocol_connections_total'
    expect(metrics).toMatch(/^samsa_proxy\w+\{listener="MQTT",result="client"\} [1-9]/m)
    expect(metrics).toContain(`${name}{listener="MQTT",result="invalid"} 1\n`)
  })
}
