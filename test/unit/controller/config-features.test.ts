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

it('samsa.held.version is lowered only unsafely while a topic can hold records', () => {
  const name = 'samsa.held.version'
  const raised = applied(upgraded, [{ type: 'featureLevel', name, featureLevel: 1 }])
  const holding = applied(raised, alter(raised, 'topic', 'queue.enable', 'false').records)
  const lower = (image: MetadataImage, upgradeType: 'safe-downgrade' | 'unsafe-downgrade') => {
    const updates = [{ name, maxVersionLevel: 0, upgradeType }]
    return updateFeatures(image, { updates, validateOnly: false }, context).response[0]
  }
  expect(lower(holding, 'safe-downgrade')?.message).toContain('records that wait in topic t')
  expect(lower(holding, 'unsafe-downgrade')?.error).toBe('NONE')
  expect(lower(raised, 'safe-downgrade')?.error).toBe('NONE')
})
