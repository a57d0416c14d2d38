// Small applications with Spring Boot, stomp.py, and stompjs in Chromium. They also run with
// SAMSA_TEST_TARGET=rabbitmq.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { TestBrowser } from '../../support/conformance/browser.ts'
import { installed } from '../../support/conformance/installed.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { run } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { repositoryDir } from '../../support/conformance/target.ts'
import { type Broker, nodeAt } from '../../support/rabbit/broker.ts'
import { Scene } from '../../support/rabbit/scene.ts'
import { startBroker } from '../../support/rabbit/start-broker.ts'

const timeoutMs = 600_000

const site = createServer((_, response) => response.end('<!doctype html><h1>Shop</h1>'))
let origin: string
let broker: Broker

beforeAll(async () => {
  const port = await freePort()
  await once(site.listen(port, '127.0.0.1'), 'listening')
  origin = `http://127.0.0.1:${port}`
  broker = await startBroker({ 'samsa.websocket.allowed.origins': origin })
})
afterAll(async () => {
  site.close()
  await broker?.close()
})

conformanceSuite('Spring Boot', ['spring'], () => {
  it('listens, retries, rejects, asks and commits', async () => {
    const args = [
      ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', installed('spring', '*')],
      join(repositoryDir, 'test/java/spring/Shop.java'),
      `--spring.rabbitmq.addresses=${nodeAt(broker, 0).amqp}`,
      `--shop.other-node=${nodeAt(broker, 1).amqp}`,
      '--spring.rabbitmq.publisher-confirm-type=correlated',
      '--spring.rabbitmq.publisher-returns=true',
      '--spring.rabbitmq.template.reply-timeout=60s',
      '--logging.level.root=error',
    ].flat()
    const { text } = await run('java', args, { timeoutMs })
    expect(text.match(/(?<=^sees ).*/gm), text).toEqual([
      'health: UP',
      'good: delivered',
      'shaky: redelivered',
      'bad: rejected 1',
      'confirmed: true',
      'returned: NO_ROUTE',
      'reply: tea costs 3',
      'missing: null',
      'transacted: paid',
    ])
  })
})

conformanceSuite('stomp.py', ['celery'], () => {
  it('uses queues, topics, acks, replies and transactions', async () => {
    const script = join(repositoryDir, 'test/support/rabbit/python/stomp_client.py')
    const args = [script, nodeAt(broker, 0).stomp, nodeAt(broker, 1).stomp]
    const { stdout } = await run(installed('celery', 'bin/python'), args, { timeoutMs })
    expect(stdout.toString().trim().split('\n')).toHaveLength(9)
  })
})

/** Sends each message of a topic back to its reply-to. Large texts are split over frames. */
const echo = (url: string) => `new Promise((resolve, reject) => {
  const client = new StompJs.Client({
    brokerURL: '${url}',
    connectHeaders: { login: 'guest', passcode: 'guest' },
    splitLargeFrames: true,
    onStompError: ({ body }) => reject(new Error(body)),
    onWebSocketClose: ({ code }) => reject(new Error('closed with ' + code)),
    onConnect() {
      client.watchForReceipt('ready', () => resolve(client.webSocket.protocol))
      const answer = ({ headers, body, ack }) => {
        client.publish({ destination: headers['reply-to'], body, headers: { by: headers.to } })
        ack()
      }
      client.subscribe('/topic/page.*', answer, { ack: 'client-individual', receipt: 'ready' })
    },
  })
  client.activate()
})`

conformanceSuite('stompjs in Chromium', ['chromium'], () => {
  it('answers an AMQP client over WebSocket', async () => {
    const browser = await TestBrowser.start()
    onTestFinished(() => browser.close())
    const page = await browser.load(origin)
    const path = join(repositoryDir, 'node_modules/@stomp/stompjs/bundles/stomp.umd.js')
    await page.addScriptTag({ path })
    expect(await page.evaluate(echo(nodeAt(broker, 2).stompWebSocketUrl))).toBe('v12.stomp')
    await Scene.play(broker, async (scene) => {
      const replyTo = await scene.queue()
      for (const body of ['grüß', 'x'.repeat(100_000)]) {
        await scene.send(['amq.topic', 'page.one'], [body], { replyTo, headers: { to: 'a:b' } })
        const { content, properties } = await scene.get(replyTo)
        expect([String(content), properties.headers?.by]).toEqual([body, 'a:b'])
      }
    })
    expect(browser.faults).toEqual([])
  })
})
