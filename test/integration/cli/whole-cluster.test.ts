// A generated cluster is mirrored, and the mirror's backup restored: each has the same contents.
// The long form, from Apache Kafka and with all kinds, is conformance/java/whole-cluster.test.ts.

import { catalog } from '@samsa/broker/features/table'
import { resourceTypeOf } from '@samsa/controller/configs'
import { recordTypes } from '@samsa/controller/records/records'
import * as topicNames from '@samsa/controller/topic-names'
import { expect, it, onTestFinished } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { SeededRandom } from '../../support/conformance/random.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { regionListeners, regionSettings } from '../../support/regions.ts'
import {
  eventually,
  makeBucket,
  quickRounds,
  startTieredNode,
} from '../../support/tiering/tiered-node.ts'
import { dumpByCommands, dumpSamsa } from '../../support/whole-cluster/dump.ts'
import { fillKafka } from '../../support/whole-cluster/fill-kafka.ts'
import { fillSamsa, fillTiered, localRetention } from '../../support/whole-cluster/fill-samsa.ts'
import { sectionsByKind } from '../../support/whole-cluster/kinds.ts'

it('knows every stored kind: a new one must be added to the dump, or be named as left out', () => {
  const topics = Object.values(topicNames).filter(
    (name) => typeof name === 'string' && catalog.internalTopics.has(name),
  )
  const configs = Array.from({ length: 128 }, (_, code) => resourceTypeOf(code) ?? [])
    .flat()
    .map((type) => `config:${type}`)
  const stored = [...Object.keys(recordTypes), ...topics, topicNames.schemasTopic, ...configs]
  expect(new Set(stored)).toEqual(new Set(Object.keys(sectionsByKind)))
})

it(`has the same contents after a mirror and a restore (seed ${freshSeed})`, async () => {
  const settings = [
    `listeners=PLAINTEXT://127.0.0.1:0,${regionListeners.join()}`,
    ...regionSettings,
  ]
  const bucket = makeBucket()
  const [east, west] = await Promise.all([
    startTestNode([...settings, ...quickRounds, `samsa.bucket=${makeBucket()}`]),
    startTieredNode(bucket, settings),
  ])
  onTestFinished(() => east.close())
  const random = new SeededRandom(freshSeed)
  await fillKafka(east, random, 0)
  const holding = await fillSamsa(east, random)
  const tiered = await fillTiered(east, random)
  const dump = async (node: TestNode) => ({
    ...(await dumpByCommands(node)),
    ...(await dumpSamsa(node, holding)),
  })
  const original = await dump(east)
  expect(original).toMatchObject({
    retained: { length: 9 },
    messages: { length: 3 },
    held: { length: 7 },
    userSettings: { length: 6 },
  })

  const samsa = (...words: string[]) => samsaOutput(west.node.port, words)
  await samsa('mirror', 'create', 'east', '--source', `127.0.0.1:${east.port}`, '--execute')
  const status = () => runSamsaAt(west.node.port, ['mirror', 'status'])
  expect((await status()).stderr).toContain(`left out: the tiering of ${tiered}:`)
  await samsa('topic', 'alter', '-c', 'remote.storage.enable=true', '-c', localRetention, tiered)
  await samsa('mirror', 'promote', 'east', '--execute')
  expect(await dump(west.node)).toEqual(original)

  await west.backUp()
  await west.close()
  const restored = await startTieredNode(bucket, [...settings, 'samsa.restore.from=latest'])
  expect(await eventually(() => dump(restored.node))).toEqual(original)
}, 400_000)
