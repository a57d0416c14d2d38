// Which topics a restore makes sync each write.

import { catalog } from '@samsa/broker/features/table'
import { restoreParts } from '@samsa/broker/features/tiering/restore-plan'
import { expect, it } from 'vitest'
import { Metadata } from '../../../../support/tiering/model-metadata.ts'
import { World } from '../../../../support/tiering/world.ts'

it.each([
  [1, ['__mqtt_sessions', 'mqtt']],
  [2, []],
])('a restore of three replicas onto %i syncs %j', (brokerCount, expected) => {
  const old = new Metadata(new World(), [1, 2, 3])
  for (const name of ['mqtt', '__mqtt_sessions', 'orders']) {
    old.createTopic({ 'min.insync.replicas': 2 }, name)
  }
  const synced = [...restoreParts(old.image, brokerCount, [], catalog.internalTopics)]
    .flatMap(({ topics }) => topics)
    .filter(({ configs }) => configs.some(({ name }) => name === 'flush.messages'))
  expect(synced.map(({ name }) => name).sort()).toEqual(expected)
})
