// The compare-and-swap of a table's record, and the catalog's secret.

import { configRecord } from '@samsa/controller/configs'
import type { MetadataImage } from '@samsa/controller/image'
import { encodedSnapshot, imageOfSnapshot } from '@samsa/controller/image/snapshot'
import { createCatalogSecret } from '@samsa/controller/tables/catalog-secret'
import type { Table } from '@samsa/controller/tables/fields'
import { noProgress, swapTable, tableOffsetOf } from '@samsa/controller/tables/state'
import { expect, it } from 'vitest'
import { applied, imageWith } from '../../../support/controller/controllers.ts'

const first: Table = {
  name: 't',
  id: 'one',
  version: 0,
  namespace: 'topics',
  catalog: '',
  folder: 'f',
  location: 'l',
  rowsMetadata: '',
  errorsMetadata: '',
  restoredTopics: [],
  progress: noProgress,
  isDropped: false,
  isRemoved: false,
}
const enabled = (value: string) => configRecord({ type: 'topic', name: 't' }, 'table.enable', value)

function swapped(image: MetadataImage, change: Partial<Table>) {
  const { records, response } = swapTable(image, { ...first, ...change })
  return { image: applied(image, records), ...response }
}

it('takes one change for each version, and tells the loser what won', () => {
  const { image } = swapped(applied(imageWith([]), [enabled('TRUE')]), {})
  const won = swapped(image, { version: 1, rowsMetadata: 'a' })
  expect(won).toMatchObject({ isSwapped: true, table: { version: 2, rowsMetadata: 'a' } })
  for (const late of [{ version: 1 }, { version: 0 }, { version: 2, id: 'other' }]) {
    expect(swapped(won.image, late)).toMatchObject({ isSwapped: false, table: won.table })
  }
})

it('lets no stale broker bring a removed table back', () => {
  const { image } = swapped(applied(imageWith([]), [enabled('true')]), {})
  const removed = swapped(applied(image, [enabled('false')]), { version: 1, isRemoved: true })
  expect(removed).toMatchObject({ isSwapped: true, table: null })
  for (const version of [0, 1, 2]) expect(swapped(removed.image, { version }).isSwapped).toBe(false)
})

it('has offsets only for the topic that they were read from', () => {
  const progress = { ...noProgress, topicId: 'old', offsets: [7, -1] }
  const { image } = swapped(applied(imageWith([]), [enabled('true')]), { progress })
  const offsetOf = (topicId: string, partition: number) =>
    tableOffsetOf(image, { topic: 't', topicId, partition })
  expect([offsetOf('old', 0), offsetOf('old', 1), offsetOf('new', 0)]).toEqual([
    7,
    undefined,
    undefined,
  ])
})

it("keeps the catalog's first secret, also in a snapshot", () => {
  const created = (image: MetadataImage, secret: string) =>
    applied(image, createCatalogSecret(image, { newUuid: () => secret } as never).records)
  const image = created(created(imageWith([]), 'one'), 'two')
  expect(imageOfSnapshot(encodedSnapshot(image), 0, 1).catalogSecret).toBe('one')
})
