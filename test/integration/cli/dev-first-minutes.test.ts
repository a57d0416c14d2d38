// `samsa dev` for a newcomer: in a terminal, with --demo, and in a browser on the management port.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { get } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { startTestNode } from '../../support/node.ts'

vi.setConfig({ testTimeout: 240_000 })
const patience = { timeout: 90_000, interval: 250 }
const allOffsets = [0, 5_000, 10_000, 15_000, 20_000].flatMap((at) => [at, at + 1, at + 2])

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-first-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

async function inTerminal(dataDir: string, ...args: string[]): Promise<SamsaProcess> {
  const main = 'test/support/cli/terminal-main.ts'
  const dev = new SamsaProcess(process.execPath, main, 'dev', '--data-dir', dataDir, ...args)
  onTestFinished(async () => void (await dev.stop()))
  await expect.poll(() => dev.stdout + dev.stderr, patience).toContain('Ctrl-C')
  return dev
}

function visit(port: number, path: string, accept: string) {
  return new Promise<object>((resolve, reject) => {
    // As by a link on another site, which the API itself refuses.
    const site = path === '/' && accept.startsWith('text/html') ? 'cross-site' : 'none'
    const sent = { accept, 'sec-fetch-site': site }
    get({ host: '127.0.0.1', port, path, headers: sent, agent: false }, (response) => {
      const { statusCode: status, headers } = response
      const reply = { status, type: headers['content-type'], location: headers.location }
      response.toArray().then((chunks) => resolve({ ...reply, body: chunks.join('') }), reject)
    }).on('error', reject)
  })
}

it('in a terminal prints its addresses and then readable warnings, with 3 nodes', async () => {
  const dataDir = newFolder()
  const port = await freePort([...allOffsets.slice(1), 3, 4, 5])
  const args = ['--nodes=3', `--port=${port}`, `--management-port=${port + 3}`]
  const dev = await inTerminal(dataDir, ...args)
  const consoleUrl = `http://127.0.0.1:${port + 5_000}/`
  expect(dev.stdout).toMatch(new RegExp(`^ +Console +${consoleUrl}$`, 'm'))
  expect(dev.stdout).toContain(join(dataDir, 'dev.log'))
  expect(dev.stdout.split('\n').length).toBeLessThan(16)
  expect(await visit(port + 4, '/', 'text/html')).toMatchObject({
    status: 302,
    location: consoleUrl,
  })
  await samsaOutput(port, ['topic', 'create', 'orders'])

  for (const id of [1, 3]) {
    process.kill(Number(readFileSync(join(dataDir, `node-${id}`, 'pid'), 'utf8')), 'SIGKILL')
  }
  await expect.poll(() => dev.stderr, patience).toMatch(/^\d\d:\d\d:\d\d .*warning.*: node 2: /m)
  expect(dev.stderr).toContain('node 3 has stopped')
  expect(dev.stdout + dev.stderr).not.toContain('"level"')
  expect(readFileSync(join(dataDir, 'dev.log'), 'utf8')).toContain('node-2 | {"level":"info"')

  const status = await runSamsaAt(port + 1, ['cluster', 'status'])
  expect(status.code).toBe(1)
  expect(status.stderr).toMatch(/no majority.*node 2 answers; nodes 1, 3 do not/)
  expect(status.stdout).toMatch(/^ +1 +down.*\n +2 +up.*\n +3 +down/m)
})

it('--demo fills the cluster, and continues after a restart', async () => {
  const dataDir = newFolder()
  for (let start = 1; start <= 2; start++) {
    const port = await freePort([5_000, 10_000, 20_000])
    const dev = await inTerminal(dataDir, '--demo', `--port=${port}`)
    const json = async (line: string) =>
      JSON.parse(await samsaOutput(port, [...line.split(' '), '--json']))
    const eventually = (line: string) => expect.poll(() => json(line), patience)
    const connected = { connection: { nodeId: 1 }, subscriptions: [{}] }
    await eventually('mqtt clients').toMatchObject([connected, connected, connected])
    await eventually('group list *.analytics *.shipping -l').toMatchObject([
      { groupId: 'demo.analytics', state: 'Stable', lag: expect.toSatisfy((lag) => lag > 100) },
      { groupId: 'demo.shipping', state: 'Stable', lag: expect.toSatisfy((lag) => lag < 100) },
    ])
    await eventually('queue list').toMatchObject([
      { name: 'demo.emails', consumers: 1 },
      { name: 'demo.emails.dead', messagesReady: expect.toSatisfy((count) => count >= start) },
    ])
    expect(await json('schema list')).toMatchObject([{ version: 2 }, { version: 1 }])
    const next = await json('consume demo.orders -o end -n 1 -q')
    expect(next.valueJson).toHaveProperty('express')
    expect(await samsaOutput(port, ['consume', 'demo.telemetry', '-e'])).toContain('celsius')
    expect(await samsaOutput(port, ['consume', 'mqtt', '-e'])).toBe('')
    expect(await dev.stop()).toBe(0)
    expect(dev.stderr).toBe('')
  }
})

it("--demo leaves a user's topic of the same name alone, with --port 0", async () => {
  const dataDir = newFolder()
  const portOf = ({ stdout }: SamsaProcess) => Number(/Kafka +127.0.0.1:(\d+)/.exec(stdout)?.[1])
  const plain = await inTerminal(dataDir, '--port=0')
  await samsaOutput(portOf(plain), ['produce', 'demo.orders'], { input: 'mine\n' })
  await plain.stop()
  const dev = await inTerminal(dataDir, '--port=0', '--demo')
  await expect.poll(() => dev.stderr, patience).toContain("topic demo.orders is not the demo's own")
  expect(await samsaOutput(portOf(dev), ['consume', 'demo.*', '-e'])).toBe('mine\n')
  expect(await samsaOutput(portOf(dev), ['topic', 'list', 'demo*'])).toBe('demo.orders\n')
})

it('a management port without a console has a page for browsers, and JSON for others', async () => {
  const node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,MANAGEMENT://127.0.0.1:0',
    'advertised.listeners=PLAINTEXT://127.0.0.1:0',
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,MANAGEMENT:PLAINTEXT',
    'samsa.listener.protocol.map=MANAGEMENT:management',
  ])
  onTestFinished(() => node.close())
  const port = node.portOf('MANAGEMENT')
  const html = 'text/html; charset=utf-8'
  const type = 'application/json'
  const body = expect.stringContaining('samsa console')
  expect(await visit(port, '/', 'text/html,*/*')).toMatchObject({ type: html, body })
  expect(await visit(port, '/', '*/*')).toMatchObject({ status: 404, type })
  expect(await visit(port, '/api/overview', html)).toMatchObject({ status: 401, type })
})
