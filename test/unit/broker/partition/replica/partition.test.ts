// How coordinators are notified of changes of a replica's role.

import { expect, it } from 'vitest'
import { imageWith, LoneBroker, quiet } from '../../../../support/replica/lone-broker.ts'

it('reports a resignation if another broker is elected before its next epoch begins', async () => {
  const broker = await LoneBroker.open()
  await broker.start(imageWith([{}]))
  broker.apply(imageWith([{ leaderEpoch: 1, partitionEpoch: 1 }]))
  expect(broker.leaderships).toEqual(['elected'])
  broker.apply(imageWith([{ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }]))
  broker.apply(imageWith([{ leader: -1, leaderEpoch: 3, partitionEpoch: 3 }]))
  await quiet()
  expect(broker.leaderships).toEqual(['elected', 'resigned'])
})
