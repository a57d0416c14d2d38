// Questions to all brokers leave out one that accepts the connection and never answers.

import { supportedFeatures } from '@samsa/kafka-client/cluster-state'
import { TimeoutError } from '@samsa/kafka-client/errors'
import { replicaSizes } from '@samsa/kafka-client/log-dirs'
import { expect, it } from 'vitest'
import { fakeCluster } from '../../support/fake-cluster.ts'

it.each([
  ['sizes', replicaSizes],
  ['features', supportedFeatures],
])('leaves out the %s of a broker that times out', async (_, ask) => {
  const silent = () => {
    throw new TimeoutError('no answer')
  }
  const cluster = fakeCluster({ answers: { describeLogDirs: silent, apiVersions: silent } })
  expect((await ask(cluster, [1])).size).toBe(0)
})
