// Topic guards for topics that this node does not know, or not yet.

import { deleteTopics, metadata } from '@samsa/broker/protocols/kafka/guards/topics'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { describe, expect, it } from 'vitest'
import { callerWith, guardContext } from '../../../../../support/rights/fake-caller.ts'

const context = guardContext(6)

describe('DeleteTopics', () => {
  const topicId = 'A'.repeat(21).concat('Q')
  const request = {
    topics: [
      { name: 'seen', topicId: zeroUuid },
      { name: 'own', topicId: zeroUuid },
      { name: 'hidden', topicId: zeroUuid },
      { name: null, topicId },
    ],
    topicNames: [],
    timeoutMs: 1_000,
  }

  it('forwards a locally unknown topic to the controller only if the caller may delete it', () => {
    const rights = callerWith('DESCRIBE TOPIC seen', 'DESCRIBE TOPIC own', 'DELETE TOPIC own')
    const guarded = deleteTopics(request, rights, context)
    if ('response' in guarded) throw new Error('nothing was asked')
    expect(guarded.request.topics).toEqual([{ name: 'own', topicId: zeroUuid }])
    const response = guarded.complete?.({ throttleTimeMs: 0, responses: [] })
    expect(response?.responses.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['seen', errorCodes.UNKNOWN_TOPIC_OR_PARTITION],
      ['hidden', errorCodes.TOPIC_AUTHORIZATION_FAILED],
      [null, errorCodes.UNKNOWN_TOPIC_ID],
    ])
  })
})

describe('Metadata', () => {
  it.each([
    [true, []],
    [false, ['later']],
  ])('needs CREATE for a missing topic only if auto-creation is on: %s', (isCreated, passedOn) => {
    const request = {
      topics: [{ name: 'later', topicId: zeroUuid }],
      allowAutoTopicCreation: true,
      includeClusterAuthorizedOperations: false,
      includeTopicAuthorizedOperations: false,
    }
    const settings = { ...context, apiVersion: 12, autoCreateTopicsEnable: isCreated }
    const guarded = metadata(request, callerWith('DESCRIBE TOPIC later'), settings)
    if ('response' in guarded) throw new Error('nothing was asked')
    expect(guarded.request.topics?.map(({ name }) => name)).toEqual(passedOn)
  })
})
