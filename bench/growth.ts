// `npm run bench -- growth`: whether ten times as many topics, queues, sessions and so on cost a
// node no more than ten times as much.

import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { Cluster } from '../test/support/conformance/cluster.ts'
import { type Kind, kinds } from './growth-kinds.ts'
import { restart, startNode } from './growth-node.ts'
import { chosen, printMachine } from './micro.ts'
import { cpuSeconds, memory } from './process-stats.ts'

const rows = Object.entries(kinds).map(
  ([name, { about, usualCount }]) => `    ${name.padEnd(16)}${usualCount} ${about}`,
)
const help = `Measures a single node with a usual number of things, and with ten times that number.
Each kind gets a new node. One client creates the things one after the other.

Usage: npm run bench -- growth [options]

  --kinds NAME,...  by default all:
${rows.join('\n')}
  --scale X         multiplies the numbers (default 1)
  --seconds N       of the idle measurement, after as many to settle (default 15)

The columns are: the time and the node's CPU time to create one more; the node's CPU time
while it is idle; its resident memory; and the time and CPU time from a start after kill -9
until one more is created. The node gets this command's SAMSA_MEMORY_LIMIT.`

const { values: options } = parseArgs({
  options: {
    kinds: { type: 'string', default: Object.keys(kinds).join() },
    scale: { type: 'string', default: '1' },
    seconds: { type: 'string', default: '15' },
    help: { type: 'boolean', default: false },
  },
})
const idleMs = 1_000 * Number(options.seconds)

/** Creates things until there are `count`; the last `timedCount` are timed. */
async function grow(node: Cluster, kind: Kind, from: number, count: number, timedCount: number) {
  const client = await kind.connect(node.first)
  for (let index = from; index < count - timedCount; index++) await client.create(index)
  const [startMs, cpuBefore] = [performance.now(), cpuSeconds(node.pid)]
  for (let index = count - timedCount; index < count; index++) await client.create(index)
  const [allMs, allCpuMs] = [performance.now() - startMs, 1e3 * (cpuSeconds(node.pid) - cpuBefore)]
  await client.close()
  return [allMs / timedCount, allCpuMs / timedCount]
}

async function idle({ pid }: Cluster) {
  await delay(idleMs)
  const cpuBefore = cpuSeconds(pid)
  await delay(idleMs)
  return [(1e6 * (cpuSeconds(pid) - cpuBefore)) / idleMs, memory(pid).residentMb]
}

function print(name: string, cells: readonly string[]): void {
  console.log(name.padEnd(14) + cells.map((cell) => cell.padStart(13)).join(''))
}

async function measure(name: string, kind: Kind): Promise<void> {
  const usualCount = Math.ceil(kind.usualCount * Number(options.scale))
  const node = await startNode()
  try {
    let created = 0
    for (const count of [usualCount, 10 * usualCount]) {
      const figures = [
        ...(await grow(node, kind, created, count, Math.ceil(usualCount / 2))),
        ...(await idle(node)),
        ...(await restart(node, kind, count)),
      ]
      created = count + 1
      print(name, [String(count), ...figures.map((one) => one.toFixed(one < 100 ? 2 : 0))])
    }
  } finally {
    await node.close()
  }
}

if (options.help) console.log(help)
else {
  printMachine()
  const units = ['create, ms', 'CPU-ms', 'idle ms/s', 'MB', 'restart, s', 'CPU-s']
  print('kind', ['count', ...units])
  for (const name of options.kinds.split(',')) await measure(name, chosen(kinds, name))
}
