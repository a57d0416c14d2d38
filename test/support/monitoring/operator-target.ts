// Serves the operator's own metrics without a Kubernetes, for one cluster and one failed
// reconciliation.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { KafkaCluster } from '@samsa/operator/resources/kafka-cluster'
import { OperatorMetrics } from '@samsa/operator/run/metrics'
import { freePort } from '../conformance/ports.ts'

export interface OperatorTarget {
  readonly address: string
  hibernate(): void
  close(): void
}

export async function startOperatorTarget(metadata: object): Promise<OperatorTarget> {
  const spec = { hibernated: false }
  const none = () => []
  const metrics = new OperatorMetrics({
    clusters: () => [{ metadata, spec } as KafkaCluster],
    topics: none,
    users: none,
    mirrors: none,
    definitions: none,
    isLeader: () => true,
    depths: () => new Map(),
  })
  await Promise.allSettled([metrics.timed('KafkaCluster', () => Promise.reject(new Error('no')))])
  const server = createServer((_request, response) => {
    response.setHeader('content-type', metrics.registry.contentType)
    // A failure is an unhandled rejection, which fails the test.
    void metrics.registry.metrics().then((text) => response.end(text))
  })
  const port = await freePort()
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return {
    address: `127.0.0.1:${port}`,
    hibernate() {
      spec.hibernated = true
    },
    close() {
      server.close()
      server.closeAllConnections()
    },
  }
}
