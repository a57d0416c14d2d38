// A leadership that has ended because its disk failed, while the metadata still names this broker.

import { expect, it } from 'vitest'
import { batchOf } from '../../../../support/disk/log-fixture.ts'
import {
  imageWith,
  LoneBroker,
  lagTimeMaxMs,
  quiet,
} from '../../../../support/replica/lone-broker.ts'

it('does not ask to remove from the ISR the followers that it can no longer serve', async () => {
  const broker = await LoneBroker.open()
  await broker.start(imageWith([{}]))
  const leading = await broker.partition().lead()
  await leading.append(batchOf(['written']), 'client').written
  broker.disk.onOperation = () => ({ kind: 'error', code: 'EIO' })
  await expect(leading.append(batchOf(['failed']), 'client').written).rejects.toThrow()
  await quiet()
  broker.time.advance(2 * lagTimeMaxMs)
  await quiet()
  expect(broker.isrChanges).toEqual([])
})
