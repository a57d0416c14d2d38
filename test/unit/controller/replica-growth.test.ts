// When internal topics are checked for missing replicas.

import { ControllerError } from '@samsa/controller/errors'
import type { MetadataImage } from '@samsa/controller/image'
import { ReplicaGrowth } from '@samsa/controller/replica-growth'
import { expect, it } from 'vitest'
import { imageWith } from '../../support/controller/controllers.ts'

const brokers = (...ids: number[]): MetadataImage => imageWith(ids.map((id) => ({ id })))

it('adds replicas to internal topics until none is missing, and again per new broker', async () => {
  let image = brokers(1)
  let left = 2
  let begun = 0
  const rounds = new ReplicaGrowth({
    image: () => image,
    hasAllReplicas: () => left === 0,
    hasLostReplicas: () => false,
    grow: async () => {
      left--
      return ++begun
    },
  })
  const begunAfter = async (next: MetadataImage, missing: number) => {
    image = next
    left = missing
    for (let round = 0; round < 4; round++) await rounds.round()
    return begun
  }
  expect(await begunAfter(brokers(1), 2)).toBe(2)
  expect(await begunAfter(brokers(1, 2), 1)).toBe(3)
  // Replicas that are later moved off a broker stay off it.
  expect(await begunAfter(brokers(1, 2), 1)).toBe(3)
  // A returning broker counts as new only if it was unregistered in between.
  expect(await begunAfter(brokers(1), 1)).toBe(3)
  expect(await begunAfter(brokers(1, 2), 1)).toBe(4)
})

it('does not add removed replicas back after a controller failover', async () => {
  let isActive = false
  let hasAll = true
  let begun = 0
  const rounds = new ReplicaGrowth({
    image: () => brokers(1, 2, 3),
    hasAllReplicas: () => hasAll,
    hasLostReplicas: () => false,
    grow: async () => {
      if (!isActive) throw new ControllerError('NOT_CONTROLLER', 'another is')
      return ++begun
    },
  })
  await rounds.round()
  hasAll = false
  isActive = true
  await rounds.round()
  expect(begun).toBe(0)
})

it('adds no replicas after a cancelled reassignment until a broker joins', async () => {
  let image = brokers(1, 2)
  let begun = 0
  const growing = brokers(1, 2)
  const rounds = new ReplicaGrowth({
    image: () => image,
    hasAllReplicas: () => false,
    hasLostReplicas: (before, after) => before === growing && after !== growing,
    grow: async () => {
      image = growing
      return ++begun
    },
  })
  await rounds.round()
  image = brokers(1, 2)
  await rounds.round()
  await rounds.round()
  expect(begun).toBe(1)
  image = brokers(1, 2, 3)
  await rounds.round()
  expect(begun).toBe(2)
})
