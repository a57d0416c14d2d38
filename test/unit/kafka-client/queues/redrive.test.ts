// A redrive from a dead-letter topic with a batch that cannot be read, and without optional rights.

import { planRedrive, redrive } from '@samsa/kafka-client/queues/redrive'
import { mayBeQueue } from '@samsa/kafka-client/queues/redrive-originals'
import { earliestTimestamp } from '@samsa/kafka-client/records/offsets'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { setBaseOffset } from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { deadLetterHeaders, redrivenHeaders } from '@samsa/proto/record/dead-letter'
import { expect, it } from 'vitest'
import { fakeCluster, fakeTopic } from '../../../support/fake-cluster.ts'

const group = 'mailers'
const filter = { group, topics: [], reasons: [], fromMs: -Infinity, toMs: Infinity }
const letter = { [deadLetterHeaders.group]: group, [deadLetterHeaders.topic]: 'mails' }
const note = { [redrivenHeaders.group]: group, [redrivenHeaders.offsets]: '0' }

interface ListOffsets {
  readonly topics: readonly [{ readonly partitions: readonly [{ readonly timestamp: number }] }]
}

/** One batch for each set of headers; `damage` changes the last byte of the last one. */
function clusterWith(...contents: Record<string, string>[]) {
  const batches = contents.map((texts, offset) => {
    const headers = Object.entries(texts).map(([key, text]) => ({ key, value: Buffer.from(text) }))
    const batch = encodeBatch([{ key: null, value: null, headers, timestampMs: 0 }])
    setBaseOffset(batch, 0, offset)
    return batch
  })
  const records = Buffer.concat(batches)
  const cluster = fakeCluster({
    topics: [fakeTopic('letters'), fakeTopic('mails')],
    responses: {
      listOffsets: ({ topics }: ListOffsets) => {
        const offset = topics[0].partitions[0].timestamp === earliestTimestamp ? 0 : batches.length
        const partitions = [{ partitionIndex: 0, errorCode: 0, offset }]
        return { topics: [{ name: 'letters', partitions }] }
      },
      fetch: () => ({ errorCode: 0, responses: [{ partitions: [{ errorCode: 0, records }] }] }),
      describeConfigs: () => ({ results: [{ errorCode: 0, configs: [] }] }),
      initProducerId: () => ({ errorCode: 0, producerId: 1, producerEpoch: 0 }),
    },
  })
  return { cluster, damage: () => records.fill(0xff, records.length - 1) }
}

it('fails to plan if the record that marks a dead letter as redriven is corrupt', async () => {
  const { cluster, damage } = clusterWith(letter, note)
  expect(await planRedrive(cluster, 'letters', filter)).toMatchObject({ parts: [] })
  damage()
  await expect(planRedrive(cluster, 'letters', filter)).rejects.toThrow(/letters-0.*CORRUPT/)
})

it('fails if a planned dead letter has become corrupt', async () => {
  const { cluster, damage } = clusterWith(letter)
  const plan = await planRedrive(cluster, 'letters', filter)
  damage()
  const options = { perSecondMax: 1_000, signal: cluster.signal, onSent: () => undefined }
  await expect(redrive(cluster, plan, options)).rejects.toThrow(/letters-0.*CORRUPT/)
})

it('takes a topic for a queue if it may not read its configs', async () => {
  const results = [{ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }]
  const cluster = fakeCluster({ responses: { describeConfigs: () => ({ results }) } })
  expect(await mayBeQueue(cluster, 'mails')).toBe(true)
})
