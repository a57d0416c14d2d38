// Requests to all brokers, of which one accepts the connection and never answers.

import { TimeoutError } from '@samsa/kafka-client/errors'
import { supportedFeatures } from '@samsa/kafka-client/nodes/cluster-state'
import { replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import { expect, it } from 'vitest'
import { fakeCluster } from '../../support/fake-cluster.ts'

const silent = () => {
  throw new TimeoutError('no answer')
}
const cluster = fakeCluster({ responses: { describeLogDirs: silent, apiVersions: silent } })

it('supportedFeatures omits a broker that times out', async () => {
  expect((await supportedFeatures(cluster, [1])).size).toBe(0)
})

it('replicaSizes fails on a broker that times out, rather than report it as empty', async () => {
  await expect(replicaSizes(cluster, [1])).rejects.toThrow(TimeoutError)
})
