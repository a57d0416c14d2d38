// Configs unknown to earlier versions can be set only when no such node can be present, and they
// block a downgrade that would allow one.

import { incrementalAlterConfigs } from '@samsa/controller/configs'
import { updateFeatures } from '@samsa/controller/feature-updates'
import type { MetadataImage } from '@samsa/controller/image'
import { createTopics } from '@samsa/controller/topics'
import { expect, it } from 'vitest'
import {
  applied,
  decideContext,
  imageWith,
  newTopic,
} from '../../support/controller/controllers.ts'

const context = decideContext()
const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
const old = applied(imageWith([{ id: 1 }]), [{ type: 'topic', name: 't', topicId }])
const upgraded = applied(old, [{ type: 'featureLevel', name: 'share.version', featureLevel: 1 }])

function alter(
  image: MetadataImage,
  type: 'topic' | 'group',
  config: string,
  value: string | null,
) {
  const operation = value === null ? ('delete' as const) : ('set' as const)
  const resource = { type, name: 't', changes: [{ name: config, operation, value }] }
  return incrementalAlterConfigs(image, { resources: [resource], validateOnly: false }, context)
}

it.each([
  ['topic', 'queue.enable'],
  ['topic', 'message.ttl.ms'],
  ['group', 'share.filter'],
  ['group', 'consumer.assignor.offload.enable'],
] as const)('a %s accepts %s only once share.version is 1', (type, name) => {
  const refused = alter(old, type, name, 'x')
  expect(refused.records).toEqual([])
  expect(refused.response[0]).toMatchObject({
    error: 'INVALID_CONFIG',
    message: expect.stringContaining('upgrade --feature share.version=1'),
  })
  expect(alter(upgraded, type, name, 'x').response[0]?.error).toBe('NONE')
})

it('a new topic accepts queue.enable only once share.version is 1', () => {
  const topics = [newTopic('new', { configs: [{ name: 'queue.enable', value: 'true' }] })]
  const create = (image: MetadataImage) =>
    createTopics(image, { topics, validateOnly: false }, context).response[0]?.error
  expect(create(old)).toBe('INVALID_CONFIG')
  expect(create(upgraded)).toBe('NONE')
})

it('share.version cannot be downgraded while a topic has queue.enable', () => {
  const down = { name: 'share.version', maxVersionLevel: 0, upgradeType: 'safe-downgrade' } as const
  const lower = (image: MetadataImage) =>
    updateFeatures(image, { updates: [down], validateOnly: false }, context).response[0]
  const holding = applied(upgraded, alter(upgraded, 'topic', 'queue.enable', 'true').records)
  expect(lower(holding)).toMatchObject({
    error: 'INVALID_UPDATE_VERSION',
    message: expect.stringContaining('topic t (queue.enable)'),
  })
  const removed = applied(holding, alter(holding, 'topic', 'queue.enable', null).records)
  expect(lower(removed)?.error).toBe('NONE')
})
