// The operator finalizes an upgrade once the cluster is ready on the new release, unless held back.

import { metadataLevel } from '@samsa/controller/features'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage
const state = () => [stage.condition('UpgradeFinalized')?.reason, stage.cluster.level]

beforeEach(async () => {
  stage = await Stage.open()
  Object.assign(stage.cluster, { level: 1, supportedLevel: metadataLevel - 1 })
  stage.create(specOf({ version: '0.5.0' }))
  await stage.settle()
  expect(state()).toEqual(['EarlierRelease', 1])
  stage.cluster.supportedLevel = metadataLevel
})
afterEach(() => stage.close())

it('waits for the last pod, and then finalizes', async () => {
  stage.change(specOf())
  await stage.passes(2)
  expect(state()).toEqual(['NotReady', 1])
  await stage.settle()
  expect(state()).toEqual(['Finalized', metadataLevel])
})

it('keeps the way back while the spec says so, and is ready meanwhile', async () => {
  stage.change(specOf({ finalizeUpgrade: false }))
  await stage.settle()
  expect([...state(), stage.condition('Ready')?.status]).toEqual(['HeldBack', 1, 'True'])
  stage.change(specOf())
  await stage.settle()
  expect(state()).toEqual(['Finalized', metadataLevel])
})
