// The broker's own loader accepts the configuration that the operator writes, for every kind of
// node and listener.

import { describe, expect, it } from 'vitest'
import { serverProperties } from '../../../../operator/desired/server-properties.ts'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const pool = (roles: readonly string[]) => ({
  name: 'nodes',
  roles,
  replicas: 3,
  topologyKey: 'zone',
  volumes: [
    { id: 0, size: '1Gi' },
    { id: 1, size: '1Gi' },
  ],
})

const clusterOf = (roles: readonly string[]): KafkaCluster =>
  ({
    metadata: { name: 'c', namespace: 'ns' },
    spec: {
      nodePools: [pool(roles)],
      listeners: [
        { name: 'plain', port: 9092, type: 'internal' },
        { name: 'outside', port: 9094, type: 'nodeport' },
        { name: 'tls', port: 9095, type: 'internal', tls: true },
        { name: 'mtls', port: 9096, type: 'internal', tls: true, authentication: { type: 'tls' } },
        { name: 'scram', port: 9097, type: 'internal', authentication: { type: 'scram-sha-256' } },
        {
          name: 'jobs',
          protocol: 'amqp',
          port: 5671,
          type: 'internal',
          tls: true,
          authentication: { type: 'scram-sha-512' },
        },
      ],
      authorization: { superUsers: ['User:admin'] },
      config: { 'min.insync.replicas': 2, 'log.retention.ms': '86400000' },
    },
  }) as unknown as KafkaCluster

describe.each([[['broker', 'controller']], [['broker']], [['controller']]])(
  'a node that is %s',
  (roles) => {
    it.each([null, 'an-id'])('gets a configuration without warnings (cluster %s)', (clusterId) => {
      const cluster = clusterOf(roles)
      const [nodePool] = cluster.spec.nodePools
      if (nodePool === undefined) throw new Error('the cluster has a pool')
      const nodeOf = (id: number) => ({
        id,
        pool: nodePool,
        zone: 'zone-1',
        brokerCount: 1,
        brokerIds: [id],
      })
      const controllerIds = roles.includes('controller') ? [0, 1, 2] : [10, 11, 12]
      const { text } = serverProperties({
        cluster,
        node: nodeOf(0),
        controllers: controllerIds.map(nodeOf),
        clusterId,
        exposed: new Map([['outside', new Map([[0, { host: '10.0.0.1', port: 30_094 }]])]]),
        isDynamic: (name) => name === 'min.insync.replicas',
      })
      const { config, warnings } = loadBrokerConfig({ text })
      expect(warnings).toEqual([])
      expect(config.controllerQuorumVoters).toHaveLength(
        clusterId && controllerIds[0] === 0 ? 0 : 3,
      )
      expect(config.nodeId).toBe(0)
      expect(config.isAuthorized).toBe(true)
      // The operator is a super user, because it manages everything.
      expect([...config.superUsers]).toEqual(['User:CN=samsa:operator', 'User:admin'])
      for (const { host } of config.advertisedControllerListeners) {
        expect(host).toBe('c-nodes-0.c-nodes.ns.svc')
      }
      expect(config.grpcAdvertisedListener).toEqual({
        host: 'c-nodes-0.c-nodes.ns.svc',
        port: 19_092,
      })
    })
  },
)
