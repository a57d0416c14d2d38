// The leader of a partition asks the shards of MQTT's sessions on other nodes before it deletes.

import { connectAsync } from 'mqtt'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../../../support/cli/run-cli.ts'
import { startMqttNodes } from '../../../../support/mqtt-nodes.ts'

const patience = { timeout: 60_000 }

it('keeps the messages of sessions on any node, and then deletes them', async () => {
  const nodes = await startMqttNodes(['log.retention.check.interval.ms=100'])
  onTestFinished(() => nodes.close())
  const samsa = (line: string) => samsaOutput(nodes.port(1), line.split(' '))
  const url = `mqtt://127.0.0.1:${nodes.portOf(1, 'MQTT')}`
  const connect = (clientId: string) => connectAsync(url, { clientId, clean: false })
  const stored = async () => (await samsa('consume mqtt -e')).trim().split('\n').filter(Boolean)
  // Enough for each shard to have one.
  const ids = Array.from({ length: 8 }, (_, index) => `device-${index}`)
  for (const id of ids) {
    const device = await connect(id)
    await device.subscribeAsync(id, { qos: 1 })
    await device.endAsync()
  }
  const publisher = await connectAsync(url)
  for (const id of ['nobody', ...ids]) await publisher.publishAsync(id, id, { qos: 1 })
  await publisher.endAsync()
  await samsa('topic alter mqtt -c retention.ms=1')
  for (const [index, id] of ids.entries()) {
    await expect.poll(stored, patience).toEqual(ids.slice(index))
    await samsa(`mqtt end-session ${id}`)
  }
  await expect.poll(stored, patience).toEqual([])
}, 180_000)
