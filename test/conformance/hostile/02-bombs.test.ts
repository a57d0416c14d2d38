// Decompression bombs, one per codec, sent to a topic whose records the broker must decompress.
// Each is rejected, and decompression stops at the limit.

import * as batch from '@samsa/proto/record/batch'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { compress, compressionIds } from '@samsa/proto/record/compression/codecs'
import { decompressedBytesMaxDefault } from '@samsa/proto/record/limits'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { AttackedNode } from '../../support/conformance/attacked-node.ts'
import { createTopic } from '../../support/conformance/kafkajs-client.ts'
import { produceRaw } from '../../support/conformance/raw-produce.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { KafkaClient } from '../../support/kafka-client.ts'

const MiB = 1024 * 1024
const codecs = ['gzip', 'snappy', 'lz4', 'zstd'] as const

conformanceSuite('2. decompression bombs', [], () => {
  let node: AttackedNode

  beforeAll(async () => {
    node = await AttackedNode.start()
    await node.prepare(({ bootstrap }) =>
      createTopic(bootstrap, 'unpacked', 1, { 'cleanup.policy': 'compact' }),
    )
  })
  afterAll(() => node?.close())

  it.each(codecs)('%s', async (codec) => {
    const bomb = bombOf(codec)
    await node.withstands({
      name: `20 bombs of ${codec}, ${(bomb.length / 1024).toFixed(0)} KiB each`,
      // Batches are decompressed one at a time, but V8 may be late to free a few.
      peakMiBMax: (4 * decompressedBytesMaxDefault) / MiB,
      async run({ port }) {
        const client = await KafkaClient.connect({ port })
        for (let count = 0; count < 20; count++) {
          const { error } = await produceRaw(client, { topic: 'unpacked', records: bomb })
          expect(error).toMatch(/^(CORRUPT_MESSAGE|MESSAGE_TOO_LARGE|INVALID_RECORD)$/)
        }
        await client.close()
      },
    })
  })
})

/** A batch that is valid except for its decompressed content. */
function bombOf(codec: (typeof codecs)[number]): Buffer {
  const inside = compress(codec, Buffer.alloc(2 * decompressedBytesMaxDefault))
  const head = Buffer.from(encodeBatch([{ key: null, value: null }]))
  const bomb = Buffer.concat([head.subarray(0, batch.batchHeaderBytes), inside])
  bomb.writeInt32BE(bomb.length - batch.batchLengthOverheadBytes, batch.batchField.batchLength)
  bomb.writeInt16BE(compressionIds[codec], batch.batchField.attributes)
  batch.updateCrc(bomb, 0)
  return bomb
}
