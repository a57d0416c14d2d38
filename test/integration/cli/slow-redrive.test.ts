// A redrive of AMQP dead letters that takes longer than a request may, on three nodes.

import { Following } from '@samsa/broker/partition/replica/following'
import { connect } from 'amqplib'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { managementAt } from '../../support/management.ts'
import { amqpUrl, startMessagingNodes } from '../../support/messaging-nodes.ts'

const letters = 1_100
const patience = { timeout: 60_000 }

/** Each message waits for its copy to be replicated, so 500 of them exceed the timeout below. */
function slowReplication(): void {
  const onData: Following['onData'] = Reflect.get(Following.prototype, 'onData')
  const slow = vi.spyOn(Following.prototype, 'onData')
  onTestFinished(() => slow.mockRestore())
  slow.mockImplementation(function (this: Following, follow, update) {
    const copy = { ...update, records: Buffer.from(update.records) }
    setTimeout(() => onData.call(this, follow, copy), 20)
  })
}

it('shows its progress, moves every message once, and ends with their count', async () => {
  const nodes = await startMessagingNodes(['broker.session.timeout.ms=60000'])
  onTestFinished(() => nodes.close())
  const api = managementAt(() => nodes.portOf(1, 'MANAGEMENT'))
  const lengthOf = async (queue: string) => (await api(`GET queues/%2F/${queue}`)).json.messages
  const connection = await connect(amqpUrl(nodes.portOf(1, 'AMQP')))
  const channel = await connection.createConfirmChannel()
  await channel.assertQueue('dead')
  await channel.assertQueue('jobs', { deadLetterExchange: '', deadLetterRoutingKey: 'dead' })
  for (let at = 0; at < letters; at++) channel.sendToQueue('jobs', Buffer.from(String(at)))
  await channel.waitForConfirms()
  await channel.consume('jobs', (message) => message && channel.reject(message, false))
  await expect.poll(() => lengthOf('dead'), patience).toBe(letters)
  await connection.close()

  slowReplication()
  const args = ['queue', 'redrive', 'dead', '--request-timeout', '8s']
  const { stdout, stderr } = succeeded(await runSamsaAt(nodes.port(1), args))
  expect(stderr).toMatch(/^\d+ of 1,100 messages sent back$/m)
  expect(stdout).toBe('1,100 messages sent back\n')
  await expect
    .poll(() => Promise.all([lengthOf('jobs'), lengthOf('dead')]), patience)
    .toEqual([letters, 0])
}, 300_000)
