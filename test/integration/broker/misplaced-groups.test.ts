// Three brokers hand misplaced groups to each other, also when one of them is killed meanwhile.

import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { startCluster } from '../../support/conformance/cluster.ts'
import { SeededRandom } from '../../support/conformance/random.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { generatedNames, isPlacedApart } from '../../support/positions/names.ts'
import { Positions, readPositions } from '../../support/positions/positions.ts'

const configs = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}
const patience = { timeout: 120_000, interval: 200 }

it(`moves each group once, with seed ${freshSeed}`, { timeout: 400_000 }, async () => {
  const cluster = await startCluster({ kind: 'samsa', nodes: 3, configs })
  onTestFinished(() => cluster.close())
  const random = new SeededRandom(freshSeed)
  const names = generatedNames(random, 120).filter((name) => isPlacedApart(name, 3))
  const before = await Positions.at(cluster.port, async (positions) => {
    await positions.populate(random, names, 0)
    return positions.read()
  })
  await cluster.stop()

  // With 3 partitions, the formulas exchange 0 and 2 for these names.
  for (const { dataDir } of cluster.nodes) {
    const at = (index: number) => join(dataDir, `__consumer_offsets-${index}`)
    renameSync(at(0), at(9))
    renameSync(at(2), at(0))
    renameSync(at(9), at(2))
    for (const name of ['recovery-point', 'replication']) {
      rmSync(join(dataDir, `${name}-offset-checkpoint`))
    }
  }
  await cluster.restart()
  const victim = random.pick(cluster.nodes)
  await victim.kill9()
  await victim.start()
  const untilAsBefore = () =>
    vi.waitFor(async () => {
      await samsaOutput(cluster.bootstrap, ['cluster', 'status', '--check'])
      expect(await readPositions(cluster.port)).toEqual(before)
    }, patience)
  await untilAsBefore()

  const [deleted = ''] = names
  await samsaOutput(cluster.bootstrap, ['group', 'delete', deleted])
  Reflect.deleteProperty(before.groups, deleted)
  await cluster.kill9()
  await cluster.restart()
  await untilAsBefore()
})
