// `npm run bench -- mqtt`: Samsa beside Mosquitto, under the load of test/go/mqttload. Samsa stores
// every message before it is acknowledged or delivered; Mosquitto keeps them in memory.

import { pbkdf2Sync, randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { cacheDir, goModuleDir } from '../test/support/conformance/target.ts'
import { waitFor } from '../test/support/conformance/wait.ts'
import { KafkaClient } from '../test/support/kafka-client.ts'
import type { Broker } from '../test/support/mqtt/broker.ts'
import { startMosquitto } from '../test/support/mqtt/mosquitto.ts'
import { asBroker, startMqttCluster } from '../test/support/mqtt/start-broker.ts'
import { chosen, printMachine } from './micro.ts'
import { cpuTime, memory, sumCpu } from './process-stats.ts'
import { run, startDialog } from './processes.ts'
import { printMedians } from './rounds.ts'

const help = `Samsa and Mosquitto 2.0.20 side by side, in MQTT 5.0. Each row gets a new broker.

Usage: npm run bench -- mqtt [options]

  --rows NAME,...     by default all:
    in                many publishers at QoS 1 to one subscriber
    out               one publisher at QoS 0 to many subscribers
    steady            as "in", at a fixed rate
    idle              memory of connections with a subscription each; their return after a restart
    retained          retained messages to one subscriber with a wildcard
  --systems NAME,...  samsa, mosquitto (default both)
  --nodes N           of Samsa (default 1)
  --seconds N         of each measurement, after as many to warm up or settle (default 10)
  --rounds N          measurements of one load, whose medians are shown (default 3)
  --clients N         the many (default 1000)
  --window N          unacknowledged messages of a publisher (default 1)
  --rate N            the fixed rate, in messages a second (default 2000)
  --bytes N           size of a payload (default 100)
  --persistent        sessions outlive their connections
  --connections N     idle ones (default 15000; see ulimit -n)
  --users N           of the idle connections, with passwords (default: one for each)
  --retained N        messages (default 40000)

A broker that uses much less than a core was not the limit. Data goes to TMPDIR.`

const { values: options } = parseArgs({
  options: {
    rows: { type: 'string', default: 'in,out,steady,idle,retained' },
    systems: { type: 'string', default: 'samsa,mosquitto' },
    nodes: { type: 'string', default: '1' },
    seconds: { type: 'string', default: '10' },
    rounds: { type: 'string', default: '3' },
    clients: { type: 'string', default: '1000' },
    window: { type: 'string', default: '1' },
    rate: { type: 'string', default: '2000' },
    bytes: { type: 'string', default: '100' },
    persistent: { type: 'boolean', default: false },
    connections: { type: 'string', default: '15000' },
    users: { type: 'string' },
    retained: { type: 'string', default: '40000' },
    help: { type: 'boolean', default: false },
  },
})
const { clients, connections, users = connections } = options
const spanMs = 1_000 * Number(options.seconds)
const program = join(cacheDir, 'mqtt/load')

/** A user's password is its name. */
const systems = {
  async samsa(names: readonly string[]): Promise<Broker> {
    const configs = { 'samsa.sasl.plain.without.tls.enable': 'true' }
    const cluster = await startMqttCluster({ nodes: Number(options.nodes), configs })
    const client = await KafkaClient.connect({ port: cluster.port })
    for (let at = 0; at < names.length; at += 500) {
      const upsertions = names.slice(at, at + 500).map((name) => {
        const [salt, iterations] = [randomBytes(16), 4_096]
        const saltedPassword = pbkdf2Sync(name, salt, iterations, 32, 'sha256')
        return { name, mechanism: 1, iterations, salt, saltedPassword }
      })
      const { results } = await client.send('alterUserScramCredentials', 0, {
        deletions: [],
        upsertions,
      })
      const refused = results.find(({ errorCode }) => errorCode !== 0)
      if (refused !== undefined) throw new Error(`${refused.user}: ${refused.errorMessage}`)
    }
    await client.close()
    return asBroker(cluster)
  },
  mosquitto: (names: readonly string[]) =>
    startMosquitto({
      hasRights: false,
      users: names.map((name) => ({ username: name, password: name })),
    }),
}

type Counter = 'logIns' | 'acknowledged' | 'received' | 'lost'
type Report = Record<Counter | 'pid' | 'seconds' | 'p50Ms' | 'p99Ms', number>
type Flags = Readonly<Record<string, string | number>>

function startLoad(broker: Broker, flags: Flags) {
  const { bytes, window, persistent } = options
  const all = { ports: broker.ports.join(), bytes, window, persistent, ...flags }
  const load = startDialog(
    program,
    Object.entries(all).map(([name, value]) => `-${name}=${value}`),
  )
  const report = async () => {
    load.say('')
    return JSON.parse(await load.waitFor(/^{/)) as Report
  }
  const reaches = (counter: Counter, count: number) =>
    waitFor(() => report().then((now) => now[counter] >= count && now), {
      what: `${count} ${counter}`,
      timeoutMs: 600_000,
    })
  return { report, reaches, kill: load.kill }
}

function cpuOf(pids: readonly number[]): number {
  const { userSeconds, systemSeconds } = sumCpu(pids.map(cpuTime))
  return userSeconds + systemSeconds
}

function residentMb(broker: Broker): number {
  return broker.pids().reduce((sum, pid) => sum + memory(pid).residentMb, 0)
}

async function* flow(broker: Broker, flags: Flags) {
  const load = startLoad(broker, flags)
  const sample = async () => {
    await delay(spanMs)
    const report = await load.report()
    return { ...report, cpu: cpuOf(broker.pids()), loadCpu: cpuOf([report.pid]) }
  }
  await load.reaches('received', 1)
  let before = await sample()
  for (let round = 0; round < Number(options.rounds); round++) {
    const now = await sample()
    const rate = (of: keyof typeof now) => (now[of] - before[of]) / (now.seconds - before.seconds)
    yield [
      `${Math.round(rate('received'))} deliveries/s`,
      `${now.lost} lost`,
      `${((1e6 * rate('cpu')) / rate('received')).toFixed(2)} CPU-µs each`,
      `${rate('cpu').toFixed(2)} cores (the load ${rate('loadCpu').toFixed(2)})`,
      `p50 ${now.p50Ms.toFixed(1)} ms, p99 ${now.p99Ms.toFixed(1)} ms`,
      `${Math.round(residentMb(broker))} MB`,
    ].join(', ')
    before = now
  }
  load.kill()
}

async function* idle(broker: Broker) {
  const settled = async (count: number) => {
    const load = startLoad(broker, { idle: count, users })
    await load.reaches('logIns', count)
    await delay(spanMs)
    return { ...load, mb: residentMb(broker) }
  }
  // Connections would otherwise reuse the memory that the creation of the users has left.
  await broker.restart()
  // A node loads MQTT for its first client.
  const few = await settled(broker.ports.length)
  few.kill()
  const count = Number(connections)
  const all = await settled(count)
  const eachKb = (1_024 * (all.mb - few.mb)) / count
  yield `${eachKb.toFixed(1)} KB resident for each of ${count}, ${Math.round(all.mb)} MB in all`
  const stopped = await all.report()
  await broker.restart()
  const started = await all.report()
  const loadCpu = cpuOf([started.pid])
  const back = await all.reaches('logIns', stopped.logIns + count)
  yield [
    `restarted in ${(started.seconds - stopped.seconds).toFixed(1)} s`,
    `all back ${(back.seconds - started.seconds).toFixed(1)} s later as ${users} users`,
    `${cpuOf(broker.pids()).toFixed(1)} CPU-s`,
    `the load ${(cpuOf([back.pid]) - loadCpu).toFixed(1)}`,
  ].join(', ')
  all.kill()
}

async function* retained(broker: Broker) {
  const count = Number(options.retained)
  const writer = startLoad(broker, { publishers: 20, window: 20, retained: count })
  await writer.reaches('acknowledged', count)
  writer.kill()
  const reader = startLoad(broker, { subscribers: 1 })
  const { received, seconds } = await reader.reaches('received', count)
  yield `${received} names in ${seconds.toFixed(2)} s, ${Math.round(residentMb(broker))} MB`
  reader.kill()
}

const rows: Record<string, (broker: Broker) => AsyncGenerator<string>> = {
  in: (broker) => flow(broker, { publishers: clients, subscribers: 1 }),
  out: (broker) => flow(broker, { publishers: 1, subscribers: clients, qos: 0, ahead: 200 }),
  steady: (broker) => flow(broker, { publishers: clients, subscribers: 1, rate: options.rate }),
  idle,
  retained,
}

if (options.help) console.log(help)
else {
  await run('go', ['build', '-C', goModuleDir, '-buildvcs=false', '-o', program, './mqttload'])
  printMachine()
  for (const row of options.rows.split(',')) {
    const measure = chosen(rows, row)
    const names = Array.from(
      { length: row === 'idle' ? Number(users) : 1 },
      (_, at) => `device${at}`,
    )
    console.log(row)
    for (const system of options.systems.split(',')) {
      const broker = await chosen(systems, system)(names)
      try {
        printMedians(system, await Array.fromAsync(measure(broker)))
      } finally {
        await broker.close()
      }
    }
  }
}
