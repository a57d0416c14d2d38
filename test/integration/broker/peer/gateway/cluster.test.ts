// A queue whose client is on another node than its leader, with TLS between the brokers.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeName } from '@samsa/broker/access/security/tls/node-names'
import { connect } from 'amqplib'
import { expect, it, onTestFinished } from 'vitest'
import { amqpUrl } from '../../../../support/messaging-nodes.ts'
import { startThreeNodes } from '../../../../support/replica/three-nodes.ts'
import { Authority, NodeFiles } from '../../../../support/tls/node-certificates.ts'
import { createTopicAt } from '../../../../support/topics.ts'

const patience = { timeout: 60_000 }
const plain = ['PLAINTEXT', 'CONTROLLER', 'AMQP'].map((name) => `${name}:PLAINTEXT`)
const configs = [
  `listener.security.protocol.map=${plain.join(',')},SAMSA_GRPC:SSL`,
  'samsa.listener.protocol.map=AMQP:amqp',
  'samsa.guest.enable=true',
  'share.coordinator.state.topic.num.partitions=1',
  'log.retention.check.interval.ms=200',
]

async function start() {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-keys-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const authority = await Authority.make('nodes')
  const filesOf = (id: number) => new NodeFiles(join(dir, String(id)))
  for (const id of [1, 2, 3]) {
    filesOf(id).show(await authority.sign(nodeName(id)))
    filesOf(id).trust(authority)
  }
  const keys = (id: number) =>
    Object.entries(filesOf(id).configsOf('SAMSA_GRPC')).map((pair) => pair.join('='))
  const nodes = await startThreeNodes(configs, keys, ['AMQP://127.0.0.1:0'])
  onTestFinished(() => nodes.close(), patience.timeout)
  return nodes
}

it('keeps expired messages through a change of leader, and then frees all replicas', async () => {
  const nodes = await start()
  const kept = { 'queue.groups': 'jobs.queue', 'retention.ms': '0' }
  await createTopicAt(nodes.port(1), 'jobs', { replicas: [2, 3, 1], configs: kept })
  const connection = await connect(amqpUrl(nodes.portOf(1, 'AMQP')))
  const channel = await connection.createConfirmChannel()
  await channel.assertQueue('jobs')
  const [sent, got]: [string[], string[]] = [[], []]
  const publish = () => {
    for (let count = 0; count < 10; count++) {
      sent.push(String(sent.length))
      channel.sendToQueue('jobs', Buffer.from(sent.at(-1) ?? ''))
    }
    return channel.waitForConfirms()
  }
  await publish()
  const stopped = nodes.stop(2)
  for (let round = 0; round < 20; round++) await publish()
  await stopped
  await channel.consume('jobs', (one) => got.push(String(one?.content)), { noAck: true })
  await expect.poll(() => got, patience).toEqual(sent)
  await connection.close()
  for (const id of [3, 1]) {
    const client = await nodes.connect(id)
    const sizeOf = async () => {
      const topics = [{ topic: 'jobs', partitions: [0] }]
      const { results } = await client.send('describeLogDirs', 4, { topics })
      return results[0]?.topics[0]?.partitions[0]?.partitionSize
    }
    await expect.poll(sizeOf, patience).toBe(0)
  }
}, 300_000)
