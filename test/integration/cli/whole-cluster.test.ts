// A generated cluster is mirrored, and the mirror's backup restored: each has the same contents.

import { recordTypes } from '@samsa/controller/records/records'
import * as topicNames from '@samsa/controller/topic-names'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { SeededRandom } from '../../support/conformance/random.ts'
import { freshSeed } from '../../support/fresh-seed.ts'
import { startTestNode } from '../../support/node.ts'
import { regionListeners, regionSettings } from '../../support/regions.ts'
import {
  eventually,
  makeBucket,
  quickRounds,
  startTieredNode,
} from '../../support/tiering/tiered-node.ts'
import { dumpCluster, fillCluster } from '../../support/whole-cluster.ts'

const kinds = {
  dumped: `topic partition config removeTopic clientQuota accessControlEntry
    removeAccessControlEntry vhost exchange queue binding policy __consumer_offsets
    __share_group_state __delayed_messages __mqtt_retained`,
  ofEachCluster: `registerBroker unregisterBroker brokerRegistrationChange registerController
    partitionChange featureLevel producerIds noOp cluster nextBrokerEpoch mirror mirrorTopic
    remoteLog deletedTopic backup __samsa_audit __message_trace`,
  notMirrored: `userScramCredential removeUserScramCredential passwordHash delegationToken
    removeDelegationToken __transaction_state __mqtt_sessions`,
}

it('knows every stored kind: a new one must be added to the dump, or be named as left out', () => {
  const internal = Object.values(topicNames).filter(
    (name) => typeof name === 'string' && topicNames.isInternalTopic(name),
  )
  const known = Object.values(kinds).flatMap((names) => names.split(/\s+/))
  expect(new Set([...Object.keys(recordTypes), ...internal])).toEqual(new Set(known))
})

it(`has the same contents after a mirror and a restore (seed ${freshSeed})`, async () => {
  const settings = [
    `listeners=PLAINTEXT://127.0.0.1:0,${regionListeners.join()}`,
    ...regionSettings,
  ]
  const bucket = makeBucket()
  const [east, west] = await Promise.all([
    startTestNode([...settings, ...quickRounds]),
    startTieredNode(bucket, settings),
  ])
  onTestFinished(() => east.close())
  await fillCluster(east, new SeededRandom(freshSeed))
  const original = await dumpCluster(east)
  expect(Object.keys(original.retained)).toHaveLength(9)
  expect(original.schemas).toHaveLength(2)
  expect(original.definitions.map(({ length }) => length)).toEqual([3, 3, 3, 3, 3])
  expect(original.topics.held['__delayed_messages']).toMatchObject({ count: 3 })

  const samsa = (...words: string[]) => samsaOutput(west.node.port, words)
  await samsa('mirror', 'create', 'east', '--source', `127.0.0.1:${east.port}`, '--execute')
  await samsa('mirror', 'promote', 'east', '--execute')
  expect(await dumpCluster(west.node)).toEqual(original)

  await west.backUp()
  await west.close()
  const restored = await startTieredNode(bucket, [...settings, 'samsa.restore.from=latest'])
  expect(await eventually(() => dumpCluster(restored.node))).toEqual(original)
}, 400_000)
