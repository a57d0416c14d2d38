// The clients of examples/kubernetes/shop. They write by every protocol, as the example's users,
// and remember what the cluster has acknowledged.

import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { checkServerIdentity, connect as connectTls } from 'node:tls'
import { type ConfirmChannel, connect } from 'amqplib'
import { connectAsync } from 'mqtt'
import { expect } from 'vitest'
import { kinds, type Secret } from '../../../operator/kube/objects.ts'
import { decoded } from '../../../operator/pki/authority.ts'
import type { KafkaCluster } from '../../../operator/resources/kafka-cluster.ts'
import { samsaOutput } from '../cli/run-cli.ts'
import { StompClient } from '../stomp-client.ts'
import { read } from './kube.ts'

export const passwords = { owner: 'of-the-owner', till: 'of-the-till', billing: 'of-billing' }
type User = keyof typeof passwords

const patiently = { timeout: 120_000, interval: 1_000 }
const linesOf = (text: string) => text.split('\n').slice(0, -1).sort()

export class ShopClients {
  readonly #namespace: string
  readonly #dir: string
  #ca = ''
  #addresses = new Map<string, string>()
  #rounds = 0
  /** In the queue, and not acknowledged by its consumer. */
  readonly #invoices: string[] = []
  #schemaId: unknown

  /** `dir` gets the files of the command. */
  constructor(namespace: string, dir: string) {
    this.#namespace = namespace
    this.#dir = dir
  }

