// `npm run bench -- capacity`: the highest steady rate at which the latency from producer to
// consumer stays within a limit, for Samsa and for Apache Kafka.

import { parseArgs } from 'node:util'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { requireJars } from './java.ts'
import { chosen, printMachine } from './micro.ts'
import { steadyRecordBytes as recordBytes } from './rows.ts'
import { SteadyLoad } from './steady-load.ts'
import { createTopic } from './topics.ts'

const help = `Raises a steady load of 1 KiB records with acks=all step by step, and prints
the highest rate at which p99 stayed within the limit. It ends after three misses in a row.

Usage: npm run bench -- capacity [options]

  --systems NAME,...  samsa, kafka (default both)
  --nodes N           also the number of replicas (default 3)
  --p99-ms N          the limit (default 50)
  --from N            records a second in the first step (default 1000)
  --factor X          from one step to the next (default 1.5)
  --seconds N         of each step (default 10)
  --warm-up N         seconds at 10,000 records a second, for the JIT compilers (default 60)

Needs Java and \`npm run setup -- java\`. Data goes to TMPDIR, which should be on a disk.`

const { values: options } = parseArgs({
  options: {
    systems: { type: 'string', default: 'samsa,kafka' },
    nodes: { type: 'string', default: '3' },
    'p99-ms': { type: 'string', default: '50' },
    from: { type: 'string', default: '1000' },
    factor: { type: 'string', default: '1.5' },
    seconds: { type: 'string', default: '10' },
    'warm-up': { type: 'string', default: '60' },
    help: { type: 'boolean', default: false },
  },
})
const kinds = { samsa: 'samsa', kafka: 'kafka' } as const
const missesInRowMax = 3

async function highestRate(name: string, load: SteadyLoad): Promise<number> {
  const nodes = Number(options.nodes)
  const cluster = await startCluster({ kind: chosen(kinds, name), nodes })
  const shape = { port: cluster.port, topic: 'capacity', recordBytes, producers: 1 }
  const p99MsAt = async (recordsPerSecond: number, seconds: number) => {
    const run = { ...shape, recordsPerSecond, leadInSeconds: 2, seconds }
    return (await load.run(run, () => () => null)).latencyMs.p99Ms
  }
  try {
    await createTopic(cluster.port, shape.topic, { partitions: 6, replicas: nodes })
    await p99MsAt(10_000, Number(options['warm-up']))
    let [highest, missesInRow] = [0, 0]
    for (let rate = Number(options.from); missesInRow < missesInRowMax;) {
      const p99Ms = await p99MsAt(rate, Number(options.seconds))
      console.log(`  ${name}: ${rate} records/s, p99 ${p99Ms.toFixed(1)} ms`)
      if (p99Ms > Number(options['p99-ms'])) missesInRow++
      else [highest, missesInRow] = [rate, 0]
      rate = Math.ceil(rate * Number(options.factor))
    }
    return highest
  } finally {
    await cluster.kill9()
    await cluster.close()
  }
}

if (options.help) console.log(help)
else {
  requireJars()
  printMachine()
  const load = new SteadyLoad()
  try {
    for (const name of options.systems.split(',')) {
      const rate = await highestRate(name, load)
      console.log(`${name}: ${rate === 0 ? 'no step' : `${rate} records/s`} within the limit`)
    }
  } finally {
    load.close()
  }
}
