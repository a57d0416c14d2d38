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
  const request = { resources, includeSynonyms: isVerbose, includeDocumentation: false }
  const response = await node.ask('describeConfigs', 4, request)
  return (response as ResponseOf<'describeConfigs'>).results
}

it('describes thousands of topics at once, as MirrorMaker asks', async () => {
  const results = await describeAll(topic, names)
  const retentions = results.map(({ configs }) => configs.find((c) => c.name === 'retention.ms'))
  expect(retentions.map((config) => config?.value)).toEqual(
    names.map((_, index) => (index % 2 === 0 ? '604800000' : `${index}`)),
  )
}, 60_000)

it('limits groups, of which any name is valid, and topics with their synonyms', async () => {
  const groups = Array.from({ length: 20_000 }, (_, index) => `g${index}`)
  for (const results of [await describeAll(group, groups), await describeAll(topic, names, true)]) {
    expect(results[0]?.errorCode).toBe(errorCodes.NONE)
    expect(results.at(-1)?.errorCode).toBe(errorCodes.INVALID_REQUEST)
  }
}, 60_000)
