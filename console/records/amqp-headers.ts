// The headers that AMQP's tables and arrays become, such as x-death, as JSON. They are stored in
// AMQP's wire form, which nobody can read. Pure.

import type { ReadRecord } from '@samsa/kafka-client/records/records'
import { valueToJson } from '@samsa/proto/amqp/field-values'
import { recordToMessage } from '@samsa/proto/amqp/records'

/** By the header's name. */
export function amqpHeadersOf(record: ReadRecord): Map<string, string> {
  const { headers = [] } = recordToMessage(record, { ...record, queue: '' }).properties
  const nested = [...headers].filter(([, { type }]) => type === 'A' || type === 'F')
  return new Map(nested.map(([name, field]) => [name, JSON.stringify(valueToJson(field))]))
}
