// Compares our handlers with the responses of a three-node Apache Kafka 4.3.1 to the same requests:
// elections, reassignments, features, the quorum, a failed broker.
// test/support/admin/record-cluster.ts records the vectors.

import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { clusterScenario } from '../../../../../support/admin/cluster-scenario.ts'
import { comparable } from '../../../../../support/admin/comparable.ts'
import { clusterDifferences, expectedIn } from '../../../../../support/admin/known-differences.ts'
import { startLocalCluster } from '../../../../../support/admin/local-cluster.ts'
import { brokerPort } from '../../../../../support/admin/local-node.ts'
import { playScenario, type Response } from '../../../../../support/admin/player.ts'

const vectors = new URL(
  '../../../../../support/admin/vectors/kafka-4.3.1-cluster.json',
  import.meta.url,
)
const recorded = JSON.parse(readFileSync(vectors, 'utf8')) as Response[]

const cluster = await startLocalCluster()
const responses = await playScenario(clusterScenario, {
  call: (...asked) => cluster.call(...asked),
  happen: (event) => cluster.happen(event),
  brokerPort,
})
await cluster.close()

describe('cluster answers', () => {
  it('were recorded for the current scenario', () => {
    const steps = recorded.map(({ title, api, version, request }) => ({
      title,
      api,
      version,
      request,
    }))
    const asked = clusterScenario.filter((step) => !('event' in step))
    expect(steps).toEqual(JSON.parse(JSON.stringify(asked)))
  })

  it('list known differences from Kafka only for existing steps', () => {
    const titles = recorded.map(({ title }) => title)
    expect(titles).toEqual(expect.arrayContaining(Object.keys(clusterDifferences)))
  })

  for (const [index, { title, api, version, response }] of recorded.entries()) {
    it(`${api} ${version}: ${title}`, () => {
      const expected = expectedIn(clusterDifferences, title, response)
      expect(comparable(responses[index]?.response)).toEqual(comparable(expected))
    })
  }
})
