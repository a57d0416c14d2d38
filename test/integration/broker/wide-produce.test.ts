// Produce requests with more partitions than a node handles in one step.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { batchOf } from '../../support/disk/log-fixture.ts'
import type { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { createTopic } from '../../support/topics.ts'

let node: TestNode

beforeAll(async () => {
  node = await startTestNode()
})
afterAll(() => node.close())

/** Only partition 0 exists: it comes last, where a later request could overtake it. */
async function produce(client: KafkaClient, name: string, partitions: number, version = 9) {
  const records = batchOf(['a'])
  const partitionData = Array.from({ length: partitions }, (_, at) => {
    return { index: partitions - 1 - at, records }
  })
  const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] }
  return (await client.send('produce', version, request)).responses[0]?.partitionResponses ?? []
}

it.each([7, 9])(
  'version %i answers for each partition, in order with the requests around it',
  async (version) => {
    const [client, name] = [await node.connect(), `wide-${version}`]
    await createTopic(client, name)
    await expect.poll(async () => (await produce(client, name, 1))[0]?.errorCode).toBe(0)
    const widths = [1, 15_000, 1, 2, 10_000, 1]
    const responses = await Promise.all(
      widths.map((width) => produce(client, name, width, version)),
    )
    expect(responses.map(({ length }) => length)).toEqual(widths)
    expect(responses.map((all) => all.at(-1)?.baseOffset)).toEqual([1, 2, 3, 4, 5, 6])
    const others = responses.flatMap((all) => all.slice(0, -1).map(({ errorCode }) => errorCode))
    expect(new Set(others)).toEqual(new Set([errorCodes.UNKNOWN_TOPIC_OR_PARTITION]))
  },
  60_000,
)

it('closes the connection for more partitions than any node leads', async () => {
  const client = await node.connect()
  const partitionData = Array.from({ length: 250_000 }, () => ({ index: 0, records: null }))
  const request = { acks: 1, timeoutMs: 1_000, topicData: [{ name: 'any', partitionData }] }
  await expect(client.send('produce', 9, request)).rejects.toThrow(/closed|ECONNRESET/)
}, 60_000)
