// `node scripts/gen-kafka-positions.ts ARCHIVE`: fills a node of the reference Kafka with groups
// and transactions of generated names, kills it, and packs its directory with its answers, for the
// tests of the import.

import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { startCluster } from '../test/support/conformance/cluster.ts'
import { SeededRandom } from '../test/support/conformance/random.ts'
import { generatedNames } from '../test/support/positions/names.ts'
import { Positions } from '../test/support/positions/positions.ts'

const [archive] = process.argv.slice(2)
if (archive === undefined) throw new Error('give ARCHIVE')
const configs = {
  // No powers of two: with 2 partitions, for example, both formulas agree on every name.
  'offsets.topic.num.partitions': '10',
  'transaction.state.log.num.partitions': '5',
  'share.coordinator.state.topic.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
  'log.index.size.max.bytes': '1024',
}
const kafka = await startCluster({ kind: 'kafka', nodes: 1, configs })
try {
  const random = new SeededRandom(1)
  const responses = await Positions.at(kafka.port, async (positions) => {
    await positions.populate(random, generatedNames(random, 300), 120)
    return positions.read()
  })
  await kafka.kill9()
  const { dir, dataDir } = kafka.first
  writeFileSync(join(dir, 'answers.json'), JSON.stringify(responses))
  const contents = ['--exclude=*index', basename(dataDir), 'answers.json']
  execFileSync('tar', ['czf', archive, '-C', dir, ...contents])
} finally {
  await kafka.close()
}
