// The handshake, heartbeats and frames.

import { once } from 'node:events'
import { connect } from 'node:net'
import { credentials } from 'amqplib'
import { expect } from 'vitest'
import { internalsOf } from '../../../support/rabbit/amqplib-internals.ts'
import { hostAndPort, nodeAt } from '../../../support/rabbit/broker.ts'
import { consume, type Scenario, until } from '../../../support/rabbit/scene.ts'

const heartbeatBytes = 8

export function connections(scenario: Scenario): void {
  scenario('answers a wrong protocol header with the right one', async ({ broker }) => {
    const socket = connect(hostAndPort(nodeAt(broker, 0).amqp))
    await once(socket, 'connect')
    socket.write('AMQP\x00\x00\x09\x07')
    const [response] = await once(socket, 'data')
    socket.destroy()
    expect(String(response)).toBe('AMQP\x00\x00\x09\x01')
  })

  scenario('announces its limits and capabilities', async (scene) => {
    const model = await scene.connect({ path: '?frameMax=0' })
    const { channelMax, frameMax, heartbeat } = internalsOf(model)
    expect([channelMax, frameMax, heartbeat]).toEqual([2047, 131_072, 60])
    expect(model.connection.serverProperties).toMatchObject({
      product: expect.any(String),
      version: expect.stringMatching(/^4\.\d+\.\d+/),
      cluster_name: expect.any(String),
      capabilities: {
        publisher_confirms: true,
        exchange_exchange_bindings: true,
        'basic.nack': true,
        consumer_cancel_notify: true,
        'connection.blocked': true,
        consumer_priorities: true,
        authentication_failure_close: true,
        per_consumer_qos: true,
        direct_reply_to: true,
      },
    })
  })

  for (const mechanism of ['plain', 'amqplain'] as const) {
    scenario(`checks the password of ${mechanism.toUpperCase()}`, async (scene) => {
      const logIn = (password: string) =>
        scene.connect({ credentials: credentials[mechanism]('guest', password) })
      await logIn('guest')
      await expect(logIn('wrong')).rejects.toThrow(/403.*ACCESS_REFUSED - Login was refused/)
    })
  }

  scenario('is closed if its vhost is unknown', async (scene) => {
    await expect(scene.connect({ path: '/unknown' })).rejects.toThrow('got <ConnectionClose')
  })

  scenario('gets heartbeats, and is closed when silent, unless it wants none', async (scene) => {
    const without = await scene.connect({ path: '?heartbeat=0' })
    const silent = internalsOf(await scene.connect({ path: '?heartbeat=1' }))
    silent.heartbeater.clear()
    const { bytesRead } = silent.stream
    await until('the close', () => silent.stream.destroyed)
    expect(silent.stream.bytesRead).toBeGreaterThanOrEqual(bytesRead + heartbeatBytes)
    await without.createChannel()
  })

  scenario('gets frames no larger than it has asked for', async (scene) => {
    const queue = await scene.queue({}, ['x'.repeat(100_000)])
    const channel = await scene.channel({ path: '?frameMax=8192&maxFrameSize=8192' })
    const inbox = await consume(channel, queue)
    expect((await inbox.at(0)).content.length).toBe(100_000)
  })

  scenario('gets basic.cancel only if it has announced that', async (scene) => {
    const queue = await scene.queue()
    const old = await scene.channel({ clientProperties: { capabilities: {} } })
    const [untold, told] = [await consume(old, queue), await consume(scene.consumer, queue)]
    await scene.publisher.deleteQueue(queue)
    await until('basic.cancel', () => told.isCancelled)
    await old.checkExchange('amq.direct')
    expect(untold.isCancelled).toBe(false)
  })
}
