// The audit topic on three nodes: all nodes write to it, no client can, and reading it requires an
// explicit ACL.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { decodeRecords } from '@samsa/proto/record/records'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { waitFor } from '../../../../support/conformance/wait.ts'
import { nodeIds, TlsNodes } from '../../../../support/tls/tls-nodes.ts'

const topic = '__samsa_audit'
const timeoutMs = 120_000
let nodes: TlsNodes

beforeAll(async () => {
  nodes = await TlsNodes.start([
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found=true',
    'samsa.audit.topic.enable=true',
  ])
}, timeoutMs)
afterAll(() => nodes?.close())

async function describeAt(id: number) {
  const client = await nodes.connect(id)
  const asked = { topics: [{ name: topic }], allowAutoTopicCreation: false }
  const { topics } = await client.send('metadata', 9, asked)
  return topics[0]
}

/** The nodes whose events can be read. */
async function nodesHeardOf(leader: number): Promise<number[]> {
  const client = await nodes.connect(leader)
  const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }
  const { responses } = await client.send('fetch', 11, {
    maxWaitMs: 100,
    minBytes: 1,
    maxBytes: 1 << 20,
    topics: [{ topic, partitions: [partition] }],
  })
  const records = responses[0]?.partitions[0]?.records ?? Buffer.alloc(0)
  const heard = new Set<number>()
  for (const { value } of decodeRecords(records)) {
    heard.add((JSON.parse(value?.toString() ?? '{}') as { node: number }).node)
  }
  return [...heard]
}

it(
  'the audit topic holds the events of all nodes, needs an explicit ACL, and rejects writes',
  async () => {
    for (const id of nodeIds) {
      // Even an open cluster denies access to this topic, and each denial is an event.
      expect((await describeAt(id))?.errorCode).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
    }
    const admin = await nodes.connect(1)
    const acl = { resourceType: 2, resourceName: topic, principal: 'User:ANONYMOUS', host: '*' }
    const allow = { ...acl, permissionType: 3 }
    const { results } = await admin.send('createAcls', 2, {
      creations: [
        { ...allow, operation: 3 },
        { ...allow, operation: 4 },
      ],
    })
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0])
    let leader = -1
    const isThere = async () => {
      leader = (await describeAt(1))?.partitions[0]?.leaderId ?? -1
      return leader > 0
    }
    await waitFor(isThere, { what: 'the audit topic to be made', timeoutMs })
    const isWhole = async () => (await nodesHeardOf(leader)).length === nodeIds.length
    await waitFor(isWhole, { what: 'the events of all nodes', timeoutMs })
    const described = await describeAt(1)
    expect(described?.isInternal).toBe(true)
    expect(described?.partitions[0]?.replicaNodes).toHaveLength(3)
    const written = await (await nodes.connect(leader)).send('produce', 9, {
      transactionalId: null,
      acks: 1,
      timeoutMs: 1000,
      topicData: [{ name: topic, partitionData: [{ index: 0, records: Buffer.alloc(100) }] }],
    })
    const [partition] = written.responses[0]?.partitionResponses ?? []
    expect(partition?.errorCode).toBe(errorCodes.INVALID_TOPIC_EXCEPTION)
  },
  timeoutMs,
)
