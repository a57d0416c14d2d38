// Mosquitto's commands and bridges, and MQTT.js in Chromium.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { TestBrowser } from '../../support/conformance/browser.ts'
import { installed } from '../../support/conformance/installed.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir, targetIsMosquitto } from '../../support/conformance/target.ts'
import { type Broker, host, user } from '../../support/mqtt/broker.ts'
import { startMosquitto } from '../../support/mqtt/mosquitto.ts'
import { numbers, Scene } from '../../support/mqtt/scene.ts'
import {
  accessConfigs,
  asBroker,
  samsaAt,
  startBroker,
  startMqttCluster,
} from '../../support/mqtt/start-broker.ts'

const site = createServer((_, response) => response.end('<!doctype html><h1>Home</h1>'))
let origin: string
let broker: Broker

beforeAll(async () => {
  const port = await freePort()
  await once(site.listen(port, host), 'listening')
  origin = `http://${host}:${port}`
  broker = await startBroker({ 'samsa.websocket.allowed.origins': origin })
})
afterAll(async () => {
  site.close()
  await broker?.close()
})

async function mosquitto(tool: 'pub' | 'sub', args: string, input = ''): Promise<string> {
  const all = `-h ${host} -p ${broker.ports.at(tool === 'pub' ? 0 : -1)} ${args}`.split(' ')
  return (await run(installed('mosquitto', `bin/mosquitto_${tool}`), all, { input })).text
}

conformanceSuite('mosquitto_pub and mosquitto_sub', ['mosquitto'], () => {
  it.each(['mqttv31', 'mqttv311', 'mqttv5'])(
    'pass lines through a session in %s',
    async (version) => {
      const common = `-V ${version} -t ${version} -q 2 -u ${user.username} -P ${user.password}`
      const lines = `${numbers(50).join('\n')}\n`
      await mosquitto('sub', `${common} -c -i ${version} -E`)
      await mosquitto('pub', `${common} -l`, lines)
      expect(await mosquitto('sub', `${common} -c -i ${version} -C 50`)).toBe(lines)
    },
  )

  it('pass a retained message with their defaults', async () => {
    await mosquitto('pub', '-t home/hall -m 21.5 -r')
    expect(await mosquitto('sub', '-t home/# -v -C 1')).toBe('home/hall 21.5\n')
  })

  it('report a wrong password', async () => {
    await expect(mosquitto('pub', `-t a -n -u ${user.username} -P wrong`)).rejects.toThrow(
      'not authorised',
    )
  })
})

conformanceSuite('a bridge of Mosquitto', ['mosquitto'], () => {
  it.runIf(!targetIsMosquitto())(
    'works with the rights that guides/migrate-from-mosquitto.md names',
    async () => {
      const configs = { ...accessConfigs, 'super.users': 'User:ANONYMOUS' }
      const cluster = await startMqttCluster({ configs })
      onTestFinished(() => cluster.close())
      const allow = (right: string) =>
        samsaAt(cluster, `acl add --principal User:* --mqtt ${right}`)
      await allow('home/# --operation All')
      await allow('$SYS/broker/connection/%c/state --operation Write')
      const hub = asBroker(cluster)
      await new Scene(hub, 4).play(async (atHub) => {
        const state = await atHub.subscriber('$SYS/broker/connection/+/state')
        const up = await atHub.subscriber('home/up')
        await atHub.publish('home/down', 'on', { retain: true })
        const lines = [
          'connection hub',
          `address ${host}:${hub.ports[0]}`,
          `remote_username ${user.username}`,
          `remote_password ${user.password}`,
          'topic home/# both 1',
        ]
        const edge = await startMosquitto({ hasRights: false, lines })
        onTestFinished(() => edge.close())
        expect(String((await state.next('publish')).payload)).toBe('1')
        await new Scene(edge, 4).play(async (atEdge) => {
          const down = await atEdge.subscriber('home/down')
          expect(String((await down.next('publish')).payload)).toBe('on')
          await atEdge.publish('home/up', '21.5')
          expect(String((await up.next('publish')).payload)).toBe('21.5')
        })
        await edge.close()
        expect(String((await state.next('publish')).payload)).toBe('0')
      })
    },
  )
})

const echo = (url: string) => `(async () => {
  const will = { topic: 'page/state', payload: 'gone' }
  const client = await mqtt.connectAsync('${url}', { protocolVersion: 5, will }, false)
  client.on('message', (_, payload, { properties: { responseTopic, correlationData } }) => {
    client.publish(responseTopic, payload, { qos: 2, properties: { correlationData } })
  })
  await client.subscribeAsync('page/requests', { qos: 2 })
})()`

conformanceSuite('MQTT.js in Chromium', ['chromium'], () => {
  it.runIf(!targetIsMosquitto())('answers requests, and leaves a will', async () => {
    const browser = await TestBrowser.start()
    onTestFinished(() => browser.close())
    const page = await browser.load(origin)
    await page.addScriptTag({ path: join(repositoryDir, 'node_modules/mqtt/dist/mqtt.min.js') })
    await page.evaluate(echo(`ws://${host}:${broker.ports.at(-1)}`))
    await new Scene(broker, 5).play(async (scene) => {
      const client = await scene.subscriber('page/state')
      const correlationData = Buffer.of(0, 255)
      for (const payload of ['a', 'x'.repeat(200_000)]) {
        const properties = { responseTopic: 'page/state', correlationData }
        await scene.publish('page/requests', payload, { qos: 2, properties })
        await scene.receives(client, [{ payload, properties: { correlationData } }])
      }
      expect(browser.faults).toEqual([])
      await page.close()
      await scene.receives(client, ['gone'])
    })
  })
})
