// Compares our handlers with Apache Kafka 4.3.1's responses to the same requests: error codes,
// messages, defaults, paging, config sources. test/support/admin/record.ts records the vectors.

import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { expectedOf, knownDifferences } from '../../../../../support/admin/known-differences.ts'
import { brokerPort, startLocalNode } from '../../../../../support/admin/local-node.ts'
import { play, type Response } from '../../../../../support/admin/player.ts'
import { adminScenario } from '../../../../../support/admin/scenario.ts'

const vectors = new URL('../../../../../support/admin/vectors/kafka-4.3.1.json', import.meta.url)
const recorded = JSON.parse(readFileSync(vectors, 'utf8')) as Response[]

const node = await startLocalNode()
const responses = await play((...asked) => node.call(...asked), { brokerPort })
await node.close()

describe('admin answers', () => {
  it('were recorded for the current scenario', () => {
    const steps = recorded.map(({ title, api, version, request }) => ({
      title,
      api,
      version,
      request,
    }))
    expect(steps).toEqual(JSON.parse(JSON.stringify(adminScenario)))
  })

  it('list known differences from Kafka only for existing steps', () => {
    const titles = adminScenario.map(({ title }) => title)
    expect(titles).toEqual(expect.arrayContaining(Object.keys(knownDifferences)))
  })

  for (const [index, { title, api, version, response }] of recorded.entries()) {
    it(`${api} ${version}: ${title}`, () => {
      expect(responses[index]?.response).toEqual(expectedOf(title, response))
    })
  }
})
