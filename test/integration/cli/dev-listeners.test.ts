// `samsa dev` for clients of other protocols: the addresses that it prints, and web pages.

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'amqplib'
import { connectAsync } from 'mqtt'
import { expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { runSamsa } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { WireClient } from '../../support/rocketmq/wire-client.ts'

const patient = { timeout: 60_000 }

it('serves guest, and a web page once its origin is allowed', { timeout: 120_000 }, async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'samsa-dev-'))
  const port = await freePort([1, 2, 3, 4, 5, 10_000, 20_000])
  const names = ['', 'amqp-', 'management-', 'stomp-', 'mqtt-', 'rocketmq-']
  const ports = names.map((one, at) => `--${one}port=${port + at}`)
  const dev = SamsaProcess.fromSource('dev', '--data-dir', dataDir, ...ports)
  onTestFinished(async () => {
    await dev.stop()
    rmSync(dataDir, { recursive: true })
  })
  await expect.poll(() => dev.stdout + dev.stderr, patient).toMatch(/^grpc: .*\n/m)
  expect(dev.stdout).toContain(`grpc: 127.0.0.1:${port + 10_000}\n`)

  const amqp = await connect(/^amqp: (.*)$/m.exec(dev.stdout)?.[1] ?? 'not printed:')
  await amqp.close()
  const mqtt = await connectAsync(/^mqtt: (.*)$/m.exec(dev.stdout)?.[1] ?? 'not printed:')
  await mqtt.endAsync()
  const nameServer = /^rocketmq: (.*)$/m.exec(dev.stdout)?.[1] ?? 'not printed:'
  const rocketMq = await WireClient.connect(nameServer)
  const route = await rocketMq.call('GET_ROUTEINFO_BY_TOPIC', { topic: 'TBW102' })
  expect(route.body.toString()).toContain(`"127.0.0.1:${port + 5}"`)
  rocketMq.close()
  const headers = { authorization: `Basic ${btoa('guest:guest')}` }
  const me = await fetch(`http://127.0.0.1:${port + 2}/api/whoami`, { headers })
  expect(await me.json()).toMatchObject({ name: 'guest' })

  const origin = 'http://localhost:3000'
  const visit = () => once(new WebSocket(`ws://127.0.0.1:${port + 3}/ws`, { origin }), 'open')
  await expect(visit()).rejects.toThrow('403')
  await expect.poll(() => dev.stderr, patient).toContain(`the origin ${origin} is not allowed`)
  const allow = ['config', 'set', '--all-brokers', `samsa.websocket.allowed.origins=${origin}`]
  expect(await runSamsa([...allow, '-b', `127.0.0.1:${port}`])).toMatchObject({ code: 0 })
  await expect.poll(visit, patient).toEqual([])
  expect(await dev.stop()).toBe(0)
})