  /** A new cluster has other node ports, and another authority. */
  async find(): Promise<void> {
    const cluster = await read<KafkaCluster>(kinds.kafkaCluster, this.#namespace, 'shop')
    const authority = await read<Secret>(kinds.secret, this.#namespace, 'shop-cluster-ca-cert')
    const listeners = cluster?.status?.listeners ?? []
    this.#addresses = new Map(
      listeners.map((one) => [one.name, one.bootstrap?.split(',')[0] ?? '']),
    )
    this.#ca = decoded(authority?.data)['ca.crt'] ?? ''
    writeFileSync(join(this.#dir, 'ca.crt'), this.#ca)
    for (const [user, password] of Object.entries(passwords)) {
      const module = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
      const settings = [
        'security.protocol=SASL_SSL',
        'sasl.mechanism=SCRAM-SHA-512',
        `sasl.jaas.config=${module} username="${user}" password="${password}";`,
        'ssl.truststore.type=PEM',
        `ssl.truststore.location=${join(this.#dir, 'ca.crt')}`,
      ]
      writeFileSync(join(this.#dir, user), settings.join('\n'))
    }
    await this.#expectCertified(listeners.find(({ name }) => name === 'secure')?.addresses ?? [])
  }

  /** As soon as the cluster is Ready, each broker has the addresses of all machines. */
  async #expectCertified(addresses: readonly string[]): Promise<void> {
    const brokers = addresses.map((address) => this.#tls('secure', address))
    const problems = async (broker: (typeof brokers)[number]) => {
      const socket = connectTls(broker)
      await once(socket, 'secureConnect')
      const shown = socket.getPeerCertificate()
      socket.destroy()
      return brokers.flatMap(({ host }) => checkServerIdentity(host, shown)?.message ?? [])
    }
    for (const broker of brokers) expect(await problems(broker)).toEqual([])
  }

  samsa(user: User, line: string, input = ''): Promise<string> {
    const args = [...line.split(' '), '--command-config', join(this.#dir, user)]
    return samsaOutput(this.#addresses.get('secure') ?? '', args, { input })
  }

  /** Adds to every topic and to the queue, takes some from there, and waits for the backup. */
  async trade(): Promise<void> {
    const round = ++this.#rounds
    await this.samsa('till', 'produce -t orders --value-schema orders-value', `{"id": ${round}}\n`)
    // The group goes on from where it was.
    const orders = await this.samsa('billing', 'consume orders -e -g billing')
    expect(orders.match(/"id":\d+/g)).toEqual([`"id":${round}`])
    await this.samsa('owner', 'produce -t prices -K :', `tea-${round}:3\n`)

    const logIn = { username: 'till', password: passwords.till, reconnectPeriod: 0 }
    const url = `mqtts://${this.#addresses.get('mqtt')}`
    const device = await connectAsync(
      url,
      { ...this.#tls('mqtt'), ...logIn, protocolVersion: 5 },
      false,
    )
    await device.publishAsync('tills/1/sold', `sale ${round}`, { qos: 1 })
    await device.endAsync(true)

    await this.#onChannel('till', async (channel) => {
      channel.publish('events', 'order.paid', Buffer.from(`amqp ${round}`), { persistent: true })
      await channel.waitForConfirms()
    })
    const stomp = new StompClient(connectTls(this.#tls('stomp')))
    await stomp.logIn({ login: 'till', passcode: passwords.till })
    await stomp.call('SEND', { destination: '/exchange/events/order.paid' }, `stomp ${round}`)
    stomp.close()
    this.#invoices.push(`amqp ${round}`, `stomp ${round}`)
    await this.#onChannel('billing', async (channel) => {
      const message = await channel.get('invoices')
      expect(message && message.content.toString()).toBe(this.#invoices.shift())
      if (message) channel.ack(message)
    })
    await this.#untilQueueIsAtRest()
    await this.samsa('owner', 'backup now')
  }

  /** Fails unless the cluster has exactly what all rounds have left. */
  async check(): Promise<void> {
    const expected = (line: (round: number) => string) =>
      Array.from({ length: this.#rounds }, (_, at) => line(at + 1)).sort()
    const orders = await this.samsa('owner', 'consume orders -e')
    expect(orders.match(/"id":\d+/g)?.sort()).toEqual(expected((round) => `"id":${round}`))
    const prices = linesOf(await this.samsa('owner', 'consume prices -e -K :'))
    expect(prices).toEqual(expected((round) => `tea-${round}:3`))
    const sales = linesOf(await this.samsa('owner', 'consume tills -e'))
    expect(sales).toEqual(expected((round) => `sale ${round}`))

    await this.#untilQueueIsAtRest()
    const invoices: string[] = []
    await this.#onChannel('billing', async (channel) => {
      for (let one = await channel.get('invoices'); one; one = await channel.get('invoices')) {
        invoices.push(one.content.toString())
      }
    })
    expect(invoices).toEqual(this.#invoices)
    await this.#untilQueueIsAtRest()

    const { id } = await this.call('schemas', '/subjects/orders-value/versions/1')
    this.#schemaId ??= id
    expect(id).toBe(this.#schemaId)
  }

  /** A GET of the management API or the registry. */
  call(listener: 'admin' | 'schemas', path: string): Promise<Record<string, unknown>> {
    const options = { ...this.#tls(listener), path, auth: `owner:${passwords.owner}`, agent: false }
    return new Promise((resolve, reject) => {
      get(options, (response) => resolve(json(response) as never)).on('error', reject)
    })
  }

  #untilQueueIsAtRest(): Promise<void> {
    const counts = { messages_ready: this.#invoices.length, messages_unacknowledged: 0 }
    return expect
      .poll(() => this.call('admin', '/api/queues/%2F/invoices'), patiently)
      .toMatchObject({ ...counts, type: 'quorum', policy: 'backlog' })
  }

  async #onChannel(user: User, use: (channel: ConfirmChannel) => Promise<void>): Promise<void> {
    const url = `amqps://${user}:${passwords[user]}@${this.#addresses.get('amqp')}`
    const { ca, servername } = this.#tls('amqp')
    const connection = await connect(url, { ca, servername })
    try {
      const channel = await connection.createConfirmChannel()
      await use(channel)
      await channel.close()
    } finally {
      await connection.close()
    }
  }

  #tls(listener: string, address = this.#addresses.get(listener)) {
    const { hostname, port } = new URL(`tls://${address}`)
    const servername = `shop-kafka-${listener}-bootstrap`
    return { host: hostname.replace(/[[\]]/g, ''), port: Number(port), ca: this.#ca, servername }
  }
}
