// Topic and config admin beyond the recorded answers: refusals, timeouts, settings.

import type { Controller } from '@samsa/controller/controller'
import { ControllerError } from '@samsa/controller/errors'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { zeroUuid } from '@samsa/proto/wire/types'
import { afterEach, describe, expect, it } from 'vitest'
import { type LocalNode, startLocalNode } from '../../../../../support/admin/local-node.ts'

let node: LocalNode
afterEach(() => node.close())

const topic = (name: string) => ({
  name,
  numPartitions: 1,
  replicationFactor: 1,
  assignments: [],
  configs: [],
})
const create = (...names: string[]) => ({
  topics: names.map(topic),
  timeoutMs: 1000,
  validateOnly: false,
})
const remove = (...names: string[]) => ({
  topics: names.map((name) => ({ name, topicId: zeroUuid })),
  timeoutMs: 1000,
})

function refusing(error: Error): Partial<Record<keyof Controller, () => Promise<never>>> {
  const refuse = () => Promise.reject(error)
  return {
    createTopics: refuse,
    deleteTopics: refuse,
    createPartitions: refuse,
    alterConfigs: refuse,
    incrementalAlterConfigs: refuse,
  }
}

async function withController(controller: unknown): Promise<LocalNode> {
  return startLocalNode({ services: { controller: controller as Controller } })
}

describe('a request that the controller refuses as a whole', () => {
  const refusal = new ControllerError('NOT_CONTROLLER', 'not here')
  const refused = { errorCode: errorCodes.NOT_CONTROLLER, errorMessage: 'not here' }

  it('returns that error for each of its items', async () => {
    node = await withController(refusing(refusal))
    expect(await node.call('createTopics', 7, create('a', 'b'))).toMatchObject({
      topics: [
        { name: 'a', ...refused },
        { name: 'b', ...refused },
      ],
    })
    expect(await node.call('deleteTopics', 6, remove('a'))).toMatchObject({
      responses: [{ name: 'a', ...refused }],
    })
    const growth = { topics: [{ name: 'a', count: 2, assignments: null }] }
    expect(
      await node.call('createPartitions', 3, { ...growth, timeoutMs: 1, validateOnly: false }),
    ).toMatchObject({ results: [{ name: 'a', ...refused }] })
    for (const api of ['alterConfigs', 'incrementalAlterConfigs'] as const) {
      const resources = [
        { resourceType: 2, resourceName: 'a', configs: [] },
        { resourceType: 99, resourceName: 'b', configs: [] },
        { resourceType: 32, resourceName: 'c', configs: [] },
      ]
      expect(await node.call(api, 1, { resources, validateOnly: false })).toMatchObject({
        responses: [
          { resourceName: 'a', ...refused },
          { resourceName: 'b', errorCode: errorCodes.INVALID_REQUEST },
          { resourceName: 'c', ...refused },
        ],
      })
    }
  })

  it('throws if the error is not a ControllerError', async () => {
    node = await withController(refusing(new TypeError('a bug')))
    await expect(node.call('createTopics', 7, create('a'))).rejects.toThrow('a bug')
  })

  it('gets REQUEST_TIMED_OUT if the controller does not answer in time', async () => {
    const waits: number[] = []
    node = await startLocalNode({
      services: {
        controller: { createTopics: () => new Promise(() => undefined) } as unknown as Controller,
        timers: {
          schedule: (delayMs, action) => {
            waits.push(delayMs)
            action()
            return { cancel: () => undefined }
          },
        },
      },
    })
    expect(await node.call('createTopics', 7, create('a'))).toMatchObject({
      topics: [{ name: 'a', errorCode: errorCodes.REQUEST_TIMED_OUT }],
    })
    await node.call('createTopics', 7, { ...create('a'), timeoutMs: -5 })
    expect(waits).toEqual([1000, 0])
  })
})

describe('DeleteTopics', () => {
  it('is refused if delete.topic.enable is off, with the version’s error code', async () => {
    node = await startLocalNode({ overrides: ['delete.topic.enable=false'] })
    expect(await node.call('deleteTopics', 6, remove('a'))).toMatchObject({
      responses: [{ name: 'a', errorCode: errorCodes.TOPIC_DELETION_DISABLED }],
    })
    const old = { topicNames: ['a'], timeoutMs: 1000 }
    expect(await node.call('deleteTopics', 2, old)).toMatchObject({
      responses: [{ name: 'a', errorCode: errorCodes.INVALID_REQUEST }],
    })
  })

  it('refuses to delete internal topics, by name or by id', async () => {
    node = await startLocalNode()
    await node.call('createTopics', 7, create('__consumer_offsets', 'mine'))
    const topicId = node.controller.image().topicsByName.get('__consumer_offsets')?.id ?? ''
    for (const doomed of [
      { name: '__consumer_offsets', topicId: zeroUuid },
      { name: null, topicId },
    ]) {
      const request = { topics: [doomed, { name: 'mine', topicId: zeroUuid }], timeoutMs: 1000 }
      expect(await node.call('deleteTopics', 6, request)).toMatchObject({
        responses: [{ ...doomed, errorCode: errorCodes.INVALID_REQUEST }, { name: 'mine' }],
      })
    }
    expect([...node.controller.image().topicsByName.keys()]).toEqual(['__consumer_offsets'])
  })
})

describe('dynamic broker configs', () => {
  it('take effect at once, and a per-broker value overrides the cluster default', async () => {
    node = await startLocalNode()
    const set = (resourceName: string, value: string) =>
      node.call('incrementalAlterConfigs', 1, {
        resources: [
          {
            resourceType: 4,
            resourceName,
            configs: [{ name: 'log.retention.ms', configOperation: 0, value }],
          },
        ],
        validateOnly: false,
      })
    await set('', '1000')
    expect(node.services.config().logRetentionMs).toBe(1000)
    await set('1', '2000')
    expect(node.services.config().logRetentionMs).toBe(2000)
  })
})
