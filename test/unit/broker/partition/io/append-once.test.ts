// The cluster's own writes are appended once, however often and by whichever node they are sent.

import { checkBatch } from '@samsa/broker/log/append/batch-check'
import type { AppendOptions, PartitionLog } from '@samsa/broker/log/partition-log'
import { type AppendOnceRequest, appendOnce } from '@samsa/broker/partition/io/append-once'
import { ClientAppends } from '@samsa/broker/partition/io/client-appends'
import type { Leading } from '@samsa/broker/partition/replica/leading'
import type { Partition } from '@samsa/broker/partition/replica/partition'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { beforeEach, describe, expect, it } from 'vitest'
import { valuesIn } from '../../../../support/batches.ts'
import { openLog, openManager, readFrom } from '../../../../support/disk/log-fixture.ts'
import { MemoryDisk } from '../../../../support/disk/memory-disk.ts'

const producerId = 2 ** 52 + 1
let log: PartitionLog
let appends: ClientAppends
let partition: Partition

function leadingOf(opened: PartitionLog): Leading {
  const committed = async () => {
    await opened.flush()
    opened.updateHighWatermark(opened.logEndOffset)
    return null
  }
  return {
    log: opened,
    isUnderMinIsr: false,
    append: (batch: Buffer, origin: AppendOptions['origin'], options: object) =>
      opened.append(batch, { ...options, origin, leaderEpoch: 0 }),
    committed,
    whenCommitted: (_: object, __: number, waiter: { onCommit(error: null): void }) =>
      void committed().then((error) => waiter.onCommit(error)),
  } as unknown as Leading
}

beforeEach(async () => {
  log = await openLog(await openManager(new MemoryDisk()))
  const leading = leadingOf(log)
  partition = { lead: () => leading } as unknown as Partition
  appends = new ClientAppends({
    largeBatches: { check: async (batch, check) => checkBatch(Buffer.from(batch), check) },
    mayWrite: () => true,
    onProduced: () => undefined,
  })
})

function write(
  values: readonly string[],
  afterOffset: number,
  as: Partial<AppendOnceRequest & { readonly producerId: number }> = {},
) {
  const records = encodeBatch(
    values.map((value) => ({
      key: null,
      value: Buffer.from(value),
      timestampMs: 1_700_000_000_000,
    })),
    { producerId: as.producerId ?? producerId, producerEpoch: 0 },
  )
  const request = { topicId: 'any', partition: 0, records, afterOffset }
  return appendOnce(request, { topic: () => undefined, partition: () => partition, appends })
}

const valuesOf = (records: Buffer | null) =>
  records === null ? null : valuesIn(records).map(String)

async function all(): Promise<string[] | null> {
  return valuesOf((await readFrom(log, 0, 1_000_000)).records)
}

describe('a batch that is appended once', () => {
  it("is appended if afterOffset is the end of its producer's last batch", async () => {
    expect(await write(['a', 'b'], -1)).toEqual({ lastOffset: 1, other: null })
    expect(await write(['c'], 1)).toEqual({ lastOffset: 2, other: null })
    expect(await all()).toEqual(['a', 'b', 'c'])
  })

  it('is returned instead of appended again when its producer resends or restarts', async () => {
    await write(['a'], -1)
    await write(['b', 'c'], 0)
    const again = await write(['b', 'c'], 0)
    expect([again.lastOffset, valuesOf(again.other)]).toEqual([2, ['b', 'c']])
    const anew = await write(['x'], -1)
    expect([anew.lastOffset, valuesOf(anew.other)]).toEqual([2, ['b', 'c']])
    expect(await all()).toEqual(['a', 'b', 'c'])
  })

  it('is independent of the batches of other producers', async () => {
    await write(['a'], -1)
    expect(await write(['x'], -1, { producerId: 7 })).toEqual({ lastOffset: 1, other: null })
    expect(await write(['b'], 0)).toEqual({ lastOffset: 2, other: null })
  })

  it('may follow a batch that has been deleted', async () => {
    await write(['a'], -1)
    await log.deleteRecords(1)
    const anew = await write(['b'], -1)
    expect([anew.lastOffset, valuesOf(anew.other)]).toEqual([0, []])
    expect(await write(['b'], 0)).toEqual({ lastOffset: 1, other: null })
  })

  it("is refused if too large, like a client's batch", async () => {
    await expect(write(['x'.repeat(2_000_000)], -1)).rejects.toMatchObject({
      kafkaError: 'MESSAGE_TOO_LARGE',
    })
    expect(await write(['a'], -1)).toEqual({ lastOffset: 0, other: null })
  })

  it('wins over a later, concurrent one with the same afterOffset', async () => {
    const large = 'x'.repeat(700_000)
    for (const others of [['b'], ['b', 'c']]) {
      const { lastOffset } = await write(['a'], log.lastBatchOf(producerId)?.lastOffset ?? -1)
      const both = await Promise.all([write([large], lastOffset), write(others, lastOffset)])
      expect(both.map(({ other }) => other === null)).toEqual([true, false])
      expect(log.logEndOffset).toBe(lastOffset + 2)
    }
  })
})
