// How many resources one DescribeConfigs request may name.

import type { ResponseOf } from '@samsa/broker/protocols/kafka/handlers/handler'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type LocalNode, startLocalNode } from '../../../../../support/admin/local-node.ts'

const names = Array.from({ length: 3_000 }, (_, index) => `t${index}`)
const [topic, group] = [2, 32]

let node: LocalNode
beforeAll(async () => {
  node = await startLocalNode()
  const topics = names.map((name, index) => {
    const configs = index % 2 === 0 ? [] : [{ name: 'retention.ms', value: `${index}` }]
    return { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }
  })
  await node.controller.createTopics({ topics, validateOnly: false })
}, 60_000)
afterAll(() => node.close())

async function describeAll(resourceType: number, resourceNames: string[], isVerbose = false) {
  const resources = resourceNames.map((resourceName) => {
    return { resourceType, resourceName, configurationKeys: null }
  })
  const request = { resources, includeSynonyms: isVerbose, includeDocumentation: isVerbose }
  const response = await node.call('describeConfigs', 4, request)
  return (response as ResponseOf<'describeConfigs'>).results
}

// MirrorMaker asks without synonyms; librdkafka and franz-go always ask with them.
it.each([false, true])(
  'describes thousands of topics at once (verbose: %s)',
  async (isVerbose) => {
    const results = await describeAll(topic, names, isVerbose)
    const retentions = results.map(({ configs }) => configs.find((c) => c.name === 'retention.ms'))
    expect(retentions.map((config) => config?.value)).toEqual(
      names.map((_, index) => (index % 2 === 0 ? '604800000' : `${index}`)),
    )
  },
  60_000,
)

it('limits groups, of which any name is valid', async () => {
  const groups = Array.from({ length: 20_000 }, (_, index) => `g${index}`)
  const results = await describeAll(group, groups)
  expect(results[0]?.errorCode).toBe(errorCodes.NONE)
  expect(results.at(-1)?.errorCode).toBe(errorCodes.INVALID_REQUEST)
}, 60_000)
