// Records may have 100,000 headers and filters may test hundreds: neither blocks other work.

import { PriorityReader } from '@samsa/broker/queues/share-partition/select/priorities'
import { RecordHeaders } from '@samsa/broker/queues/share-partition/select/record-headers'
import { UrgentRecords } from '@samsa/broker/queues/share-partition/select/urgent-records'
import { batchHeaderBytes } from '@samsa/proto/record/batch'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import { expect, it, vi } from 'vitest'
import { queueBatch } from '../../../../support/queue-records.ts'

const numbered = (count: number) => Array.from({ length: count }, (_, index) => `h${1000 + index}`)

it('yields after each record with many headers while scanning for priorities', () => {
  const others = Object.fromEntries(numbered(1000).map((name) => [name, '']))
  const records = queueBatch(
    Array.from({ length: 20 }, () => ({ headers: { ...others, 'x-priority': '3' } })),
  )
  const urgent = new UrgentRecords()
  const reader = new PriorityReader(records, 0, urgent)
  const steps = reader.read({ first: 0, last: 19, at: 0 }, records.subarray(batchHeaderBytes))
  expect([...steps]).toHaveLength(20)
  expect(urgent.next(100, () => 'free')).toHaveLength(20)
})

it('does not compare every header with every wanted name', () => {
  const names = numbered(500)
  const records = queueBatch([{ headers: Object.fromEntries(names.map((name) => [name, name])) }])
  const cursor = new RecordCursor(records.subarray(batchHeaderBytes))
  cursor.next()
  const headers = new RecordHeaders(names)
  const compare = vi.spyOn(Buffer.prototype, 'compare')
  headers.read(cursor)
  const comparisons = compare.mock.calls.length
  compare.mockRestore()
  expect(names.map((_, index) => headers.text(index))).toEqual(names)
  expect(comparisons).toBeLessThanOrEqual(names.length)
})
