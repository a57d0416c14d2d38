// Fetching and acknowledging in a share group requires READ on the group and on each topic.

import type { Rights } from '@samsa/broker/authorization/authorizer'
import { shareAcknowledge, shareFetch } from '@samsa/broker/authorization/guards/share-groups'
import { emptyImage } from '@samsa/controller/image/draft'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it } from 'vitest'

const [orders, bills, gone] = ['AAAAAAAAAAAAAAAAAAAAAQ', 'AAAAAAAAAAAAAAAAAAAAAg', 'gone']
const topic = (name: string, id: string) => ({ name, id, partitions: [] })
const image = {
  ...emptyImage,
  topicsById: new Map([
    [orders, topic('orders', orders)],
    [bills, topic('bills', bills)],
  ]),
}
const context = { apiVersion: 2, image, autoCreateTopicsEnable: true }

function rightsOf(...allowed: readonly string[]): Rights {
  const none = () => false
  const can: Rights['can'] = (operation, type, name) =>
    allowed.includes(`${operation} ${type} ${name}`)
  const rights: Rights = {
    can,
    canOnCluster: none,
    canOnAny: none,
    bits: () => 0,
    get quietly() {
      return rights
    },
  }
  return rights
}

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

it('refuses those who may not read the group', () => {
  const rights = rightsOf('READ TOPIC orders')
  const refused = { response: { errorCode: errorCodes.GROUP_AUTHORIZATION_FAILED } }
  expect(shareFetch(fetch, rights, context)).toMatchObject(refused)
  expect(shareAcknowledge(member, rights, context)).toMatchObject(refused)
})

it('marks the topics of a fetch that may not be read, and keeps them', () => {
  const guarded = shareFetch(fetch, rightsOf('READ GROUP g', 'READ TOPIC orders'), context)
  expect(guarded).toMatchObject({ request: { topics, refusedTopics: [bills] } })
})

it('answers for the topics whose records may not be acknowledged', () => {
  const rights = rightsOf('READ GROUP g', 'READ TOPIC orders')
  const guarded = shareAcknowledge(member, rights, context)
  if (!('request' in guarded)) throw new Error('the handler is not asked')
  expect(guarded.request.topics.map(({ topicId }) => topicId)).toEqual([orders, gone])
  const nothing = { errorCode: errorCodes.NONE, responses: [], nodeEndpoints: [] }
  const errorCode = errorCodes.TOPIC_AUTHORIZATION_FAILED
  expect(guarded.complete?.(nothing).responses).toMatchObject([
    { topicId: bills, partitions: [{ partitionIndex: 0, errorCode }] },
  ])
})
