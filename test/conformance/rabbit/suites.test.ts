// The suites of RabbitMQ's clients. The numbers are those that pass on RabbitMQ 4.2.5.
// They know one address, so in a cluster their connections go to the nodes in turn.

import { readFileSync } from 'node:fs'
import { devNull } from 'node:os'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { FrontDoor } from '../../support/conformance/front-door.ts'
import { goTest } from '../../support/conformance/go-tests.ts'
import { installed } from '../../support/conformance/installed.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { run } from '../../support/conformance/processes.ts'
import { ServerProcess } from '../../support/conformance/server-process.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { amqpUrl, type Broker, hostAndPort, nodeAt } from '../../support/rabbit/broker.ts'
import { startBroker } from '../../support/rabbit/start-broker.ts'

const host = '127.0.0.1'
const timeoutMs = 780_000

let broker: Broker
let door: FrontDoor | undefined
let port: number
const url = () => amqpUrl(`${host}:${port}`)

beforeAll(async () => {
  broker = await startBroker()
  const ports = broker.nodes.map(({ amqp }) => hostAndPort(amqp).port)
  port = ports.length === 1 ? (ports[0] as number) : await freePort()
  if (ports.length > 1) door = await FrontDoor.open(port, ports)
})
afterAll(async () => {
  await door?.close()
  await broker?.close()
})

async function pytest(project: string, args: readonly string[], env: Record<string, string>) {
  const all = [
    '-m',
    'pytest',
    '-q',
    '--tb=short',
    '--show-capture=no',
    '--disable-warnings',
    ...args,
  ]
  const cwd = installed('celery', project)
  return (await run(installed('celery', 'bin/python'), all, { cwd, env, timeoutMs })).text
}

function goTests(names: readonly string[]) {
  return goTest({
    moduleDir: installed('amqp091-go'),
    packageName: '.',
    pattern: `^(${names.join('|')})$`,
    env: {
      // One opens 80,000 channels, and the other needs rabbitmqctl.
      GOFLAGS: '-tags=integration -vet=off -skip=Issue136|MemoryAlarm',
      AMQP_URL: `${url()}/`,
      MANAGEMENT_URL: `http://${nodeAt(broker, 0).management}`,
    },
    timeoutMs,
  })
}

conformanceSuite('amqplib', ['amqplib'], () => {
  it('passes the tests of both its APIs', async () => {
    const options = ['--ui', 'tdd', '--reporter', 'dot', '--timeout', '20000', '--exit']
    const { text } = await run(
      installed('amqplib', 'node_modules/.bin/mocha'),
      [...options, 'test/channel_api.js', 'test/callback_api.js'],
      { cwd: installed('amqplib'), env: { URL: url() }, timeoutMs },
    )
    expect(text).toContain('59 passing')
  })
})

conformanceSuite('kombu', ['celery'], () => {
  it('passes the tests of py-amqp', async () => {
    // Those that are left out connect to a fixed port, where they expect nobody.
    const chosen = ['-o', 'python_classes=test_*', '-k', 'not test_failed and not Failover']
    const args = ['t/integration/test_py_amqp.py', ...chosen, '--timeout', '60']
    const env = { RABBITMQ_HOST: host, RABBITMQ_5672_TCP: String(port) }
    expect(await pytest('kombu', args, env)).toContain('30 passed')
  })
})

conformanceSuite('amqp091-go', ['go', 'amqp091-go'], () => {
  it('passes its tests of integration and recovery', async () => {
    const names = ['integration', 'connection', 'recovery']
      .map((name) => readFileSync(installed('amqp091-go', `${name}_test.go`), 'utf8'))
      .flatMap((text) => text.match(/(?<=^func )Test\w+/gm) ?? [])
    const first = await goTests(names)
    // Some wait only 200 ms for a message, which a busy machine can miss.
    const again = first.failed.filter((name) => names.includes(name))
    if (again.length > 0) console.warn(`failed once:\n${first.failureText}`)
    const last = again.length > 0 ? await goTests(again) : first
    expect(last.failed, last.failureText).toEqual([])
    const passed = new Set([...first.passed, ...last.passed])
    expect(names.filter((name) => passed.has(name))).toHaveLength(94)
  })
})

conformanceSuite('Celery', ['celery', 'redis'], () => {
  it('passes its tests of tasks and of inspection, with a real worker', async () => {
    const redisPort = String(await freePort())
    const settings = ['--bind', host, '--port', redisPort, '--save', '']
    const redis = new ServerProcess(installed('redis', 'bin/redis-server'), settings, devNull)
    onTestFinished(() => redis.kill9())
    await redis.ready(() => redis.stdout.includes('Ready to accept'), { what: 'Redis', timeoutMs })
    const files = ['t/integration/test_tasks.py', 't/integration/test_inspect.py']
    // Reports name other hosts. The others wait 10 ms for a log line, and fail on RabbitMQ, too.
    const chosen = ['-k', 'not report and not test_trace_log_arguments']
    const text = await pytest('celery', ['-p', 'celery.contrib.pytest', ...files, ...chosen], {
      TEST_BROKER: `${url()}//`,
      TEST_BACKEND: `redis://${host}:${redisPort}`,
      REDIS_HOST: host,
      REDIS_PORT: redisPort,
    })
    expect(text).toContain('69 passed')
  })
})
