// The topology on three real nodes: loaded on demand, told to a restarted node, and changed by
// Kafka's clients.

import { connect } from 'amqplib'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { amqpUrl, startMessagingNodes } from '../../../../support/messaging-nodes.ts'
import type { ThreeNodes } from '../../../../support/replica/three-nodes.ts'

const timeout = 180_000
let nodes: ThreeNodes

beforeAll(async () => {
  // A node that is fenced for being slow would close its connections.
  nodes = await startMessagingNodes(['broker.session.timeout.ms=60000'])
}, timeout)
afterAll(() => nodes.close(), timeout)

async function channelAt(id: number) {
  const connection = await connect(amqpUrl(nodes.portOf(id, 'AMQP')))
  onTestFinished(() => connection.close().catch(() => undefined))
  const closed = new Promise((resolve) => connection.on('close', resolve))
  return Object.assign(await connection.createConfirmChannel(), { closed })
}

describe('the topology of a cluster', { timeout }, () => {
  it('frees the names of a stopped node, and tells it all routes at its start', async () => {
    const [staying, leaving] = [await channelAt(2), await channelAt(3)]
    await leaving.assertQueue('mine', { exclusive: true })
    await nodes.stop(3)
    expect(String(await leaving.closed)).toContain('shutdown')
    await staying.assertQueue('mine', { exclusive: true })
    await staying.bindQueue('mine', 'amq.topic', 'a.#')
    await nodes.start(3)
    const publisher = await channelAt(3)
    publisher.publish('amq.topic', 'a.b', Buffer.from('hello'))
    await publisher.waitForConfirms()
    expect(await staying.get('mine')).toMatchObject({ content: Buffer.from('hello') })
  })

  it("refuses a queue at every node while a consumer group has its group's name", async () => {
    const samsa = (words: string) => samsaOutput(nodes.port(1), words.split(' '))
    await samsa('topic create other')
    await samsa('group reset bills.queue --topic other --to start --yes')
    for (const id of [1, 2, 3]) {
      const channel = (await channelAt(id)).on('error', () => {})
      await expect(channel.assertQueue('bills')).rejects.toThrow(/406.*Kafka group.*bills.queue/)
    }
    expect(await samsa('queue list')).not.toContain('bills')
    await samsa('group delete bills.queue --yes')
    expect(await (await channelAt(1)).assertQueue('bills')).toMatchObject({ messageCount: 0 })
  })

  it('cancels the consumers of a queue whose topic a Kafka client deletes', async () => {
    const channel = await channelAt(2)
    const delivery = Promise.withResolvers()
    await channel.assertQueue('orders')
    await channel.consume('orders', delivery.resolve)
    await samsaOutput(nodes.port(1), ['topic', 'delete', 'orders', '--yes'])
    expect(await delivery.promise).toBeNull()
    expect(await channel.assertQueue('orders', { maxPriority: 3 })).toMatchObject({
      consumerCount: 0,
    })
  })
})
