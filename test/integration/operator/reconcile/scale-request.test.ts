// `kubectl scale` and autoscalers, which set spec.scaleTo. The rules need a real API server.

import { afterEach, beforeEach, expect, it } from 'vitest'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { ApiError } from '../../../support/kube-api/store.ts'
import { clusterPlace, poolOf, Stage, specOf } from '../../../support/operator/stage.ts'

let stage: Stage
beforeEach(async () => {
  stage = await Stage.open()
})
afterEach(() => stage.close())

const pools = (brokers: number, over: object = {}) =>
  specOf({
    nodePools: [
      poolOf(1, { name: 'controllers', roles: ['controller'] }),
      poolOf(brokers, { name: 'brokers', roles: ['broker'] }),
    ],
    ...over,
  })
const scale = (scaleTo: number) =>
  stage.server.store.mergePatch(clusterPlace, { spec: { scaleTo } })

function sizes() {
  const { spec } = stage.server.store.get(clusterPlace) as unknown as KafkaCluster
  return { pools: spec.nodePools.map(({ replicas }) => replicas), scaleTo: spec.scaleTo }
}

it('changes the pool of brokers alone, and a later edit of the pool counts', async () => {
  stage.create(pools(1))
  await stage.settle()
  scale(3)
  await stage.settle()
  expect(sizes()).toEqual({ pools: [1, 3] })
  expect(stage.status()).toMatchObject({ readyBrokers: 3, voters: [0] })
  stage.change(pools(2))
  await stage.settle()
  expect(stage.names('v1/pods')).toEqual(['c-brokers-1', 'c-brokers-2', 'c-controllers-0'])
})

it('changes the spec of a paused cluster, and nothing else', async () => {
  stage.create(pools(1, { paused: true }))
  scale(2)
  await stage.pass()
  expect(sizes()).toEqual({ pools: [1, 2] })
  expect(stage.names('v1/pods')).toEqual([])
})

it('does not overwrite an edit that is made meanwhile', async () => {
  stage.create(pools(1, { paused: true }))
  scale(2)
  stage.server.fault = ({ method }) => {
    if (method === 'PATCH') scale(4)
    return undefined
  }
  await expect(stage.pass()).rejects.toThrow('has been modified')
  stage.server.fault = () => undefined
  await stage.pass()
  expect(sizes()).toEqual({ pools: [1, 4] })
})

it('withdraws a request with a warning if the edit is refused, but not if it failed', async () => {
  stage.create(pools(1, { paused: true }))
  scale(9)
  const respond = (code: number) => {
    stage.server.store.admit = (_collection, object) => {
      if (!JSON.stringify(object['spec'] ?? {}).includes('"replicas":9')) return object
      throw new ApiError(code, 'Refused', 'a policy allows 8')
    }
  }
  respond(500)
  await expect(stage.pass()).rejects.toThrow('a policy allows 8')
  expect(sizes()).toEqual({ pools: [1, 1], scaleTo: 9 })
  respond(422)
  await stage.pass()
  expect(sizes()).toEqual({ pools: [1, 1] })
  expect(stage.events('ScaleRefused')).toEqual(['not scaled to 9: a policy allows 8'])
})

it("keeps an autoscaler's number beside the pool's, which is the least", async () => {
  const brokersAfter = async (spec: object) => {
    stage.server.store.mergePatch(clusterPlace, { spec } as never)
    await stage.settle()
    return stage.status().readyBrokers
  }
  stage.create(pools(2, { autoscaled: true }))
  await stage.settle()
  expect(sizes()).toEqual({ pools: [1, 2], scaleTo: 2 })
  expect(stage.status().selector).toBe('samsa.io/cluster=c,samsa.io/broker=true')
  expect(await brokersAfter({ scaleTo: 4 })).toBe(4)
  expect(sizes()).toEqual({ pools: [1, 2], scaleTo: 4 })
  expect(await brokersAfter({ scaleTo: 1 })).toBe(2)
  await brokersAfter({ scaleTo: 3 })
  // Nothing is left that the previous release does not know.
  expect(await brokersAfter({ autoscaled: null })).toBe(3)
  expect(sizes()).toEqual({ pools: [1, 3] })
  expect(stage.status().selector).toBeUndefined()
})

it("drops an autoscaler's last number if there are several pools of brokers again", async () => {
  const nodePools = [poolOf(1), poolOf(2, { name: 'more', roles: ['broker'] })]
  stage.create(specOf({ nodePools, scaleTo: 5, paused: true }))
  await stage.pass()
  expect(sizes()).toEqual({ pools: [1, 2] })
})
