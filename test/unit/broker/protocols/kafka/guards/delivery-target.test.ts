// Setting delivery.target requires WRITE on the target topic.

import { alterConfigs, incrementalAlterConfigs } from '@samsa/broker/protocols/kafka/guards/configs'
import { createTopics } from '@samsa/broker/protocols/kafka/guards/topics'
import { emptyImage } from '@samsa/controller/image/draft'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'
import { callerWho, guardContext } from '../../../../../support/rights/fake-caller.ts'

const image = {
  ...emptyImage,
  configs: new Map([['topic:old', new Map([['delivery.target', 'b']])]]),
}
const context = guardContext(7, image)

/** May do anything but write to `b`. */
const rights = callerWho(
  (operation, type, name) => type !== 'CLUSTER' && (operation !== 'WRITE' || name !== 'b'),
)

const denied = errorCodes.TOPIC_AUTHORIZATION_FAILED
const targets = [
  ['to-a', 'a'],
  ['to-b', 'b'],
  ['old', 'b'],
  ['none', ''],
] as const

describe('delivery.target', () => {
  it('needs WRITE on the target topic in CreateTopics', () => {
    const topics = targets.map(([name, value]) => ({
      name,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [{ name: 'delivery.target', value }],
    }))
    const guarded = createTopics({ topics, timeoutMs: 1, validateOnly: false }, rights, context)
    if ('response' in guarded) throw new Error('nothing was asked')
    expect(guarded.request.topics.map(({ name }) => name)).toEqual(['to-a', 'old', 'none'])
    const response = guarded.complete?.({ throttleTimeMs: 0, topics: [] })
    expect(response?.topics).toMatchObject([{ name: 'to-b', errorCode: denied }])
  })

  it.each([
    ['AlterConfigs', alterConfigs],
    ['IncrementalAlterConfigs', incrementalAlterConfigs],
  ])('needs WRITE on the target topic in %s, unless it is unchanged', (_, guard) => {
    const resources = targets.map(([resourceName, value]) => ({
      resourceType: 2,
      resourceName,
      configs: [{ name: 'delivery.target', configOperation: 0, value }],
    }))
    const guarded = guard({ resources, validateOnly: false }, rights, context)
    if ('response' in guarded) throw new Error('nothing was asked')
    const asked = guarded.request.resources.map(({ resourceName }) => resourceName)
    expect(asked).toEqual(['to-a', 'old', 'none'])
    const response = guarded.complete?.({ throttleTimeMs: 0, responses: [] })
    expect(response?.responses).toMatchObject([{ resourceName: 'to-b', errorCode: denied }])
  })
})
