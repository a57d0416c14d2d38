// What a queue keeps in memory while nothing happens.

import { queryObjects } from 'node:v8'
import { connect } from 'amqplib'
import { expect, it, onTestFinished } from 'vitest'
import { amqpUrl, startMessagingNode } from '../../../../support/messaging-nodes.ts'

it('an idle queue holds no buffer for messages', { timeout: 120_000 }, async () => {
  const node = await startMessagingNode()
  const connection = await connect(amqpUrl(node.portOf('AMQP')), { noDelay: true })
  onTestFinished(async () => {
    await connection.close()
    await node.close()
  })
  const channel = await connection.createConfirmChannel()
  const fill = async (prefix: string, count: number) => {
    for (let index = 0; index < count; index++) {
      const { queue } = await channel.assertQueue(`${prefix}-${index}`)
      for (const body of ['taken', 'left']) channel.sendToQueue(queue, Buffer.from(body))
      await channel.waitForConfirms()
      expect(await channel.get(queue, { noAck: true })).not.toBe(false)
    }
  }
  // It collects the garbage first.
  const bufferCount = () => queryObjects(Uint8Array, { format: 'count' })
  await fill('first', 5)
  const [before, queueCount] = [bufferCount(), 100]
  await fill('more', queueCount)
  // One holds the few bytes of a queue's arguments. The last read is kept for a moment.
  const perQueue = () => Math.round((bufferCount() - before) / queueCount)
  await expect.poll(perQueue, { timeout: 60_000, interval: 500 }).toBe(1)
})
