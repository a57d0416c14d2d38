// Deliveries form no cycle, also where one request changes several topics.

import { incrementalAlterConfigs } from '@samsa/controller/configs'
import type { MetadataImage } from '@samsa/controller/image'
import { createTopics, deleteTopics } from '@samsa/controller/topics'
import { describe, expect, it } from 'vitest'
import {
  applied,
  decideContext,
  imageWith,
  newTopic,
} from '../../support/controller/controllers.ts'

const context = decideContext()
const name = 'delivery.target'
const empty = applied(imageWith([{ id: 1 }]), [
  { type: 'featureLevel', name: 'share.version', featureLevel: 1 },
])

/** Topics with their targets; '' for none. */
type Targets = Readonly<Record<string, string>>

function create(image: MetadataImage, targets: Targets) {
  const topics = Object.entries(targets).map(([topic, value]) =>
    newTopic(topic, { configs: value === '' ? [] : [{ name, value }] }),
  )
  return createTopics(image, { topics, validateOnly: false }, context)
}

function alter(image: MetadataImage, targets: Targets) {
  const resources = Object.entries(targets).map(([topic, value]) => {
    return { type: 'topic', name: topic, changes: [{ name, operation: 'set', value }] } as const
  })
  return incrementalAlterConfigs(image, { resources, validateOnly: false }, context)
}

const four = applied(empty, create(empty, { a: '', b: '', c: '', d: '' }).records)

describe('one request', () => {
  it('cannot make two topics deliver to each other', () => {
    expect(alter(four, { a: 'b', b: 'a' }).response).toMatchObject([
      { error: 'NONE' },
      { error: 'INVALID_CONFIG', message: 'delivery.target makes a loop: b -> a -> b' },
    ])
  })

  it('can reverse a delivery', () => {
    const image = applied(four, alter(four, { a: 'b' }).records)
    const { response } = alter(image, { a: '', b: 'a' })
    expect(response.map(({ error }) => error)).toEqual(['NONE', 'NONE'])
  })

  it('cannot close a cycle by creating deleted targets again', () => {
    const linked = applied(four, alter(four, { a: 'b', c: 'd' }).records)
    const topics = ['b', 'd'].map((topic) => ({ name: topic, topicId: null }))
    const image = applied(linked, deleteTopics(linked, { topics }, 0).records)
    expect(create(image, { b: 'c', d: 'a' }).response).toMatchObject([
      { error: 'NONE' },
      { error: 'INVALID_CONFIG', message: 'delivery.target makes a loop: d -> a -> b -> c -> d' },
    ])
  })
})

it('refuses a delivery.target that leads into an already stored cycle', () => {
  const cycle = [...alter(four, { a: 'b' }).records, ...alter(four, { b: 'a' }).records]
  expect(alter(applied(four, cycle), { c: 'a' }).response).toMatchObject([
    { error: 'INVALID_CONFIG', message: 'delivery.target makes a loop: c -> a -> b -> a' },
  ])
})

it('refuses a delivery.target for an existing topic with LogAppendTime', () => {
  const configs = [{ name: 'message.timestamp.type', value: 'LogAppendTime' }]
  const topics = [
    newTopic('used', { configs }),
    newTopic('new', { configs: [...configs, { name, value: 'a' }] }),
  ]
  const image = applied(four, createTopics(four, { topics, validateOnly: false }, context).records)
  expect(alter(image, { used: 'b', new: 'b' }).response).toMatchObject([
    { error: 'INVALID_CONFIG', message: expect.stringContaining('create a new topic') },
    { error: 'NONE' },
  ])
})
