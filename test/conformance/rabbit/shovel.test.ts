// The command of docs/guides/migrate-from-rabbitmq.md, as it is written there, moves a backlog from
// RabbitMQ to Samsa.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'
import { startMessagingCluster } from '../../support/messaging-nodes.ts'
import { manage, nodeAt } from '../../support/rabbit/broker.ts'
import { startRabbitMq } from '../../support/rabbit/rabbitmq.ts'
import { consume, quorum, Scene } from '../../support/rabbit/scene.ts'
import { asBroker, fewInternalPartitions } from '../../support/rabbit/start-broker.ts'

const page = readFileSync(join(repositoryDir, 'docs/guides/migrate-from-rabbitmq.md'), 'utf8')
const bodies = Array.from({ length: 2_000 }, (_, index) => `order-${index}`)
const properties = { correlationId: 'c', contentType: 'text/plain', headers: { tries: 2 } }

conformanceSuite("RabbitMQ's shovel", ['rabbitmq'], () => {
  it('moves a backlog to an imported queue, whole and in order', async () => {
    const rabbit = await startRabbitMq(1)
    onTestFinished(() => rabbit.close())
    const samsa = asBroker(await startMessagingCluster({ configs: fewInternalPartitions }))
    onTestFinished(() => samsa.close())
    const [from, to] = [nodeAt(rabbit, 0), nodeAt(samsa, 0)]
    await Scene.play(rabbit, async (old) => {
      await old.publisher.assertQueue('orders', { arguments: quorum })
      await old.send('orders', bodies, { ...properties, persistent: true })
      const { body: definitions } = await manage(from, 'GET definitions')
      expect((await manage(to, 'POST definitions', definitions)).status).toBeLessThan(300)

      const [, commands = ''] = /```sh\n([^`]*set_parameter shovel[^`]*)```/.exec(page) ?? []
      const script = commands.replace('USER:PASSWORD@SAMSA:5672', `guest:guest@${to.amqp}`)
      await run('bash', ['-ec', script], { env: rabbit.commandEnv, timeoutMs: 600_000 })

      await Scene.play(samsa, async ({ consumer }) => {
        const moved = await (await consume(consumer, 'orders', { noAck: true })).has(bodies.length)
        expect(moved.map(({ content }) => String(content))).toEqual(bodies)
        expect(moved.at(-1)?.properties).toMatchObject({ ...properties, deliveryMode: 2 })
      })
      // The shovel acknowledges what Samsa has confirmed.
      const left = async () => (await manage(from, 'GET queues/%2F/orders')).body
      await expect.poll(left, { timeout: 120_000, interval: 500 }).toMatchObject({ messages: 0 })
    })
  })
})
