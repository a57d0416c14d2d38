// The name lengths that admission allows match the names that the operator generates.

import { describe, expect, it } from 'vitest'
import {
  bootstrapServiceName,
  type Listener,
  nodesServiceName,
  operatorServiceName,
  podName,
} from '../../../../operator/desired/names.ts'
import { clusterName } from '../../../../operator/resources/cluster-name.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'

const cluster = { metadata: { name: 'c' } } as KafkaCluster
const listener = (type: Listener['type']) => ({ name: 'out', port: 9094, type, tls: false })
const cel = clusterName.map((rule) => rule.cel).join('\n')

/** The length of a generated name without its user-chosen parts. */
const added = (name: string, ...chosen: string[]) => name.length - chosen.join('').length

describe('the rules for the name of a cluster', () => {
  it('match the longest Service names', () => {
    const inside = bootstrapServiceName(cluster, listener('internal'))
    const outside = bootstrapServiceName(cluster, listener('loadbalancer'))
    expect(cel).toContain(
      `(one.type == 'internal' ? ${added(inside, 'c')} : one.name.size() + ${added(outside, 'c', 'out')})`,
    )
    for (const other of [operatorServiceName(cluster), nodesServiceName(cluster)]) {
      expect(other.length).toBeLessThan(inside.length)
    }
  })

  it('match the pod names, by the digits of the highest id', () => {
    const digits = [999, 99, 9].map((id) =>
      added(podName('c', { id, pool: { name: 'p' } }), 'c', 'p'),
    )
    expect(cel).toContain(
      `(pool.replicas > 100 ? ${digits[0]} : pool.replicas > 10 ? ${digits[1]} : ${digits[2]})`,
    )
  })
})
