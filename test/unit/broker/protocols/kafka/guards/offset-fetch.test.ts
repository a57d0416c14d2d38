// OffsetFetch may name a group several times, each time with other topics.

import { offsetFetch } from '@samsa/broker/protocols/kafka/guards/groups'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { expect, it } from 'vitest'
import { callerWho, guardContext } from '../../../../../support/rights/fake-caller.ts'

const context = guardContext(9)
const rights = callerWho((_, type, name) => type === 'GROUP' || name === 'orders')

/** The topics of each row of the response. A row with a member epoch is refused as stale. */
function fetched(...rows: readonly { names: string[] | null; memberEpoch?: number }[]): string[][] {
  const groups = rows.map(({ names, memberEpoch = -1 }) => ({
    groupId: 'g',
    memberId: null,
    memberEpoch,
    topics: names?.map((name) => ({ name, topicId: zeroUuid, partitionIndexes: [0] })) ?? null,
  }))
  const request = { groupId: '', topics: null, groups, requireStable: false, samsaLag: false }
  const guarded = offsetFetch(request, rights, context)
  if (!('request' in guarded)) throw new Error('the handler is not asked')
  const partitions = [{ partitionIndex: 0, committedOffset: 7, metadata: '', errorCode: 0 }]
  const answered = guarded.request.groups.map(({ groupId, memberEpoch, topics }) => {
    if (memberEpoch >= 0) return { groupId, errorCode: errorCodes.STALE_MEMBER_EPOCH, topics: [] }
    const names = topics?.map(({ name }) => name) ?? ['orders', 'bills']
    return { groupId, errorCode: 0, topics: names.map((name) => ({ name, partitions })) }
  })
  return (guarded.complete?.({ groups: answered }).groups ?? []).map(({ topics }) =>
    topics.map((one) => `${one.name} ${one.partitions[0]?.committedOffset}`),
  )
}

it('returns no offsets of topics that the caller may not describe', () => {
  expect(fetched({ names: null }, { names: [] })).toEqual([['orders 7'], []])
})

it('refuses each unauthorized topic once when a group is named several times', () => {
  const rows = fetched({ names: ['a'] }, { names: ['orders'] }, { names: ['b', 'c'] })
  expect(rows.flat().sort()).toEqual(['a -1', 'b -1', 'c -1', 'orders 7'])
})

it('adds refused topics to a row without an error, where clients look for topics', () => {
  expect(fetched({ names: [], memberEpoch: 3 }, { names: ['a'] })).toEqual([[], ['a -1']])
})
