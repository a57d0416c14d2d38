// When an append is acknowledged: after the leader has it, or after all in-sync replicas do.

import { Appended } from '@samsa/broker/log/append/log-appender'
import { PendingWrite } from '@samsa/broker/log/append/pending-write'
import { type Acks, acked, appendTo } from '@samsa/broker/partition/io/append'
import type { CommitWaiter } from '@samsa/broker/partition/replica/commit-waits'
import type { Leading } from '@samsa/broker/partition/replica/leading'
import { describe, expect, it } from 'vitest'

function begun(acks: Acks) {
  const write = new PendingWrite()
  const fields = { baseOffset: 4, lastOffset: 5, logAppendTimeMs: -1, logStartOffset: 0 }
  const append = new Appended(write, { ...fields, duplicate: false })
  const waits: [number, number, CommitWaiter][] = []
  const leading = {
    whenCommitted: ({ lastOffset }: Appended, timeoutMs: number, waiter: CommitWaiter) =>
      void waits.push([lastOffset, timeoutMs, waiter]),
  } as unknown as Leading
  return { write, waits, ack: acked(leading, append, { acks, timeoutMs: 700 }) }
}

describe('an append', () => {
  it('with acks=1 is acknowledged once it is written', async () => {
    const { write, waits, ack } = begun('leader')
    write.end(null)
    await ack
    expect(waits).toEqual([])
  })

  it('with acks=all is acknowledged once committed, within the request timeout', async () => {
    const { write, waits, ack } = begun('all')
    expect(waits).toEqual([])
    write.end(null)
    expect(waits).toEqual([[5, 700, expect.anything()]])
    waits[0]?.[2].onCommit(null)
    await ack
  })

  it('fails if it is not written or not committed', async () => {
    const unwritten = begun('all')
    unwritten.write.end(new Error('no room'))
    await expect(unwritten.ack).rejects.toThrow('no room')
    expect(unwritten.waits).toEqual([])
    const uncommitted = begun('all')
    uncommitted.write.end(null)
    uncommitted.waits[0]?.[2].onCommit('REQUEST_TIMED_OUT')
    await expect(uncommitted.ack).rejects.toMatchObject({ kafkaError: 'REQUEST_TIMED_OUT' })
  })

  it('with acks=all is refused if too few replicas are in sync', () => {
    const leading = { isUnderMinIsr: true, isr: [1], isrSizeMin: 2 } as unknown as Leading
    const request = { batch: Buffer.alloc(61), origin: 'coordinator', acks: 'all' } as const
    expect(() => appendTo(leading, request)).toThrow('min.insync.replicas is 2')
  })
})
