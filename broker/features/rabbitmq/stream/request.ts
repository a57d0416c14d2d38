// What a consumer asks of a stream: where it begins, and which messages it wants. Pure; throws
// MessagingError.

import type { FieldTable, FieldValue } from '@samsa/proto/amqp/field-table'
import { integerOf, textOf } from '@samsa/proto/amqp/field-values'
import type { MessageRecord } from '@samsa/proto/amqp/records'
import type { Start, StreamRequest } from '../../../queues/stream/types.ts'
import { ageMsOf, invalidArgument } from '../topology/arguments.ts'

/** Values in a consumer's x-stream-filter, and the bytes of all. */
const filterValuesMax = 256
const filterBytesMax = 4096
export const offsetKey = 'x-stream-offset'
const filterKey = 'x-stream-filter'
const unfilteredKey = 'x-stream-match-unfiltered'
export const streamArguments = [offsetKey, filterKey, unfilteredKey]

/** `owner` describes the stream. */
export function requestOf(declared: FieldTable, owner: string, nowMs: number): StreamRequest {
  const start = startOf(declared.get(offsetKey), nowMs)
  if (start === null) {
    const expected = 'expected first, last, next, an offset, a timestamp or an age such as 7D'
    throw invalidArgument(offsetKey, owner, expected)
  }
  const filter = declared.get(filterKey)
  // As in RabbitMQ, a consumer waits for an offset that the stream has not reached.
  const from = typeof start === 'object' && 'offset' in start ? start.offset : 0
  if (filter === undefined) return { start, wants: ({ offset }) => offset >= from }
  const values = (filter.type === 'A' ? filter.value : [filter]).map(textOf)
  const isShort = values.length <= filterValuesMax && values.join('').length <= filterBytesMax
  if (values.includes(null) || !isShort) {
    const expected = `expected up to ${filterValuesMax} strings of ${filterBytesMax} bytes in all`
    throw invalidArgument(filterKey, owner, expected)
  }
  const passes = filterOf(new Set(values), declared.get(unfilteredKey)?.value === true)
  return { start, wants: (record) => record.offset >= from && passes(record) }
}

function filterOf(values: ReadonlySet<string | null>, wantsUnfiltered: boolean) {
  return ({ headers }: MessageRecord) => {
    const value = headers.find(({ key }) => key === 'x-stream-filter-value')?.value
    return value ? values.has(value.toString()) : wantsUnfiltered
  }
}

function startOf(field: FieldValue | undefined, nowMs: number): Start | null {
  if (field === undefined) return 'next'
  if (field.type === 'T') return { timeMs: Math.min(Number(field.value) * 1000, 2 ** 52) }
  const [offset, ageMs, word] = [integerOf(field), ageMsOf(field), textOf(field)]
  if (offset !== null) return { offset }
  if (ageMs !== null) return { timeMs: nowMs - ageMs }
  return word === 'first' || word === 'last' || word === 'next' ? word : null
}
