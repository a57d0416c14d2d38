// Java's properties format, read as java.util.Properties reads it.

import { formatProperties, parseProperties } from '@samsa/broker/config/properties'
import { describe, expect, it } from 'vitest'

function entries(text: string): [string, string][] {
  return parseProperties(text).map(({ key, value }) => [key, value])
}

describe('properties', () => {
  it.each([
    ['a=1', 'a', '1'],
    ['a:1', 'a', '1'],
    ['a 1', 'a', '1'],
    ['a\t=\t1', 'a', '1'],
    ['   a = 1', 'a', '1'],
    ['a', 'a', ''],
    ['a=', 'a', ''],
    ['=1', '', '1'],
    ['a==1', 'a', '=1'],
    ['a= :1', 'a', ':1'],
    ['a=1 ', 'a', '1 '],
    ['a\\ b\\=c=1', 'a b=c', '1'],
    ['a=PLAINTEXT://h:9092', 'a', 'PLAINTEXT://h:9092'],
    ['a=x#y', 'a', 'x#y'],
    ['a=\\t\\n\\r\\f\\z\\\\', 'a', '\t\n\r\fz\\'],
    ['a=\\u00e9\\u4E2D', 'a', 'é中'],
    ['a=é中', 'a', 'é中'],
  ])('read %j', (text, key, value) => {
    expect(entries(text)).toEqual([[key, value]])
  })

  it('skip blank lines and comments', () => {
    expect(entries('# a=1\n\n  ! b=2\n \t\nc=3\n')).toEqual([['c', '3']])
  })

  it('join lines that end in a backslash, dropping the next line’s leading whitespace', () => {
    expect(entries('a=1,\\\n   2,\\\r\n\t3\nb=4')).toEqual([
      ['a', '1,2,3'],
      ['b', '4'],
    ])
  })

  it('do not join after an escaped backslash', () => {
    expect(entries('a=1\\\\\nb=2')).toEqual([
      ['a', '1\\'],
      ['b', '2'],
    ])
  })

  it('do not treat a continuation line that starts with # as a comment', () => {
    expect(entries('a=1\\\n#2')).toEqual([['a', '1#2']])
  })

  it('accept a file that ends in a continuation backslash', () => {
    expect(entries('a=1\\')).toEqual([['a', '1']])
  })

  it('accept CR, CRLF and LF line endings', () => {
    expect(entries('a=1\rb=2\r\nc=3\n')).toEqual([
      ['a', '1'],
      ['b', '2'],
      ['c', '3'],
    ])
  })

  it('report the line number on which each entry starts', () => {
    expect(parseProperties('#\na=1\\\n2\nb=3').map(({ line }) => line)).toEqual([2, 4])
  })

  it('refuse a malformed unicode escape, with its line number', () => {
    expect(() => parseProperties('a=1\nb=\\u12g4')).toThrow('line 2')
  })

  it('round-trip through formatting and parsing', () => {
    const all: [string, string][] = [
      ['a', ' x '],
      ['b=c:d e', 'C:\\logs'],
      ['#f', '!\n\t'],
      ['g', ''],
    ]
    expect(entries(formatProperties(all))).toEqual(all)
  })
})
