// Imports a killed Apache Kafka 4.3 with hundreds of groups and transactional ids of generated
// names (scripts/gen-kafka-positions.ts), and follows them through a backup and a mirror.

import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { executeImport } from '@samsa/broker/import/execute'
import { planImport } from '@samsa/broker/import/plan'
import { brokerCopyFile, readCopyFile } from '@samsa/broker/recovery/copy-file'
import { featureRecord, isPlacedAsKafka, placementVersion } from '@samsa/controller/features'
import { imageAfter } from '@samsa/controller/image/advance'
import { imageOfCopy } from '@samsa/controller/recovery/copy'
import { expect, it, onTestFinished, vi } from 'vitest'
import { loadBrokerConfig } from '../../support/broker-config.ts'
import { runSamsa, runSamsaAt, samsaOutput, succeeded } from '../../support/cli/run-cli.ts'
import { SeededRandom } from '../../support/conformance/random.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { startTestNode } from '../../support/node.ts'
import { generatedNames, isPlacedApart } from '../../support/positions/names.ts'
import {
  Positions,
  type PositionsDump,
  positionsTopic,
  readPositions,
} from '../../support/positions/positions.ts'
import { eventually, makeBucket, startTieredNode } from '../../support/tiering/tiered-node.ts'

vi.setConfig({ testTimeout: 240_000 })

/** Nothing of the archive may expire or time out. */
const timeless = [
  'offsets.retention.minutes=100000000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms=100000000',
]

