// A deleted queue returns from the bucket as a queue.

import { connect } from 'amqplib'
import { expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, succeeded } from '../../support/cli/run-cli.ts'
import { managementAt, publication } from '../../support/management.ts'
import { amqpUrl } from '../../support/messaging-nodes.ts'
import { regionListeners, regionSettings } from '../../support/regions.ts'
import { makeBucket, startTieredNode } from '../../support/tiering/tiered-node.ts'

it('has its arguments and messages, unless its vhost is gone', async () => {
  const listeners = `listeners=PLAINTEXT://127.0.0.1:0,${regionListeners.join()}`
  const { node, backUp } = await startTieredNode(makeBucket(), [listeners, ...regionSettings])
  const manage = managementAt(() => node.portOf('MANAGEMENT'))
  const samsa = async (line: string) => succeeded(await runSamsaAt(node.port, line.split(' ')))
  const connection = await connect(amqpUrl(node.portOf('AMQP')))
  onTestFinished(() => connection.close().catch(() => {}))
  const channel = await connection.createConfirmChannel()
  const declared = { arguments: { 'x-queue-type': 'quorum', 'x-max-length': 7 } }
  await channel.assertQueue('jobs', declared)
  await manage('PUT vhosts/gone')
  await manage('PUT queues/gone/q', { durable: true })
  await manage('POST exchanges/gone/amq.default/publish', publication('q', 'kept'))
  await backUp()
  const { queues } = (await manage('GET definitions')).json
  const topics = async () => JSON.parse((await samsa('backup status --json')).stdout).deletedTopics

  for (const deletion of ['queue delete jobs', 'topic delete jobs --yes']) {
    channel.sendToQueue('jobs', Buffer.from(deletion))
    await channel.waitForConfirms()
    await samsa(deletion)
    expect((await samsa('topic restore jobs --execute')).stderr).toContain('queue jobs returns')
    expect((await manage('GET definitions')).json.queues).toEqual(expect.arrayContaining(queues))
  }
  const next = async () =>
    ((await channel.get('jobs', { noAck: true })) || null)?.content.toString()
  expect([await next(), await next()]).toEqual(['queue delete jobs', 'topic delete jobs --yes'])

  await manage('DELETE vhosts/gone')
  const [{ name }] = await topics()
  expect((await samsa(`topic restore ${name} --execute`)).stderr).not.toContain('returns')
  expect((await manage('GET definitions')).json.queues).toHaveLength(1)
}, 240_000)
