// Records read from lines, JSON and length-prefixed bytes, and what is refused.

import type { LineInputOptions } from '@samsa/cli/format/line-record'
import { bytePattern } from '@samsa/cli/format/line-record'
import type { RecordFormat } from '@samsa/cli/format/record-formats'
import { recordReader } from '@samsa/cli/format/record-input'
import type { NewRecord } from '@samsa/kafka-client/records/records'
import { describe, expect, it } from 'vitest'
import { avro } from '../../../support/schemas/avro.ts'

const lines: LineInputOptions = {
  delimiter: Buffer.from('\n'),
  keySeparator: undefined,
  keyPattern: undefined,
  headers: false,
  nullText: undefined,
}

function readAll(
  format: RecordFormat,
  input: Buffer | string,
  options: Partial<LineInputOptions> = {},
): NewRecord[] {
  const reader = recordReader(format, { ...lines, ...options })
  return [...reader.push(Buffer.from(input)), ...reader.end()]
}

const values = (records: readonly NewRecord[]) =>
  records.map(({ key, value }) => [key?.toString() ?? null, value?.toString() ?? null])

describe('lines', () => {
  it('are values, with or without a last delimiter', () => {
    expect(values(readAll('line', 'a\nb'))).toEqual(values(readAll('line', 'a\nb\n')))
    expect(values(readAll('line', 'a\n\nb\n')).map(([, value]) => value)).toEqual(['a', '', 'b'])
    expect(readAll('line', '')).toEqual([])
  })

  it('split at the first key separator', () => {
    const records = readAll('line', 'k:v:w\n:x\n', { keySeparator: Buffer.from(':') })
    expect(values(records)).toEqual([
      ['k', 'v:w'],
      ['', 'x'],
    ])
  })

  it('are skipped if they are blank and a record needs a key, headers or JSON', () => {
    const input = '\nh:1\t{"k":1}\n \n\n'
    const needs = [{ keySeparator: Buffer.from('{') }, { keyPattern: /(k)/ }, { headers: true }]
    for (const options of needs) expect(readAll('line', input, options)).toHaveLength(1)
    const value = (json: Buffer) => avro('"int"').encode(json.toString())
    const reader = recordReader('line', lines, { key: undefined, value })
    expect([...reader.push(Buffer.from('1\n\n ')), ...reader.end()]).toHaveLength(1)
    expect(() => readAll('line', '\n\nx', needs[0])).toThrow('record 3 of the input')
  })

  it('name the record that has no key', () => {
    const options = { keySeparator: Buffer.from(':') }
    expect(() => readAll('line', 'a:b\nnothing\n', options)).toThrow('record 2 of the input')
  })

  it('take the key from a multi-line record by pattern, and keep the value whole', () => {
    const stanzas = 'Package: one\nSize: 1\n\nSize: 2\nPackage: two\n\n'
    const records = readAll('line', stanzas, {
      delimiter: Buffer.from('\n\n'),
      keyPattern: bytePattern('^Package: (.+)$'),
    })
    expect(values(records)).toEqual([
      ['one', 'Package: one\nSize: 1'],
      ['two', 'Size: 2\nPackage: two'],
    ])
  })

  it('match patterns byte by byte in non-ASCII text', () => {
    const records = readAll('line', 'Größe=ü\n', { keyPattern: bytePattern('^Größe=(.)') })
    // The first of the two bytes of ü: patterns match bytes.
    expect(records[0]?.key?.toString('hex')).toBe('c3')
    const whole = readAll('line', 'Größe=ü\n', { keyPattern: bytePattern('^Größe=(.+)$') })
    expect(whole[0]?.key?.toString()).toBe('ü')
  })

  it('turn the null text into a null key or value', () => {
    const options = { keySeparator: Buffer.from('='), nullText: Buffer.from('NULL') }
    expect(values(readAll('line', 'NULL=v\nk=NULL\n', options))).toEqual([
      [null, 'v'],
      ['k', null],
    ])
  })

  it('start with headers if headers are enabled', () => {
    const [record] = readAll('line', 'a:1,b:\tvalue\n', { headers: true })
    expect(record?.headers.map(({ key, value }) => [key, value?.toString()])).toEqual([
      ['a', '1'],
      ['b', ''],
    ])
    expect(record?.value?.toString()).toBe('value')
    expect(() => readAll('line', 'value\n', { headers: true })).toThrow('no tab')
    expect(() => readAll('line', 'a\tvalue\n', { headers: true })).toThrow('name:value')
  })
})

