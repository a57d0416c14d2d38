// Records as JSON: what is printed is read back the same, times in nanoseconds to the last digit.

import { readJsonRecord } from '@samsa/cli/format/json-record'
import { writeJsonRecord } from '@samsa/kafka-client/records/json-record'
import { expect, it } from 'vitest'

const record = {
  topic: 'a "topic"',
  partition: 3,
  offset: 7,
  key: Buffer.from('{"timestamp":5}'),
  value: Buffer.from([0xff]),
  headers: [{ key: 'timestamp', value: null }],
}

it.each([0, 1_700_000_000_000, 1_700_000_000_123_456_789n, 2n ** 63n - 1n])(
  'keeps the time %s',
  (timestampMs) => {
    const { topic: _topic, offset: _offset, ...sent } = { ...record, timestampMs }
    const text = writeJsonRecord({ ...record, timestampMs })
    expect(text).toContain(`"timestamp":${timestampMs},`)
    expect(readJsonRecord(Buffer.from(text))).toEqual(sent)
  },
)

it.each(['-1', '1.5', '9223372036854775808', '1e30', '"now"'])('refuses the time %s', (time) => {
  expect(() => readJsonRecord(Buffer.from(`{"timestamp":${time}}`))).toThrow(/'timestamp' is not/)
})
