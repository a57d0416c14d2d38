// What the operator makes of MQTT's listeners, rules and rights.

import { expect, it, onTestFinished } from 'vitest'
import { desiredAcls } from '../../../../operator/reconcile/user-rights.ts'
import type { KafkaUser } from '../../../../operator/resources/kafka-user.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

const mqtt = { protocol: 'mqtt', type: 'internal' }
const listeners = [
  { ...mqtt, name: 'open', port: 1883, tls: true },
  { ...mqtt, name: 'closed', port: 8883, tls: true, authentication: { type: 'scram-sha-512' } },
]
const specWith = (...rules: object[]) =>
  specOf({ nodePools: [poolOf(1)], listeners, mqtt: { rules } })

it('admits anonymous clients only where asked, and sets rules without a restart', async () => {
  const stage = await Stage.open()
  onTestFinished(() => stage.close())
  stage.create(specWith({ filter: 'a/#', topic: 't', levels: [2, 3] }))
  await stage.settle()
  expect(stage.properties('c-nodes-0')).toContain('samsa.mqtt.anonymous.listeners=OPEN\n')
  const pods = stage.podUids()
  expect(stage.condition('ConfigApplied')?.message).toContain('MQTT rule for t has no effect')

  stage.change(specWith({ filter: 'a#', topic: 't' }))
  await stage.passes(1)
  expect(stage.condition('ConfigApplied')).toMatchObject({ reason: 'InvalidConfig' })
  expect(stage.cluster.defaults['samsa.mqtt.rules']).toBe('a/#=t:2+3')

  stage.change(specWith())
  await stage.settle()
  expect(stage.cluster.defaults['samsa.mqtt.rules']).toBeUndefined()
  expect(stage.podUids()).toEqual(pods)
})

it('warns of rules without a listener, and not of one whose topic the spec creates', async () => {
  const stage = await Stage.open()
  onTestFinished(() => stage.close())
  const rules = [{ filter: 'a/#', topic: 't' }]
  stage.create(specOf({ nodePools: [poolOf(1)], topics: [{ name: 't' }], mqtt: { rules } }))
  await stage.settle()
  const warning = 'mqtt.rules has no effect: it needs a listener with protocol mqtt'
  expect(stage.events('NoEffect')).toEqual([warning])
})

it('starts no pod for a listener without TLS, and names the field to set', async () => {
  const stage = await Stage.open()
  onTestFinished(() => stage.close())
  const spec = specOf({
    nodePools: [poolOf(1)],
    listeners: [{ ...mqtt, name: 'open', port: 1883 }],
  })
  stage.create(spec)
  await stage.passes(2)
  expect(stage.condition('Ready')?.message).toContain('give it tls: true, or set in spec.config')
  expect(stage.podUids()).toEqual([])
  stage.change({ ...spec, config: { 'samsa.sasl.plain.without.tls.enable': 'true' } })
  await stage.settle()
})

it('gives a right on a filter as an ACL of a topic resource', () => {
  const acls = [{ resource: { type: 'mqtt', name: 'd/%u/#' }, operations: ['Read'] }]
  const user = { metadata: { name: 'ann' }, spec: { acls } } as unknown as KafkaUser
  expect(desiredAcls(user)).toMatchObject([{ resourceType: 'topic', resourceName: '/mqtt/d/%u/#' }])
})
