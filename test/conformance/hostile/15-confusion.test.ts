// Well-formed but malicious requests: one item requested 100,000 times. Malformed requests are in
// 01-frames.

import type { ApiName } from '@samsa/proto/kafka/apis'
import { afterAll, beforeAll, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { responseBytes } from '../../support/conformance/raw-connections.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { requestFrame } from '../../support/kafka-client.ts'

const count = 100_000
const many = <T>(one: T): T[] => Array.from({ length: count }, () => one)
const anyOf = { partition: 0, partitionIndex: 0, fetchOffset: 0, partitionMaxBytes: 1_048_576 }

/** Requests with 100,000 items, mostly the same one repeated. `items` is for the title. */
const requests: readonly (readonly [
  api: ApiName,
  version: number,
  body: object,
  items?: string,
])[] = [
  ['metadata', 9, { topics: many({ name: 'wide' }), allowAutoTopicCreation: false }],
  [
    'describeConfigs',
    4,
    describedConfigs(many({ resourceType: 4, resourceName: '1' })),
    'times one broker',
  ],
  [
    'describeConfigs',
    4,
    describedConfigs(many({ resourceType: 2, resourceName: 'wide' })),
    'times one topic',
  ],
  [
    'describeConfigs',
    4,
    describedConfigs(
      many({ resourceType: 32 }).map((one, n) => ({ ...one, resourceName: `${n}` })),
    ),
    'different groups',
  ],
  ['createTopics', 7, { topics: many(newTopic('twice')), timeoutMs: 10_000, validateOnly: false }],
  ['deleteTopics', 5, { topicNames: many('nothing'), timeoutMs: 10_000 }],
  ['describeGroups', 5, { groups: many('good-honest'), includeAuthorizedOperations: false }],
  [
    'offsetFetch',
    8,
    { groups: many({ groupId: 'good-honest', topics: null }), requireStable: false },
  ],
  ['findCoordinator', 4, { keyType: 0, coordinatorKeys: many('good-honest') }],
  [
    'listOffsets',
    7,
    {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: 'wide', partitions: many({ ...anyOf, timestamp: 5 }) }],
    },
  ],
  [
    'produce',
    9,
    {
      transactionalId: null,
      acks: 1,
      timeoutMs: 1_000,
      topicData: [{ name: 'wide', partitionData: many({ index: 0, records: null }) }],
    },
  ],
  ['describeProducers', 0, { topics: many({ name: 'wide', partitionIndexes: [0] }) }],
  [
    'fetch',
    11,
    {
      maxWaitMs: 100,
      minBytes: 1,
      maxBytes: 52_428_800,
      isolationLevel: 0,
      topics: [{ topic: 'honest', partitions: many(anyOf) }],
      forgottenTopicsData: [],
    },
  ],
]

conformanceSuite('15. protocol confusion', [], () => {
  let node: AttackedNode

  beforeAll(async () => {
    node = await AttackedNode.start()
    await node.prepare(({ bootstrap }) => createTopic(bootstrap, 'wide', 100))
  })
  afterAll(() => node?.close())

  for (const [api, version, request, items = 'repeated items'] of requests) {
    it(`withstands 100,000 ${items} in ${api}`, async () => {
      const frame = requestFrame(api, version, request as never)
      let answered = 0
      await node.withstands({
        name: `${count} ${items} in ${api}`,
        peakMiBMax: 400,
        run: async ({ port }) => {
          answered = await responseBytes(port, frame)
        },
      })
      console.log(`asked with ${frame.length} bytes, answered with ${answered}`)
    })
  }
})

function describedConfigs(resources: readonly object[]) {
  const all = resources.map((one) => ({ configurationKeys: null, ...one }))
  return { resources: all, includeSynonyms: true, includeDocumentation: true }
}

function newTopic(name: string) {
  return { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
}
