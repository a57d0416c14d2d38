// A KafkaCluster that a newer release has written, as an operator finds it after a rollback.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { clusterPlace, Stage } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
  stage.create()
  await stage.settle()
})
afterEach(() => stage.close())

it('is left alone, and says which fields the operator lacks', async () => {
  const { store } = stage.server
  const listeners = [
    { name: 'plain', port: 9092, type: 'internal', later: true },
    { name: 'next', port: 4222, type: 'internal', protocol: 'nats', later: true },
  ]
  store.mergePatch(clusterPlace, { spec: { listeners } })
  store.mergePatch(clusterPlace, { status: { kept: { a: 1 } } }, 'status')
  const objects = () => ['v1/pods', 'v1/services', 'v1/secrets'].map((one) => stage.list(one))
  const before = objects()
  await stage.passes(2)
  expect(objects()).toEqual(before)
  expect(stage.status()).toMatchObject({ kept: { a: 1 } })
  const paths = 'spec.listeners[].later,spec.listeners[].protocol=nats,status.kept'
  const message = expect.stringContaining(`samsa.io/ignore-fields=${paths}`)
  expect(stage.condition('Ready')).toMatchObject({
    status: 'False',
    reason: 'NewerFields',
    message,
  })
  expect(stage.events('NewerFields')).toContainEqual(message)
})

it('goes on only without the fields that the annotation names', async () => {
  stage.server.store.mergePatch(clusterPlace, { spec: { later: 1, latest: 2 } })
  stage.annotate({ 'samsa.io/ignore-fields': 'spec.later' })
  await stage.pass()
  expect(stage.condition('Ready')?.reason).toBe('NewerFields')
  stage.annotate({ 'samsa.io/ignore-fields': 'spec.later,spec.latest' })
  await stage.settle()
})
