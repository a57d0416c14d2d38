// Retention and the messages that persistent sessions have queued, on a real node.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as connectClient } from 'mqtt'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startMqttNode } from '../../../../support/mqtt-nodes.ts'
import type { TestNode } from '../../../../support/node.ts'

const patience = { timeout: 30_000 }
const bucket = mkdtempSync(join(tmpdir(), 'samsa-bucket-'))
let node: TestNode
beforeAll(async () => {
  node = await startMqttNode([
    'log.retention.check.interval.ms=50',
    'samsa.mqtt.queued.max.bytes=50000',
    `samsa.bucket=${bucket}`,
    'remote.log.manager.task.interval.ms=100',
  ])
})
afterAll(async () => {
  await node.close()
  rmSync(bucket, { recursive: true })
})

const samsa = (line: string) => samsaOutput(node.port, line.split(' '))

async function connect(clientId: string) {
  const options = { clientId, clean: false, reconnectPeriod: 0 }
  const client = connectClient(`mqtt://127.0.0.1:${node.portOf('MQTT')}`, options)
  onTestFinished(() => void client.end(true))
  const got: string[] = []
  client.on('message', (_, payload) => got.push(String(payload)))
  const isPresent = await new Promise((resolve, reject) => {
    client.once('connect', ({ sessionPresent }) => resolve(sessionPresent)).on('error', reject)
  })
  return { client, got, isPresent }
}

async function publish(name: string, payload: string | Buffer): Promise<void> {
  const { client } = await connect('publisher')
  await client.publishAsync(name, payload, { qos: 1 })
  await client.endAsync()
}

/** Offset 0 is for nobody, and 1 and 2 are for two devices that are offline. Then all expire. */
async function queueUp(topic: string, configs: string): Promise<void> {
  await samsa(`topic create ${topic} --partitions 1 ${configs}`)
  await samsa(`mqtt add-rule ${topic}/# ${topic}`)
  for (const device of ['a', 'b']) {
    const { client } = await connect(`${topic}-${device}`)
    await client.subscribeAsync(`${topic}/${device}`, { qos: 1 })
    await client.endAsync()
  }
  for (const device of ['nobody', 'a', 'b']) await publish(`${topic}/${device}`, `for ${device}`)
  await samsa(`topic alter ${topic} -c retention.ms=1`)
  await expectStart(topic, 1)
}

async function expectStart(topic: string, offset: number): Promise<void> {
  const kafka = await node.connect()
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: -2 }] }]
  const start = async () => {
    const response = await kafka.send('listOffsets', 2, {
      replicaId: -1,
      isolationLevel: 0,
      topics,
    })
    return response.topics[0]?.partitions[0]?.offset
  }
  await expect.poll(start, patience).toBe(offset)
}

it.each([
  ['plain', '-c segment.bytes=1048576'],
  ['tiered', '-c remote.storage.enable=true'],
])(
  'keeps the messages of offline sessions in a %s topic',
  async (topic, configs) => {
    await queueUp(topic, configs)
    await node.restart()
    for (const [at, device] of ['a', 'b'].entries()) {
      const { got, isPresent } = await connect(`${topic}-${device}`)
      expect(isPresent).toBe(true)
      await expect.poll(() => got, patience).toEqual([`for ${device}`])
      await expectStart(topic, 2 + at)
    }
  },
  90_000,
)

it.each([
  ['limit', '-c segment.bytes=1048576', 60_000],
  ['bucket', '-c remote.storage.enable=true', 400_000],
  ['bytes', '-c retention.bytes=20000', 30_000],
])(
  'ends the sessions whose messages cannot be kept, and no others: %s',
  async (topic, configs, size) => {
    await queueUp(topic, configs)
    const device = await connect(`${topic}-b`)
    await expect.poll(() => device.got, patience).toEqual(['for b'])
    await device.client.endAsync()
    await publish(`${topic}/nobody`, Buffer.alloc(size))
    await expectStart(topic, 4)
    await publish(`${topic}/b`, 'later')
    const [first, second] = [await connect(`${topic}-a`), await connect(`${topic}-b`)]
    expect([first.isPresent, second.isPresent]).toEqual([false, true])
    await expect.poll(() => second.got, patience).toEqual(['later'])
  },
  90_000,
)