describe('JSON', () => {
  it('has text or base64, null, headers, time and partition', () => {
    const text = JSON.stringify({
      key: 'k',
      valueBase64: '/wA=',
      headers: [{ key: 'h', value: null }],
      timestamp: 5,
      partition: 2,
    })
    const [record] = readAll('json', text)
    expect(record).toEqual({
      key: Buffer.from('k'),
      value: Buffer.from([255, 0]),
      headers: [{ key: 'h', value: null }],
      timestampMs: 5,
      partition: 2,
    })
  })

  it.each([
    ['{', 'not JSON'],
    ['5', 'not a JSON object'],
    ['[[]]', 'not a JSON object'],
    ['{"key":"a\n"}', 'a line ends within a text'],
    ['{"key":"a"\n{"key":"b"}', 'missing'],
    ['{"valu":"x"}', "unknown field 'valu'"],
    ['{"value":1}', "'value' is neither a string nor null"],
    ['{"value":"a","valueBase64":""}', 'both'],
    ['{"valueBase64":1}', 'not a string'],
    ['{"valueBase64":"plain words"}', 'is not base64'],
    ['{"keyBase64":"abcde"}', 'is not base64'],
    ['{"value":"\\ud83d"}', 'half of a surrogate pair'],
    ['{"headers":[{"key":"a","val":"1"}]}', "unknown field 'val'"],
    ['{"partition":-1}', "'partition'"],
    ['{"headers":1}', 'neither an array nor an object'],
    ['{"headers":{"a":1}}', "'a' is neither a string nor null"],
    ['{"headers":[1]}', "no string 'key'"],
  ])('refuses %s', (line, message) => {
    expect(() => readAll('json', line)).toThrow(`record 1 of the input: `)
    expect(() => readAll('json', line)).toThrow(message)
  })
})

describe('lines of text', () => {
  const text = { warn: () => {} }
  const saved = '\uFEFFa\r\n\r\nü\rb\r\n'

  it.each([
    ['UTF-8', Buffer.from(saved)],
    ['UTF-16', Buffer.from(saved, 'utf16le')],
  ])('in %s lose their mark and the CR of CR LF, wherever chunks end', (_, bytes) => {
    for (let at = 0; at <= bytes.length; at++) {
      const reader = recordReader('line', { ...lines, text })
      const chunks = [bytes.subarray(0, at), bytes.subarray(at)]
      const records = [...chunks.flatMap((chunk) => [...reader.push(chunk)]), ...reader.end()]
      expect(records.map(({ value }) => value?.toString())).toEqual(['a', '', 'ü\rb'])
    }
  })

  it.each([
    ['Café', 'not all UTF-8'],
    ['a\rb', 'a CR without LF'],
  ])('such as %j in Latin-1 keep their bytes, with a warning', (line, expected) => {
    const warnings: string[] = []
    const bytes = Buffer.from(line, 'latin1')
    const [record] = readAll('line', bytes, { text: { warn: (one) => void warnings.push(one) } })
    expect([record?.value, warnings]).toEqual([bytes, [expect.stringContaining(expected)]])
  })
})

describe('hand-written JSON', () => {
  it('is refused in Windows-1252', () => {
    const input = Buffer.from('{"value":"a"}{"value":"Café"}', 'latin1')
    expect(() => readAll('json', input)).toThrow('record 2 of the input: not UTF-8')
  })

  it('may have base64 of either alphabet, wrapped or without padding', () => {
    const input = ['+/8=', '-_8', '+/\n8=\n'].map((valueBase64) => ({ valueBase64 }))
    const records = readAll('json', JSON.stringify(input))
    expect(records.map(({ value }) => value?.toString('hex'))).toEqual(['fbff', 'fbff', 'fbff'])
  })

  it('may be a multi-line array with blank lines, CRLF and a byte order mark', () => {
    const records = [
      { key: 'a', value: '{"x":[1]}' },
      { key: 'b', value: 'c' },
    ]
    const text = `\uFEFF${JSON.stringify(records, undefined, 2)}\n\n`.replaceAll('\n', '\r\n')
    expect(values(readAll('json', text))).toEqual(records.map(({ key, value }) => [key, value]))
    expect(() => readAll('json', '[{"key":"a"}')).toThrow('within its array')
  })

  it('may have headers as an object', () => {
    const [record] = readAll('json', '{"headers":{"trace":"1","none":null}}')
    expect(record?.headers).toEqual([
      { key: 'trace', value: Buffer.from('1') },
      { key: 'none', value: null },
    ])
  })
})

describe('length-prefixed bytes', () => {
  it('are refused if they end within a record', () => {
    expect(() => readAll('length-prefixed', Buffer.from([0, 0, 0, 5, 1]))).toThrow(
      'within record 1',
    )
  })

  it('are refused with an impossible size', () => {
    expect(() => readAll('length-prefixed', 'plain text')).toThrow('is the input length-prefixed?')
  })

  it('are refused with an impossible header count', () => {
    expect(() => readAll('length-prefixed', 'plain text', { headers: true })).toThrow(
      'header count',
    )
  })
})
