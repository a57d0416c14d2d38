// `node bench/console-memory.ts`: the console's memory use while ten users, each with their own
// log-in, view 5,000 topics and 1,000 groups; and while one sends requests as fast as possible.

import { type ChildProcess, spawn } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { readClientConfig } from '../cli/command/client-config.ts'
import { parseAddresses } from '../kafka-client/addresses.ts'
import { Cluster } from '../kafka-client/cluster.ts'
import { resetOffsets } from '../kafka-client/groups/groups.ts'
import { createTopics } from '../kafka-client/topics/topics.ts'
import { logIns, passwordOf } from '../test/support/conformance/log-ins.ts'
import { freePort } from '../test/support/conformance/ports.ts'
import { administrator, SecuredCluster } from '../test/support/conformance/secured-cluster.ts'
import { memory } from './process-stats.ts'

const topics = 5_000
const groups = 1_000
const people = 10
const lookMs = 60_000
const pauseMs = 1_000
const user = logIns.find(({ mechanism }) => mechanism === 'SCRAM-SHA-512') ?? administrator

const help = `The console's memory with ten users, 5,000 topics and 1,000 groups.

Usage: node bench/console-memory.ts [--built]

  --built    measures dist/, as it ships, instead of the source`

const { values } = parseArgs({
  options: {
    built: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})

async function main(): Promise<void> {
  const cluster = await SecuredCluster.start()
  try {
    await fill(cluster)
    const port = await freePort()
    const server = openConsole(cluster, port)
    try {
      await measure(`http://127.0.0.1:${port}`, server.pid ?? 0)
    } finally {
      server.kill()
    }
  } finally {
    await cluster.close()
  }
}

async function fill(cluster: SecuredCluster): Promise<void> {
  // Lets the user see the cluster's state, as an administrator would.
  const principal = ['--principal', user.principal]
  await cluster.administer(['acl', 'add', '--on-cluster', '--operation', 'Describe', ...principal])
  const client = new Cluster({
    bootstrap: parseAddresses(cluster.credentialsOf(administrator).bootstrap),
    requestTimeoutMs: 120_000,
    signal: new AbortController().signal,
    security: await readClientConfig(cluster.configFileOf(administrator)),
  })
  const names = Array.from({ length: topics }, (_, n) => `${user.name}-topic-${n}`)
  const one = { partitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  for (let from = 0; from < topics; from += 200) {
    const some = names.slice(from, from + 200).map((name) => ({ ...one, name }))
    await createTopics(client, some, false)
  }
  for (let n = 0; n < groups; n++) {
    const read = [0, 1, 2].map((at) => ({ topic: names[n + at] ?? '', partition: 0, offset: 0 }))
    await resetOffsets(client, `${user.name}-group-${n}`, read)
  }
  client.close()
}

function openConsole(cluster: SecuredCluster, port: number): ChildProcess {
  const program = values.built ? 'dist/cli/main.js' : 'cli/main.ts'
  const { bootstrap } = cluster.credentialsOf(user)
  const which = ['--bootstrap-server', bootstrap, '--command-config', cluster.configFileOf(user)]
  const args = ['console', ...which, '--log-in', '--listen', `127.0.0.1:${port}`]
  return spawn(process.execPath, ['--expose-gc', program, ...args], { stdio: 'inherit' })
}

async function measure(url: string, pid: number): Promise<void> {
  const cookies: string[] = []
  while (cookies.length < people) {
    const cookie = await logIn(url).catch(() => undefined)
    if (cookie === undefined) await delay(pauseMs)
    else cookies.push(cookie)
  }
  report('logged in', pid)
  const views = [
    '/api/overview',
    '/api/topics',
    '/api/groups',
    `/api/topics/${user.name}-topic-7`,
    `/api/groups/${user.name}-group-7`,
    '/api/transactions',
  ]
  const untilMs = performance.now() + lookMs
  const look = async (cookie: string, first: number) => {
    for (let at = first; performance.now() < untilMs; at++) {
      await call(url, views[at % views.length] ?? '', cookie)
      await delay(pauseMs)
    }
  }
  await Promise.all(cookies.map(look))
  report(`${people} people looked for ${lookMs / 1000} s`, pid)
  const [cookie = ''] = cookies
  const asked = Array.from({ length: 40 }, (_, at) => call(url, views[at % 3] ?? '', cookie))
  const statuses = Map.groupBy(await Promise.all(asked), (status) => status)
  const told = [...statuses].map(([status, all]) => `${all.length} of ${status}`).join(', ')
  report(`one person asked 40 times at once (${told})`, pid)
}

async function logIn(url: string): Promise<string> {
  const response = await fetch(`${url}/api/session`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ user: user.name, password: passwordOf(user) }),
  })
  if (!response.ok) throw new Error(await response.text())
  return response.headers.get('set-cookie')?.split(';')[0] ?? ''
}

async function call(url: string, path: string, cookie: string): Promise<number> {
  const response = await fetch(url + path, { headers: { cookie } })
  await response.arrayBuffer()
  return response.status
}

function report(what: string, pid: number): void {
  const { residentMb, peakMb } = memory(pid)
  console.log(`${what}: ${residentMb.toFixed(0)} MB, at most ${peakMb.toFixed(0)} MB`)
}

if (values.help) console.log(help)
else await main()
