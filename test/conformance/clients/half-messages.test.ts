// A service stores orders in its own table and sends a message for each with an ordinary Kafka
// client. It first sends a half message and often dies before reporting the order's outcome, so the
// broker checks back. Table and topic agree in the end, although the node is killed meanwhile.

import { DatabaseSync } from 'node:sqlite'
import type { Consumer, Producer } from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { createTopic, endOffsets, kafkaJs } from '../../support/conformance/kafkajs-client.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'

const rounds = 3
const ordersPerRound = 60
const patience = { timeoutMs: 300_000, everyMs: 200 }

/** The service's own database: an order is placed, then paid or abandoned. */
class Orders {
  readonly #db = new DatabaseSync(':memory:')

  constructor() {
    this.#db.exec('create table orders (id text primary key, state text not null)')
  }

  place(id: string): void {
    this.#db.prepare("insert into orders values (?, 'placed')").run(id)
  }

  finish(id: string, isPaid: boolean): void {
    this.#db.prepare('update orders set state = ? where id = ?').run(isPaid ? 'paid' : 'void', id)
  }

  stateOf(id: string): unknown {
    return this.#db.prepare('select state from orders where id = ?').get(id)?.['state']
  }

  get paid(): unknown[] {
    const rows = this.#db.prepare("select id from orders where state = 'paid' order by id").all()
    return rows.map((row) => row['id'])
  }
}

conformanceSuite('half messages', [], () => {
  const orders = new Orders()
  const delivered: string[] = []
  const asked = new Set<string>()
  /** Errors after which kafkajs has not restarted a consumer. */
  const crashes: Error[] = []
  let cluster: Cluster
  let producer: Producer
  let lastSend: Promise<unknown> = Promise.resolve()
  let consumers: Consumer[] = []

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 1 })
    const { bootstrap } = cluster
    await createTopic(bootstrap, 'orders', 2)
    await createTopic(bootstrap, 'orders.questions', 1)
    await createTopic(bootstrap, 'orders.half', 2, {
      'delivery.target': 'orders',
      'delivery.questions.topic': 'orders.questions',
      'delivery.questions.first.ms': '500',
      'delivery.questions.interval.ms': '1000',
      'delivery.questions.max': '1000',
    })
    producer = kafkaJs(bootstrap).producer({ idempotent: true })
    await producer.connect()
    consumers = [
      await read('orders', (id) => void delivered.push(id)),
      await read('orders.questions', async (id) => {
        asked.add(id)
        const state = orders.stateOf(id)
        // An order that is still undecided is checked again later.
        if (state !== 'placed') await decide(id, state === 'paid')
      }),
    ]
  })
  afterAll(async () => {
    for (const consumer of consumers) await consumer.disconnect()
    await producer?.disconnect()
    await cluster?.close()
  })

  async function read(topic: string, take: (id: string) => unknown): Promise<Consumer> {
    const consumer = kafkaJs(cluster.bootstrap).consumer({ groupId: `reader-of-${topic}` })
    consumer.on('consumer.crash', ({ payload }) => {
      if (!payload.restart) crashes.push(payload.error)
    })
    await consumer.connect()
    await consumer.subscribe({ topics: [topic], fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ message }) => void (await take(String(message.key))),
    })
    return consumer
  }

  /** Waits for something that needs the consumers. */
  function whileReading(what: string, probe: () => boolean | Promise<boolean>) {
    const checked = () => {
      if (crashes[0] !== undefined) throw crashes[0]
      return probe()
    }
    return waitFor(checked, { what, ...patience })
  }

  /**
   * The key routes the decision to the message's partition. A record that is resent after a lost
   * response counts once. One at a time: after a lost response kafkajs gives the same sequence
   * number to the next waiting record, which Samsa and Kafka then acknowledge as a duplicate.
   */
  function send(id: string, headers: Record<string, string>): Promise<unknown> {
    const messages = [{ key: id, value: id, headers }]
    const isSent = () =>
      producer.send({ topic: 'orders.half', messages }).then(
        () => true,
        () => false,
      )
    lastSend = lastSend.then(() => waitFor(isSent, { what: `an answer about ${id}`, ...patience }))
    return lastSend
  }

  function decide(id: string, isPaid: boolean) {
    return send(id, { [isPaid ? 'x-half-commit' : 'x-half-rollback']: id })
  }

  async function order(number: number): Promise<void> {
    const id = `order-${String(number).padStart(4, '0')}`
    orders.place(id)
    await send(id, { 'x-half-id': id })
    const isPaid = number % 3 !== 0
    orders.finish(id, isPaid)
    if (number % 2 === 0) await decide(id, isPaid)
  }

  it('match the local transactions of their producer, despite kill -9', async () => {
    for (let round = 0; round < rounds; round++) {
      const numbers = Array.from({ length: ordersPerRound }, (_, at) => round * ordersPerRound + at)
      const ordering = Promise.all(numbers.map(order))
      await whileReading('first messages', () => delivered.length > round * 20)
      await cluster.kill9()
      await cluster.restart()
      await ordering
    }
    const env = { SAMSA_BOOTSTRAP_SERVER: cluster.bootstrap }
    const isDecided = async () => {
      const { stdout } = await runSamsa(['topic', 'held', 'orders.half', '--json'], { env })
      return stdout !== '' && JSON.parse(stdout).count === 0
    }
    await whileReading('all decisions', isDecided)
    // The topic comes first, so that a lost record is not mistaken for a consumer that is stuck.
    const written = async () => {
      const ends = await endOffsets(cluster.bootstrap, 'orders')
      return [...ends.values()].reduce((sum, end) => sum + end, 0)
    }
    const polling = { timeout: patience.timeoutMs, interval: patience.everyMs }
    await expect.poll(written, polling).toBe(orders.paid.length)
    // The consumer may reread records it had not yet committed.
    const seen = () => [...new Set(delivered)].toSorted()
    await whileReading('the consumer', () => seen().length >= orders.paid.length)
    expect(seen()).toEqual(orders.paid)
    expect(asked.size).toBeGreaterThanOrEqual((rounds * ordersPerRound) / 3)
    expect(await written()).toBe(orders.paid.length)
  })
})
