// Three nodes with a bucket fail back while they are killed, and are then restored from the bucket.

import { expect, it, onTestFinished, vi } from 'vitest'
import type { MirrorStatus } from '../../../kafka-client/mirror/status.ts'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { startCluster } from '../../support/conformance/cluster.ts'
import { makeBucket, quickRounds, startTieredNode } from '../../support/tiering/tiered-node.ts'

const patience = { timeout: 180_000, interval: 300 }
const tiered = '-c remote.storage.enable=true -c local.retention.ms=1'
const topics = {
  orders: '--replica-assignment 1:2:3,2:3:1,3:1:2',
  state: '--replica-assignment 3:1:2 -c cleanup.policy=compact',
  history: `--replica-assignment 3:2:1 ${tiered}`,
  uploaded: tiered,
}
const kept = ['orders', 'state', 'history']

const at =
  (address: string | number) =>
  (line: string, input = '') =>
    samsaOutput(address, line.split(' '), { input })
type Run = ReturnType<typeof at>

async function write(run: Run, names: readonly string[], word: string, count: number) {
  const lines = Array.from({ length: count }, (_, index) => `${word}${index}=${word}\n`).join('')
  for (const name of names) await run(`produce -t ${name} -K =`, lines)
}

async function contentsOf(run: Run): Promise<string[]> {
  const lines: string[] = []
  for (const name of kept) lines.push(...(await run(`consume -t ${name} -e --json`)).split('\n'))
  return lines.sort()
}

async function afterFailover() {
  const bucket = makeBucket()
  const settings = [
    ...quickRounds,
    `samsa.bucket=${bucket}`,
    'offsets.topic.num.partitions=3',
    'broker.session.timeout.ms=6000',
  ]
  const cluster = await startCluster({
    kind: 'samsa',
    nodes: 3,
    configs: Object.fromEntries(settings.map((one) => one.split('='))),
  })
  onTestFinished(() => cluster.kill9().then(() => cluster.close()))
  const { port } = (await startTieredNode(makeBucket())).node
  const [east, west] = [at(cluster.bootstrap), at(port)]
  for (const [name, options] of Object.entries(topics))
    await east(`topic create ${name} ${options}`)
  await write(east, Object.keys(topics), 'both', 30)
  await west(`mirror create east --source ${cluster.bootstrap} --execute`)
  await west('mirror promote east --execute')
  await write(east, ['orders', 'state', 'uploaded'], 'lost', 30)
  await east('consume -t orders -g billing --from-beginning -n 60')
  await east('backup now')
  await write(west, Object.keys(topics), 'new', 12)

  const back = () =>
    runSamsaAt(
      cluster.bootstrap,
      `mirror create west --source 127.0.0.1:${port} --fail-back --execute`.split(' '),
    )
  expect((await back()).stderr).toContain('uploaded:0 cannot fail back: its tier in the bucket')
  await east('topic delete uploaded --yes')
  return { cluster, bucket, east, west, back }
}

it.each(['stopped', 'mirroring', 'away'])(
  'fails back with kill -9 when a topic or a node is %s',
  async (moment) => {
    const { cluster, bucket, east, west, back } = await afterFailover()
    const status = async () => (JSON.parse(await east('mirror status --json')) as MirrorStatus[])[0]
    if (moment === 'away') await cluster.node(3).kill9()
    else {
      const first = back()
      // A slow machine may miss the first state.
      const isReached = async () =>
        (await status())?.topics.some(
          ({ name, state }) => kept.includes(name) && [moment, 'mirroring'].includes(state),
        )
      await vi.waitUntil(isReached, { ...patience, interval: 1 })
      await cluster.kill9()
      await cluster.restart()
      await first
    }
    await expect.poll(back, patience).toMatchObject({ code: 0 })
    await expect.poll(status, patience).toMatchObject({ lag: 0, problems: [] })
    if (moment === 'away') await cluster.node(3).start()
    await expect.poll(() => east('cluster status --check'), patience).toBeDefined()
    await east('mirror promote west --execute')
    const expected = await contentsOf(west)
    expect(expected.join()).not.toContain('lost')

    await east('backup now')
    await east('backup verify')
    // Every replica leads once.
    for (const node of cluster.nodes) {
      await node.kill9()
      await expect.poll(() => contentsOf(east), patience).toEqual(expected)
      await node.start()
      await expect.poll(() => east('cluster status --check'), patience).toBeDefined()
    }
    await cluster.kill9()
    const { node } = await startTieredNode(bucket, [
      'samsa.restore.from=latest',
      'samsa.restore.brokers=1',
    ])
    const restored = at(node.port)
    await expect.poll(() => contentsOf(restored), patience).toEqual(expected)
    expect(await restored('consume -t orders -g billing -n 12')).toBe('new\n'.repeat(12))
  },
  900_000,
)
