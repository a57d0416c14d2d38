// The README's examples: the start on Kubernetes, and one message that goes in by MQTT, and comes
// out by AMQP and by Kafka's protocol.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { run } from '../../support/conformance/processes.ts'
import { checkout, codeBlocksOf } from '../../support/docs/code-blocks.ts'

const blocks = codeBlocksOf('README.md')

it('shows commands of the start on Kubernetes, and lines of its manifest', () => {
  const shown = blocks.find(({ text }) => text.includes('helm install'))?.text ?? 'no block'
  const page = codeBlocksOf('docs/start/kubernetes.md').flatMap(({ text }) => text.split('\n'))
  expect(page).toEqual(expect.arrayContaining(shown.split('\n')))
  const topic = blocks.find(({ language }) => language === 'yaml')?.text ?? 'no block'
  expect(readFileSync(join(checkout, 'examples/kubernetes/start.yaml'), 'utf8')).toContain(topic)
})

it('shows lines of the example program', () => {
  const shown = blocks.find(({ language }) => language === 'js')?.text ?? 'no block'
  expect(readFileSync(join(checkout, 'examples/three-protocols.js'), 'utf8')).toContain(shown)
})

it('prints what the comments of its commands say', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'samsa-readme-'))
  const port = await freePort([10_000, 20_000])
  const [amqpPort, mqttPort] = [await freePort(), await freePort()]
  const ports = ['--port', port, '--amqp-port', amqpPort, '--mqtt-port', mqttPort].map(String)
  const dev = SamsaProcess.fromSource('dev', '--data-dir', dataDir, ...ports)
  onTestFinished(async () => {
    await dev.stop()
    rmSync(dataDir, { recursive: true, force: true })
  })
  await dev.ready()
  const env = {
    AMQP_URL: `amqp://127.0.0.1:${amqpPort}`,
    MQTT_URL: `mqtt://127.0.0.1:${mqttPort}`,
    SAMSA_BOOTSTRAP_SERVER: `127.0.0.1:${port}`,
  }
  const commands = blocks.find(({ text }) => text.includes('three-protocols.js'))?.text ?? 'false'
  const { stdout } = await run('bash', ['-ec', commands], {
    env,
    cwd: checkout,
    timeoutMs: 120_000,
  })
  const promised = [...commands.matchAll(/# ([^,\n]+)/g)].map(([, line]) => line)
  expect(stdout.toString().trim().split('\n')).toEqual(promised)
})
