// Fetching and acknowledging in a share group requires READ on the group and on each topic;
// describing its offsets requires DESCRIBE.

import {
  describeShareGroupOffsets,
  shareAcknowledge,
  shareFetch,
} from '@samsa/broker/protocols/kafka/guards/share-groups'
import { emptyImage } from '@samsa/controller/image/draft'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'
import { callerWith, guardContext } from '../../../../../support/rights/fake-caller.ts'

const [orders, bills, gone] = ['AAAAAAAAAAAAAAAAAAAAAQ', 'AAAAAAAAAAAAAAAAAAAAAg', 'gone']
const topic = (name: string, id: string) => ({ name, id, partitions: [] })
const image = {
  ...emptyImage,
  topicsById: new Map([
    [orders, topic('orders', orders)],
    [bills, topic('bills', bills)],
  ]),
}
const context = guardContext(2, image)

const topics = [orders, bills, gone].map((topicId) => ({
  topicId,
  partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }],
}))
const member = { groupId: 'g', memberId: 'm', shareSessionEpoch: 1, isRenewAck: false, topics }
const fetch = {
  ...member,
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 1,
  maxRecords: 1,
  batchSize: 1,
  shareAcquireMode: 0,
  forgottenTopicsData: [],
}

it('refuses ShareFetch and ShareAcknowledge without READ on the group', () => {
  const rights = callerWith('READ TOPIC orders')
  const refused = { response: { errorCode: errorCodes.GROUP_AUTHORIZATION_FAILED } }
  expect(shareFetch(fetch, rights, context)).toMatchObject(refused)
  expect(shareAcknowledge(member, rights, context)).toMatchObject(refused)
})

it('marks unauthorized topics of a ShareFetch as refused, but keeps them in the request', () => {
  const guarded = shareFetch(fetch, callerWith('READ GROUP g', 'READ TOPIC orders'), context)
  expect(guarded).toMatchObject({ request: { topics, refusedTopics: [bills] } })
})

it('returns TOPIC_AUTHORIZATION_FAILED for unauthorized topics of a ShareAcknowledge', () => {
  const rights = callerWith('READ GROUP g', 'READ TOPIC orders')
  const guarded = shareAcknowledge(member, rights, context)
  if (!('request' in guarded)) throw new Error('the handler is not asked')
  expect(guarded.request.topics.map(({ topicId }) => topicId)).toEqual([orders, gone])
  const nothing = { errorCode: errorCodes.NONE, responses: [], nodeEndpoints: [] }
  const errorCode = errorCodes.TOPIC_AUTHORIZATION_FAILED
  expect(guarded.complete?.(nothing).responses).toMatchObject([
    { topicId: bills, partitions: [{ partitionIndex: 0, errorCode }] },
  ])
})

describe('DescribeShareGroupOffsets that names a group several times', () => {
  /** The topics of each row of the response, if the group has offsets in orders and bills. */
  function described(...rows: readonly (readonly string[] | null)[]): string[][] {
    const groups = rows.map((names) => ({
      groupId: 'g',
      topics: names?.map((topicName) => ({ topicName, partitions: [0] })) ?? null,
    }))
    const rights = callerWith('DESCRIBE GROUP g', 'DESCRIBE TOPIC orders')
    const guarded = describeShareGroupOffsets(
      { groups, samsaBacklog: false, samsaStates: false },
      rights,
      context,
    )
    if (!('request' in guarded)) throw new Error('the handler is not asked')
    const partitions = [{ partitionIndex: 0, startOffset: 7, leaderEpoch: 0, errorCode: 0 }]
    const answered = guarded.request.groups.map(({ groupId, topics: named }) => ({
      groupId,
      errorCode: errorCodes.NONE,
      topics: (named?.map(({ topicName }) => topicName) ?? ['orders', 'bills']).map(
        (topicName) => ({ topicName, topicId: orders, partitions }),
      ),
    }))
    return (guarded.complete?.({ groups: answered }).groups ?? []).map((group) =>
      group.topics.map((one) => `${one.topicName} ${one.partitions[0]?.startOffset}`),
    )
  }

  it('returns no offsets of topics that the caller may not describe', () => {
    expect(described(null, [])).toEqual([['orders 7'], []])
  })

  it('refuses each unauthorized topic once', () => {
    expect(described(['a'], ['orders'], ['b', 'c']).flat().sort()).toEqual([
      'a -1',
      'b -1',
      'c -1',
      'orders 7',
    ])
  })
})
