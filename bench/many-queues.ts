// The memory of one node with many durable queues of AMQP clients, each with one byte in it: while
// they rest, with a consumer on each, and after a restart. See --help.

import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import amqp from 'amqplib'
import { firstResponse } from './first-response.ts'
import { cpuTime } from './process-stats.ts'
import { otherPorts, samsaConfig, systems } from './systems.ts'

const help = `Usage: node bench/many-queues.ts [options]

  --queues N       (1000)
  --main FILE      cli/main.js of another build of Samsa
  --port P         the node's Kafka port; it also uses P+100, P+200, P+300 and P+400 (12000)
  --data-dir DIR   (bench/data)

The node gets this command's SAMSA_MEMORY_LIMIT.`

const { values: options } = parseArgs({
  options: {
    help: { type: 'boolean', default: false },
    queues: { type: 'string', default: '1000' },
    main: { type: 'string' },
    port: { type: 'string', default: '12000' },
    'data-dir': { type: 'string', default: 'bench/data' },
  },
})
const [port, count] = [Number(options.port), Number(options.queues)]
const amqpPort = port + 400
/** Not counted: they create the internal topics and load the code. */
const firstQueues = 20
/** Forces a collection, so that garbage does not count as memory of the queues. */
const collectOnSignal = "process.on('SIGUSR2', () => gc({ type: 'major', flavor: 'last-resort' }))"
const settleMs = 5_000

async function usageOf(pid: number) {
  await delay(settleMs)
  process.kill(pid, 'SIGUSR2')
  await delay(settleMs)
  const metrics = await (await fetch(`http://127.0.0.1:${otherPorts(port).http}/metrics`)).text()
  const { userSeconds, systemSeconds } = cpuTime(pid)
  const proc = (file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8')
  return {
    'anonymous KiB': Number(/^RssAnon:\s+(\d+)/m.exec(proc('status'))?.[1]),
    "KiB of the broker's heap": Number(/^process_heap_bytes (.+)$/m.exec(metrics)?.[1]) / 1024,
    'open files': readdirSync(`/proc/${pid}/fd`).length,
    mappings: proc('maps').split('\n').length,
    'CPU-ms': (userSeconds + systemSeconds) * 1000,
  }
}

type Usage = Awaited<ReturnType<typeof usageOf>>

function report(title: string, before: Usage, after: Usage): void {
  const each = Object.entries(after).map(
    ([name, value]) => `${((value - before[name as keyof Usage]) / count).toFixed(1)} ${name}`,
  )
  const allMiB = (after['anonymous KiB'] / 1024).toFixed(0)
  console.log(`${title}: ${allMiB} MiB in all; each ${each.join(', ')}`)
}

async function fill(channel: amqp.ConfirmChannel, prefix: string, queues: number): Promise<void> {
  for (let index = 0; index < queues; index++) {
    await channel.assertQueue(`${prefix}-${index}`)
    channel.sendToQueue(`${prefix}-${index}`, Buffer.from('x'), { persistent: true })
    await channel.waitForConfirms()
  }
}

async function run(): Promise<void> {
  const dir = join(options['data-dir'], 'many-queues')
  rmSync(dir, { recursive: true, force: true })
  mkdirSync(dir, { recursive: true })
  const nodeFlags = ['--import', `data:text/javascript,${collectOnSignal}`]
  const paths = { port, dir, nodeFlags, main: options.main }
  await systems.samsa.prepare(paths)
  const settings = [
    `listeners=PLAINTEXT://127.0.0.1:${port},AMQP://127.0.0.1:${amqpPort}`,
    'samsa.listener.protocol.map=AMQP:amqp',
    'samsa.guest.enable=true',
  ]
  appendFileSync(samsaConfig(paths, 1), `\n${settings.join('\n')}\n`)
  let [server] = systems.samsa.start(paths)
  try {
    await firstResponse(port, server.assertRuns)
    const connection = await amqp.connect(`amqp://127.0.0.1:${amqpPort}?heartbeat=0`)
    const channel = await connection.createConfirmChannel()
    await fill(channel, 'first', firstQueues)
    const before = await usageOf(server.pid)
    await fill(channel, 'tenant', count)
    report(`${count} queues`, before, await usageOf(server.pid))
    for (let index = 0; index < count; index++)
      await new Promise((resolve, reject) => {
        channel.consume(`tenant-${index}`, resolve).catch(reject)
      })
    report('with consumers', before, await usageOf(server.pid))
    await connection.close()
    await server.stop()
    ;[server] = systems.samsa.start(paths)
    await firstResponse(port, server.assertRuns)
    report('after a restart', before, await usageOf(server.pid))
  } finally {
    await server.stop()
    rmSync(dir, { recursive: true, force: true })
  }
}

if (options.help) console.log(help)
else await run()
