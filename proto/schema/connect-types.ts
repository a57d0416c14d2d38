// The types that Kafka Connect and Debezium name beside a plain number or text: in Avro by
// `connect.name`, and in a JSON Schema by `title`. Nanoseconds stay numbers, because a table counts
// microseconds. Pure.

import { scaled } from './exact-json.ts'
import { microsOf } from './json/times.ts'
import type { Primitive } from './rows.ts'

/** `convert` returns undefined for a value that the type cannot hold, such as Postgres' infinity. */
export interface ConnectType<Plain> {
  readonly type: Primitive
  readonly convert: (value: Plain) => unknown
}

const dayMicros = 86_400_000_000n
/** The years 1 to 9999, beyond which readers fail. */
const [firstDay, endDay] = [-719_162n, 2_932_897n]

const date: ConnectType<bigint> = {
  type: 'date',
  convert: (days) => (days >= firstDay && days < endDay ? Number(days) : undefined),
}

function counted(type: Primitive, unitMicros: bigint): ConnectType<bigint> {
  const [first, end] =
    type === 'time' ? [0n, dayMicros] : [firstDay * dayMicros, endDay * dayMicros]
  const within = (micros: bigint) => (micros >= first && micros < end ? micros : undefined)
  return { type, convert: (count) => within(count * unitMicros) }
}

export const integerTypes: ReadonlyMap<string | undefined, ConnectType<bigint>> = new Map([
  ['org.apache.kafka.connect.data.Date', date],
  ['org.apache.kafka.connect.data.Time', counted('time', 1000n)],
  ['org.apache.kafka.connect.data.Timestamp', counted('timestamptz', 1000n)],
  ['io.debezium.time.Date', date],
  ['io.debezium.time.Time', counted('time', 1000n)],
  ['io.debezium.time.MicroTime', counted('time', 1n)],
  ['io.debezium.time.Timestamp', counted('timestamp', 1000n)],
  ['io.debezium.time.MicroTimestamp', counted('timestamp', 1n)],
])

export const textTypes: ReadonlyMap<string | undefined, ConnectType<string>> = new Map([
  ['io.debezium.time.ZonedTimestamp', { type: 'timestamptz', convert: exactMicrosOf }],
])

function exactMicrosOf(text: string): bigint | undefined {
  return /\.\d{6}0*[1-9]/.test(text) ? undefined : microsOf(text)
}

export const decimalName = 'org.apache.kafka.connect.data.Decimal'
/** A struct of `scale` and `value`, for a column of numbers whose places vary. */
export const variableDecimalName = 'io.debezium.data.VariableScaleDecimal'

export function isConnectName(name: string): boolean {
  return (
    integerTypes.has(name) ||
    textTypes.has(name) ||
    [decimalName, variableDecimalName].includes(name)
  )
}

/** Iceberg's limit. */
export const precisionMax = 38

/** Converts the text of a number. */
export function decimalType(precision = precisionMax, scale = 18): ConnectType<string> {
  const end = 10n ** BigInt(precision)
  const convert = (text: string) => {
    const number = scaled(text, scale)
    return number !== undefined && number > -end && number < end ? number : undefined
  }
  return { type: `decimal(${precision},${scale})`, convert }
}
