// What the names in a partition's folder mean to the loader.

import { offsetFileName as name } from '@samsa/broker/log/file-names'
import { listLog } from '@samsa/broker/log/lifecycle/log-listing'
import { expect, it } from 'vitest'

it('gives each segment its indexes, in whatever order they are listed', () => {
  const names = [name(10, '.index'), name(10, '.log'), name(9, '.log'), name(9, '.txnindex')]
  expect(listLog([...names, name(10, '.timeindex')]).segments).toEqual([
    {
      baseOffset: 9,
      log: name(9, '.log'),
      offsetIndex: null,
      timeIndex: null,
      transactionIndex: name(9, '.txnindex'),
    },
    {
      baseOffset: 10,
      log: name(10, '.log'),
      offsetIndex: name(10, '.index'),
      timeIndex: name(10, '.timeindex'),
      transactionIndex: null,
    },
  ])
})

it('counts unfinished, deleted and orphaned files as leftovers, and no others', () => {
  const leftovers = ['partition.metadata.tmp', `${name(0, '.log')}.deleted`, name(0, '.index')]
  const others = [
    'partition.metadata',
    'notes.index',
    `${name(0, '.log')}.bak`,
    name(7, '.snapshot'),
  ]
  expect(listLog([...others, ...leftovers])).toEqual({
    segments: [],
    snapshotOffsets: [7],
    leftovers,
  })
})
