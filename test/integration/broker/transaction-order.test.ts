// Transactional batches that are in flight behind one that got a retriable error.

import { expect, it, onTestFinished } from 'vitest'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { sequencedBatch } from '../../support/disk/log-fixture.ts'
import { KafkaClient } from '../../support/kafka-client.ts'
import { startTestNode } from '../../support/node.ts'
import { TransactionalClient } from '../../support/transactional-client.ts'

const topic = 'orders'
const transactionalId = 'shop'

it('transactional batches stay in order if the first finds no coordinator', async () => {
  const node = await startTestNode([
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'transaction.state.log.num.partitions=1',
  ])
  onTestFinished(() => node.close())
  const client = await KafkaClient.connect({ port: node.port })
  onTestFinished(() => client.close())
  await client.send('metadata', 4, { topics: [{ name: topic }], allowAutoTopicCreation: true })
  const producerId = 0
  const produce = async (sequence: number) => {
    const records = sequencedBatch({ producerId, sequence, isTransactional: true })
    return (await produceRaw(client, { topic, records, transactionalId, version: 12 })).error
  }

  // There is no coordinator until a client looks for one.
  await expect.poll(() => produce(0), { timeout: 30_000 }).toBe('NOT_ENOUGH_REPLICAS')
  const producer = new TransactionalClient(transactionalId, { connect: async () => client }, client)
  expect(await producer.init()).toBe('NONE')
  expect(producer).toMatchObject({ producerId, producerEpoch: 0 })

  expect(await produce(1)).toBe('NOT_ENOUGH_REPLICAS')
  expect([await produce(0), await produce(1)]).toEqual(['NONE', 'NONE'])
})