function unpackKafka() {
  const dir = mkdtempSync(join(tmpdir(), 'samsa-positions-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  execFileSync('tar', ['xzf', 'test/java/data-directories/kafka-4.3.1.tar.gz', '-C', dir])
  const settings = [`log.dirs=${join(dir, 'samsa')}`, ...timeless]
  const identity = 'node.id=1\nprocess.roles=broker,controller\nlisteners=PLAINTEXT://127.0.0.1:0'
  const text = [identity, ...settings].join('\n')
  const [from, file] = [join(dir, 'kafka-logs'), join(dir, 'server.properties')]
  writeFileSync(file, text)
  return {
    from,
    text,
    settings,
    responses: JSON.parse(readFileSync(join(dir, 'answers.json'), 'utf8')) as PositionsDump,
    runImport: () => runSamsa(['import', '--from', from, '--config', file, '--execute']),
  }
}

async function startNode(settings: readonly string[]) {
  const node = await startTestNode(settings)
  onTestFinished(() => node.close())
  return node
}

const offsetsIn = ({ groups }: PositionsDump) =>
  Object.fromEntries(Object.entries(groups).map(([id, { offsets }]) => [id, offsets]))

const openIn = ({ transactions }: PositionsDump) =>
  Object.entries(transactions).flatMap(([id, one]) =>
    typeof one !== 'string' && one.state === 'Ongoing' ? [{ id, ...one }] : [],
  )

it('has every group and transaction as Kafka had it, and ends the open ones', async () => {
  const { settings, responses, runImport } = unpackKafka()
  const { stdout, stderr } = succeeded(await runImport())
  expect(stdout).toContain('compared with Kafka: the metadata and 21 replicas are the same')
  expect(stdout).toContain(
    '300 groups with 720 offsets, 121 transactional ids (40 open), 180 share partitions',
  )
  expect(stderr).not.toContain('warning')
  const node = await startNode(settings)
  expect(await readPositions(node.port)).toEqual(responses)

  const open = openIn(responses)
  expect(open.filter(({ id }) => isPlacedApart(id, 5)).length).toBeGreaterThan(10)
  const expected = offsetsIn(responses)
  await Positions.at(node.port, async (positions) => {
    for (const [index, { id, producerId, producerEpoch }] of open.entries()) {
      const survivor = Object.assign(positions.producer(id), { producerId, producerEpoch })
      const isReplaced = index % 2 === 0
      if (isReplaced) expect(await positions.producer(id).init()).toBe('NONE')
      else expected[id] = { ...expected[id], [`${positionsTopic}:0`]: '200 ' }
      expect(await survivor.commit()).toBe(isReplaced ? 'PRODUCER_FENCED' : 'NONE')
    }
  })
  await node.restart()
  const ended = await readPositions(node.port)
  expect(offsetsIn(ended)).toEqual(expected)
  expect(Object.values(ended.groups).filter(({ isPending }) => isPending)).toEqual([])
  const lowering = ['cluster', 'features', `${placementVersion.name}=0`, '--downgrade']
  expect((await runSamsaAt(node.port, lowering)).stderr).toContain('no broker has the feature')
})

it('keeps the places through a restore, and finds them for a mirror', async () => {
  const { settings, responses, runImport } = unpackKafka()
  succeeded(await runImport())
  const bucket = makeBucket()
  const imported = await startTieredNode(bucket, settings)
  const { port } = imported.node
  const samsa = (line: string) => samsaOutput(port, line.split(' '))

  // A backup waits for open transactions.
  await Positions.at(port, async (positions) => {
    for (const { id } of openIn(responses)) expect(await positions.producer(id).init()).toBe('NONE')
  })

  const source = await startNode(['offsets.topic.num.partitions=3'])
  const random = new SeededRandom(freshSeed)
  const names = generatedNames(random, 30).map((name) => `mirrored ${name}`)
  await samsaOutput(source.port, ['produce', '-t', 'more'], { input: 'x\n'.repeat(30) })
  for (const [offset, name] of names.entries()) {
    await samsaOutput(source.port, ['group', 'reset', name, '--topic', 'more', '--to', `${offset}`])
  }
  await samsa(`mirror create east --source 127.0.0.1:${source.port} --execute`)
  await eventually(() => samsa('mirror promote east --execute'))
  await samsa('mirror delete east')
  for (const topic of ['more', positionsTopic]) {
    await samsa(`config set --topic ${topic} remote.storage.enable=true`)
  }
  const before = await readPositions(port)
  expect(offsetsIn(before), `seed ${freshSeed}`).toMatchObject(
    offsetsIn(await readPositions(source.port)),
  )

  await imported.backUp()
  await imported.close()
  const restored = await startTieredNode(bucket, ['samsa.restore.from=latest', ...timeless])
  const after = await eventually(() => readPositions(restored.node.port))
  expect(offsetsIn(after)).toEqual(offsetsIn(before))
  const isPlaced = async () => {
    const copy = await readCopyFile(nodeDisk, join(restored.node.dataDir, brokerCopyFile))
    return copy !== null && isPlacedAsKafka(imageOfCopy(copy))
  }
  await expect.poll(isPlaced, { timeout: 60_000 }).toBe(true)
})

it('returns the offsets that an import without the feature has misplaced', async () => {
  const { from, text, settings, responses } = unpackKafka()
  // Release 0.3.0 writes the same files, but for the feature.
  const plan = await planImport([from], loadBrokerConfig({ text, overrides: [] }).config)
  const image = imageAfter(plan.image, [featureRecord(placementVersion.name, 0)])
  const logger = { debug() {}, info() {}, warn() {}, error() {} }
  const quiet = { onCopied() {}, onChecking() {}, onComparing() {} }
  const options = { ...quiet, logger, signal: new AbortController().signal }
  const { groupCount, notFound } = await executeImport({ ...plan, image }, options)
  const apart = Object.keys(responses.groups).filter((id) => isPlacedApart(id, 10))
  expect(apart.length).toBeGreaterThan(50)
  expect(groupCount).toBe(300 - apart.length)
  expect(notFound).toContainEqual(expect.stringContaining(`group ${JSON.stringify(apart[0])}`))

  const node = await startNode(settings)
  const settled = ({ groups }: PositionsDump) =>
    Object.entries(groups).filter(([id]) => responses.groups[id]?.isPending !== true)
  await eventually(async () => {
    const dump = await readPositions(node.port)
    expect(offsetsIn(dump)).toEqual(offsetsIn(responses))
    expect(new Map(settled(dump))).toEqual(new Map(settled(responses)))
    // Until they time out, open transactions stay listed where they are.
    const lost = Object.keys(dump.transactions).filter((id) => isPlacedApart(id, 5))
    for (const id of lost) expect(responses.transactions[id]).toMatchObject({ state: 'Ongoing' })
  })
})
