// `npm run chaos -- --minutes M --seed S`: runs a real cluster under random faults while producers
// and consumers record a history, then checks it. Exits with 0 only if no violation is found.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { checkHistory } from '../test/support/chaos/checker.ts'
import { calmFaults, type FaultName, faultNames, faults } from '../test/support/chaos/faults.ts'
import { readHistory } from '../test/support/chaos/history-file.ts'
import { reportLines } from '../test/support/chaos/report.ts'
import { runChaos } from '../test/support/chaos/run-chaos.ts'
import {
  isInSandbox,
  isSandboxSettled,
  runInSandbox,
  settleInSandbox,
} from '../test/support/chaos/sandbox.ts'

const help = `A cluster under random faults, and the judgement of what its clients saw.
A second cluster mirrors it all the time, and is promoted at the end.

Usage: npm run chaos -- [options]

  --minutes M       how long faults go on (default 5)
  --seed S          what they are (default: by the clock; it is printed)
  --nodes N         nodes of the cluster (default 3)
  --brokers N       brokers in each node (default 1)
  --partitions P    partitions of the topic (default 6)
  --faults NAME,... ${faultNames.join(', ')} (default: all that this system can do)
  --calm            only ${calmFaults.join(', ')}: without an election, clients must
                    see no error, no second delivery, and no wait 2 s longer than the fault
  --tiered          tier all topics into a folder, which fails, too; two also get tables
  --durable         with flush.messages=1
  --system NAME     samsa or kafka (default samsa)
  --dir DIR         where the history and the nodes' logs go (default .cache/chaos/SEED)
  --from DIR        check the history of an earlier run again, without a cluster

As root it runs in namespaces of its own, where it can break networks and disks. The same seed and
options give the same faults. Give each run a core: on an overloaded machine its clients time out,
which is reported as "no progress".`

const historyName = 'history.jsonl'

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '5' },
    seed: { type: 'string', default: String(Date.now() % 1_000_000) },
    nodes: { type: 'string', default: '3' },
    brokers: { type: 'string', default: '1' },
    partitions: { type: 'string', default: '6' },
    faults: { type: 'string' },
    system: { type: 'string', default: 'samsa' },
    calm: { type: 'boolean', default: false },
    tiered: { type: 'boolean', default: false },
    durable: { type: 'boolean', default: false },
    dir: { type: 'string' },
    from: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
})

async function main(): Promise<number> {
  if (values.help) {
    console.log(help)
    return 0
  }
  if (values.from !== undefined) return (await passes(values.from)) ? 0 : 1
  const kind = values.system === 'kafka' ? 'kafka' : 'samsa'
  const seed = number('seed', values.seed)
  const dir = values.dir ?? fileURLToPath(new URL(`../.cache/chaos/${seed}`, import.meta.url))
  const chosen = chooseFaults(values.faults, kind)
  console.log(`seed ${seed}, faults: ${chosen.join(', ')}`)
  mkdirSync(dir, { recursive: true })
  // An anomaly depends on timing, so a second run may not show it.
  process.env.SAMSA_TEST_KEEP_LOGS ??= dir
  await runChaos({
    kind,
    seed,
    historyPath: join(dir, historyName),
    faults: chosen,
    isCalm: values.calm,
    isTiered: values.tiered,
    isDurable: values.durable,
    durationMs: number('minutes', values.minutes) * 60_000,
    nodes: number('nodes', values.nodes),
    brokers: number('brokers', values.brokers),
    partitions: number('partitions', values.partitions),
    log: (line) => console.log(line),
  })
  if (await passes(dir)) return 0
  console.log(`again: npm run chaos -- ${process.argv.slice(2).join(' ')}`)
  return 1
}

/** Checks the history in a folder and prints the result. */
async function passes(dir: string): Promise<boolean> {
  const path = join(dir, historyName)
  console.log(`checking ${path}`)
  const events = await readHistory(path)
  const finished = events.findLast((event) => event.type === 'finished')
  if (finished === undefined) throw new Error(`${path} is from a run that did not finish`)
  const anomalies = checkHistory(events, finished.partitions)
  writeFileSync(join(dir, 'anomalies.json'), JSON.stringify(anomalies, undefined, 2))
  for (const line of reportLines(events, anomalies)) console.log(line)
  return anomalies.length === 0
}

/** The requested faults; by default all that are possible here. */
function chooseFaults(text: string | undefined, kind: 'samsa' | 'kafka'): FaultName[] {
  const isPossible = (name: FaultName) => {
    const { needs } = faults[name]
    if (needs === 'bucket') return values.tiered
    if (needs === 'brokers') return values.brokers !== '1'
    if (needs === 'samsa') return kind === 'samsa'
    return needs === 'processes' || isInSandbox()
  }
  const isUsual = (name: FaultName) => name !== 'short-pause' && name !== 'throttle'
  if (text === undefined)
    return (values.calm ? calmFaults : faultNames.filter(isUsual)).filter(isPossible)
  return text.split(',').map((wanted) => {
    const found = faultNames.find((name) => name === wanted)
    if (found === undefined) throw new Error(`'${wanted}' is none of ${faultNames.join(', ')}`)
    if (!isPossible(found)) throw new Error(`'${wanted}' cannot be done here`)
    return found
  })
}

function number(name: string, text: string): number {
  const value = Number(text)
  if (!Number.isFinite(value) || value < 0) throw new Error(`--${name} ${text} is not a number`)
  return value
}

if (isInSandbox()) settleInSandbox()
try {
  const isOuter = !isSandboxSettled() && !values.help && values.from === undefined
  process.exitCode = isOuter
    ? await runInSandbox(process.execPath, process.argv.slice(1))
    : await main()
} catch (error) {
  console.error(`chaos: ${error instanceof Error ? error.message : String(error)}`)
  process.exitCode = 1
}
// Frozen or cut-off sockets may keep the process alive for minutes.
process.exit()
