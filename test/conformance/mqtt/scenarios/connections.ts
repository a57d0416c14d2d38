// CONNECT, client ids, keep-alive and WebSocket.

import { once } from 'node:events'
import { expect } from 'vitest'
import { createWebSocketStream, WebSocket } from 'ws'
import { host, user } from '../../../support/mqtt/broker.ts'
import { numbers, type Scenario, type Scene } from '../../../support/mqtt/scene.ts'

export function connections(scenario: Scenario): void {
  scenario(
    'closes a silent connection, and sends its will',
    { 4: '3.1.2-24', 5: '3.1.2-22 3.2.2-22' },
    async (scene) => {
      const watcher = await scene.subscriber()
      const startMs = performance.now()
      const client = await scene.connect({ keepalive: 2, will: { topic: '~', payload: 'gone' } })
      await scene.isDisconnected(client, 0x8d)
      // A busy machine can only make it later.
      expect(performance.now() - startMs).toBeGreaterThan(2_000)
      await scene.receives(watcher, ['gone'])
    },
  )

  scenario(
    'answers CONNECT first and once, then what came with it',
    {
      3: '',
      4: '3.1.4-4 3.2.0-1 3.12.4-1 7.1.1-1',
      5: '3.1.4-5 3.2.0-1..2 3.2.2-1 3.12.4-1 4.2.0-1',
    },
    async (scene) => {
      const client = scene.open()
      const subscriptions = [{ topic: scene.root, qos: 0 as const }]
      client.send(
        scene.connectPacket(),
        { cmd: 'subscribe', messageId: 9, subscriptions },
        client.message('~', 'a', { qos: 0 }),
      )
      await client.next('connack')
      expect([...Buffer.concat(client.chunks).subarray(2, 4)]).toEqual([0, 0])
      await client.next('suback')
      expect(await client.hold()).toMatchObject({ payload: 'a' })
      expect(await client.ping()).toEqual([])
    },
  )

  scenario(
    'publishes what came just before DISCONNECT and the close',
    { 4: '', 5: '' },
    async (scene) => {
      const [watcher, client] = [
        await scene.subscriber(),
        await scene.connect({ will: { topic: '~', payload: 'gone' } }),
      ]
      client.send(...numbers(50).map((one) => client.message('~', one, { qos: 0 })), {
        cmd: 'disconnect',
      })
      await client.drop()
      await scene.receives(watcher, numbers(50))
    },
  )

  scenario(
    'reads every field of CONNECT',
    { 3: '', 4: '3.1.3-1 3.1.3-5', 5: '3.1.3-1 3.1.3-5' },
    async (scene) => {
      const watcher = await scene.subscriber()
      const logIn = { username: user.username, password: Buffer.from(user.password) }
      const will = { topic: '~', payload: 'gone' }
      await (await scene.connect({ clientId: '~09azAZ09azAZ09a', will, ...logIn })).drop()
      await scene.receives(watcher, ['gone'])
    },
  )

  scenario(
    'gives clients without an id different ones',
    { 4: '3.1.3-6', 5: '3.1.3-6' },
    async (scene) => {
      const clients = [await scene.connect({ clientId: '' }), await scene.connect({ clientId: '' })]
      for (const client of clients) await scene.receives(client, [])
    },
  )

  scenario('resumes a session by its assigned id', { 5: '3.1.3-7 3.2.2-16' }, async (scene) => {
    const { connack } = await scene.resume({ clientId: '', clean: true })
    const clientId = String(connack.properties?.assignedClientIdentifier)
    expect((await scene.resume({ clientId })).connack.sessionPresent).toBe(true)
  })

  scenario(
    'announces no missing feature, and nothing that was not asked for',
    { 5: '3.1.2-28 4.12.0-6' },
    async (scene) => {
      const { properties = {} } = (await scene.connect({ keepalive: 600 })).connack
      expect(Object.values(properties)).not.toContain(false)
      for (const name of [
        'maximumQoS',
        'serverKeepAlive',
        'responseInformation',
        'authenticationMethod',
      ]) {
        expect(properties).not.toHaveProperty(name)
      }
    },
  )

  scenario(
    'closes the older connection of a client id',
    { 3: '', 4: '3.1.4-2', 5: '3.1.4-3 3.14.2-2 3.14.4-1..2' },
    async (scene) => {
      let older = await scene.connect({ clientId: '~' })
      for (const isPersistent of [false, true, true, false]) {
        const newer = await scene.connect({ clientId: '~', isPersistent })
        await scene.isDisconnected(older, 0x8e)
        await scene.receives(newer, [])
        older = newer
      }
    },
  )
}

export function webSockets(scenario: Scenario): void {
  const mosquitto = 'is built without WebSocket'
  const open = async (scene: Scene) => {
    const socket = new WebSocket(`ws://${host}:${scene.broker.ports[0]}/mqtt`, ['other', 'mqtt'])
    await once(socket, 'open')
    return { socket, client: scene.open(createWebSocketStream(socket)) }
  }

  scenario(
    'reads packets that span frames or share one',
    { 4: '6.0.0-2 6.0.0-4', 5: '6.0.0-2 6.0.0-4', mosquitto },
    async (scene) => {
      const { socket, client } = await open(scene)
      expect(socket.protocol).toBe('mqtt')
      for (const byte of client.encode(scene.connectPacket())) client.send(Buffer.of(byte))
      await client.next('connack')
      await client.subscribe('~')
      client.send(...numbers(3).map((one) => client.message('~', one, { qos: 0 })))
      await scene.receives(client, numbers(3))
    },
  )

  scenario(
    'sends binary frames, and closes after a text frame',
    { 4: '6.0.0-1', 5: '6.0.0-1', mosquitto },
    async (scene) => {
      const { socket, client } = await open(scene)
      client.send(scene.connectPacket())
      expect(await once(socket, 'message')).toEqual([expect.anything(), true])
      socket.send(client.encode(client.message('~', 'a')), { binary: false })
      expect((await client.closed()).map(({ cmd }) => cmd)).not.toContain('puback')
    },
  )
}
