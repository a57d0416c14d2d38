// The admin scenario against a whole node in a process of its own: over the socket, with topics
// that have logs, our answers are still those of Apache Kafka.

import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { expectedOf } from '../../support/admin/known-differences.ts'
import { type Call, play, type Response } from '../../support/admin/player.ts'
import { Cluster } from '../../support/conformance/cluster.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const vectors = new URL('../../support/admin/vectors/kafka-4.3.1.json', import.meta.url)
const recorded = JSON.parse(readFileSync(vectors, 'utf8')) as Response[]

let cluster: Cluster
let client: KafkaClient
beforeAll(async () => {
  cluster = await Cluster.start({ kind: 'samsa' })
  client = await KafkaClient.connect({ port: cluster.port })
})
afterAll(async () => {
  await client.close()
  await cluster.close()
})

describe('a node', () => {
  it('answers admin requests as Apache Kafka does', async () => {
    const call: Call = (api, version, request) => client.send(api, version, request as never)
    const responses = await play(call, { brokerPort: cluster.port })
    for (const [index, { title, api, version, response }] of recorded.entries()) {
      const expected = expectedOf(title, response)
      expect(withoutControllers(responses[index]?.response), `${api} ${version}: ${title}`).toEqual(
        withoutControllers(expected),
      )
    }
  })
})

/** `dev` gives the controller no Kafka protocol listener. */
function withoutControllers(response: unknown): unknown {
  return JSON.parse(JSON.stringify(response), (key, value: unknown) =>
    key === 'nodes' ? undefined : value,
  )
}
