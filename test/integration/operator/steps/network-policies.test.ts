// Whom the NetworkPolicies admit.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { ApiError } from '../../../support/kube-api/store.ts'
import { poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage

beforeEach(async () => {
  stage = await Stage.open()
})

afterEach(async () => {
  expect(stage.failures).toEqual([])
  await stage.close()
})

const collection = 'networking.k8s.io/v1/networkpolicies'
const peers = (app: string) => ({ networkPolicyPeers: [{ podSelector: { matchLabels: { app } } }] })
const authentication = { type: 'scram-sha-512' }

const specWith = (plain: object, over: object = {}) =>
  specOf({
    nodePools: [poolOf(1)],
    listeners: [
      { name: 'plain', port: 9092, type: 'internal', ...plain },
      { name: 'secure', port: 9093, type: 'internal', authentication },
    ],
    console: {},
    ...over,
  })

interface Rule {
  readonly from?: readonly { podSelector: { matchLabels: Record<string, string> } }[]
  readonly ports: readonly { port: number }[]
}

/** By port, the first label of each peer. As in Kubernetes, no peers are all peers. */
function admitted(): Record<number, string> {
  const rules = stage
    .list(collection)
    .flatMap((one) => (one['spec'] as { ingress: Rule[] }).ingress)
  const entries = rules.flatMap(({ from = [], ports }) => {
    const names = from.map(({ podSelector }) => Object.values(podSelector.matchLabels)[0])
    return (ports.length === 0 ? [{ port: 'all' }] : ports).map(({ port }) => [
      port,
      names.join() || 'all',
    ])
  })
  return Object.fromEntries(entries)
}

const inner = { 19092: 'c', 19093: 'c', 19094: 'samsa-operator' }

it('follows the peers and the switches without a restart', async () => {
  stage.create(specWith({}))
  await stage.settle()
  const pods = stage.podUids()
  const after = async (spec: object) => {
    stage.change(spec)
    await stage.settle()
    return admitted()
  }
  const open = { ...inner, 9092: 'all', 9093: 'all', 8080: 'all', 14092: 'all' }
  expect(admitted()).toEqual(open)
  const guarded = specWith(peers('shop'), { metrics: peers('prometheus'), console: peers('proxy') })
  const named = { 9092: 'c,shop', 8080: 'samsa-operator,prometheus', 14092: 'proxy' }
  expect(await after(guarded)).toEqual({ ...open, ...named })
  expect(await after(specWith({}, { networkPolicy: { defaultDeny: true } }))).toEqual({
    ...inner,
    9092: 'c',
    9093: 'c,samsa-console',
    8080: 'samsa-operator',
  })
  await after({ ...guarded, networkPolicy: { enabled: false } })
  expect(stage.names(collection)).toEqual([])
  expect(stage.condition('ConfigApplied')?.message).toContain('it needs networkPolicy.enabled')
  expect(stage.podUids()).toEqual(pods)
})

it('opens no port for peers that Kubernetes refuses', async () => {
  stage.server.store.admit = (_collection, object) => {
    if (object.kind !== 'NetworkPolicy' || !JSON.stringify(object).includes('wrong')) return object
    throw new ApiError(422, 'Invalid', 'no such label')
  }
  stage.create(specWith(peers('wrong'), { console: peers('wrong') }))
  await stage.passes(3)
  expect(admitted()[9092]).toBe('c')
  expect(stage.names('apps/v1/deployments')).toEqual([])
  expect(stage.condition('ListenersReady')?.message).toContain('check networkPolicyPeers')
  stage.change(specWith(peers('shop')))
  await stage.settle()
  stage.change(specWith(peers('wrong')))
  await stage.pass()
  expect(admitted()[9092]).toBe('c,shop')
})
