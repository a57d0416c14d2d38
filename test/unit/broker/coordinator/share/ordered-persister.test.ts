// The state of a share partition is initialized and deleted in request order.

import { OrderedPersister } from '@samsa/broker/coordinator/share/ordered-persister'
import type { Persister } from '@samsa/broker/coordinator/share/persister'
import { expect, it } from 'vitest'

const key = { groupId: 'g', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 }

/** A store whose calls complete when the test says so. */
function openStore() {
  const asked: string[] = []
  const ends: (() => void)[] = []
  const change = (text: string) => {
    asked.push(text)
    return new Promise<null>((resolve) => ends.push(() => resolve(null)))
  }
  const store = {
    initialize: ({ partition }, { stateEpoch }) => change(`initialize ${partition} ${stateEpoch}`),
    delete: ({ partition }) => change(`delete ${partition}`),
  } satisfies Partial<Persister> as unknown as Persister
  return { asked, ends, persister: new OrderedPersister(store) }
}

it('starts a change of a share partition only after the previous one has finished', async () => {
  const { asked, ends, persister } = openStore()
  const late = persister.initialize(key, { stateEpoch: 9, startOffset: -1 })
  const deleted = persister.delete(key)
  const anew = persister.initialize(key, { stateEpoch: 1, startOffset: -1 })
  void persister.delete({ ...key, partition: 1 })
  expect(asked).toEqual(['initialize 0 9', 'delete 1'])
  ends[0]?.()
  await late
  await Promise.resolve()
  expect(asked.slice(2)).toEqual(['delete 0'])
  ends[2]?.()
  await deleted
  await Promise.resolve()
  expect(asked.slice(3)).toEqual(['initialize 0 1'])
  ends[3]?.()
  expect(await anew).toBeNull()
})
