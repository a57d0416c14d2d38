// Publishes wait while their node is fenced, for a limited time.

import type { Publishing } from '@samsa/broker/features/rabbitmq/publish/publishing'
import { PublishGate } from '@samsa/broker/features/rabbitmq/routing/publish-gate'
import { heldBytesMax, spreadTimeoutMs } from '@samsa/broker/features/rabbitmq/topology/limits'
import { describe, expect, it } from 'vitest'
import { TopologyCluster } from '../../../../../support/messaging/topology-cluster.ts'

function fenced() {
  const cluster = new TopologyCluster([1, 2])
  const seen: string[] = []
  const publisher: Publishing = {
    hasRoom: true,
    isOverfull: false,
    whenRoom: (action) => action(),
    publish(_vhost, { routingKey }, waiter) {
      if (routingKey === 'unbound') return false
      waiter.onOutcome(true)
      return true
    },
  }
  const gate = new PublishGate(publisher, cluster.at(1).store, () => void seen.push('given up'))
  const publish = (routingKey: string, bytes = 1) => {
    const message = { exchange: 'x', routingKey, properties: {}, body: Buffer.alloc(bytes) }
    gate.publish('/', message, {
      onOutcome: (isStored) => void seen.push(`${routingKey} ${isStored}`),
    })
  }
  cluster.setFenced(1, true)
  return { cluster, gate, publish, seen }
}

describe('the publishes at a fenced node', () => {
  it('go on in order when it is back, and stop their connections meanwhile', async () => {
    const { cluster, gate, publish, seen } = fenced()
    for (const key of ['a', 'unbound', 'b']) publish(key, heldBytesMax / 2)
    gate.whenRoom(() => publish('c'))
    await cluster.pass(20)
    expect([seen, gate.hasRoom]).toEqual([[], false])
    cluster.setFenced(1, false)
    await cluster.pass(50)
    expect([seen, gate.hasRoom]).toEqual([['a true', 'unbound false', 'b true', 'c true'], true])
  })

  it('are refused if it stays away', async () => {
    const { cluster, publish, seen } = fenced()
    publish('a')
    cluster.time.advance(spreadTimeoutMs)
    await cluster.pass(1)
    expect(seen).toEqual(['given up', 'a false'])
  })
})
