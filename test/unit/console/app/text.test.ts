// Text formatting on the page: numbers, times and the faithful display of records.

import { fromBase64, hexLines, textOf } from '@samsa/console/app/text/bytes'
import {
  count,
  duration,
  lagTrend,
  shellWord,
  short,
  size,
  time,
  visible,
} from '@samsa/console/app/text/format'
import { jsonPieces } from '@samsa/console/app/text/json'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'

it('says when a group will have read everything', () => {
  const told = (lag: number, perSecond: number | null, hasMembers = true) =>
    lagTrend({ lag, perSecond, hasMembers })
  expect(told(0, null)).toBe('caught up')
  expect(told(600, null)).toBe('measuring…')
  expect(told(600, -10)).toBe('catches up in 1 min')
  expect(told(600, 12.4)).toBe('growing by 12/s')
  expect([0.04, 0.01].map((slow) => told(20, slow))).toEqual([
    'growing by 2.4/min',
    'growing by 36/h',
  ])
  expect(told(1_000_000, 0.1)).toBe('steady')
  expect(told(600, 0, false)).toBe('no consumers')
})

describe('numbers', () => {
  it('are shown with at most three digits and a unit', () => {
    expect([0, 0.25, 9, 12.4, 999, 999.6, 1_500, 12_345, 2_000_000].map(short)).toEqual([
      '0',
      '0.3',
      '9',
      '12',
      '999',
      '1 k',
      '1.5 k',
      '12.3 k',
      '2 M',
    ])
    expect(size(48_230_000)).toBe('48.2 MB')
    expect(count(1234567)).toBe('1,234,567')
  })

  it('are formatted as durations', () => {
    expect([400, 59_000, 61_000, 3_700_000, 36_000_000, 200_000_000].map(duration)).toEqual([
      '0 s',
      '59 s',
      '1 min',
      '1 h 1 min',
      '10 h',
      '2 days',
    ])
  })

  it('are formatted as times, with the date if it is not today', () => {
    const at = new Date(2026, 0, 31, 9, 5, 7, 42).getTime()
    expect(time(at, at, true)).toBe('09:05:07.042')
    expect(time(at, at + 86_400_000)).toBe('2026-01-31 09:05:07')
    expect(time(-1, at)).toBe('no timestamp')
    expect(time(Number.MAX_SAFE_INTEGER, at)).toBe('no timestamp')
  })
})

describe('text of records', () => {
  it('escapes control, invisible and bidirectional characters', () => {
    expect(visible('a\u0000b\u001b[31m')).toBe('a⟨00⟩b⟨1B⟩[31m')
    expect(visible('txt\u202egnp.exe\u200b\ufeff')).toBe('txt⟨202E⟩gnp.exe⟨200B⟩⟨FEFF⟩')
    expect(visible('a\nb\tc', true)).toBe('a\nb\tc')
    expect(visible('a\nb')).toBe('a⟨0A⟩b')
    expect(visible('Grüße 👩‍💻')).toBe('Grüße 👩‍💻')
  })
})

it('quotes a value for the shell in a command copied from the page', () => {
  expect(shellWord('retention.ms=3600000')).toBe('retention.ms=3600000')
  expect(shellWord("x=a b; $(c) 'd'")).toBe(`'x=a b; $(c) '\\''d'\\'''`)
})

describe('JSON', () => {
  it('is pretty-printed, and keeps numbers that a parser would round', () => {
    const pieces = jsonPieces('{"id":12345678901234567890,"a":[1,{}],"b":[],"c":"x:\\"y"}')
    expect(pieces?.map(({ text }) => text).join('')).toBe(
      '{\n  "id": 12345678901234567890,\n  "a": [\n    1,\n    {}\n  ],\n  "b": [],\n  "c": "x:\\"y"\n}',
    )
    expect(pieces?.filter(({ kind }) => kind === 'key').map(({ text }) => text)).toEqual([
      '"id"',
      '"a"',
      '"b"',
      '"c"',
    ])
  })

  it('parses to the same value after formatting', async () => {
    await fc.assert(
      fc.property(fc.json(), (text) => {
        const shown = jsonPieces(text)
          ?.map((piece) => piece.text)
          .join('')
        expect(JSON.parse(shown ?? '')).toEqual(JSON.parse(text))
      }),
    )
  })

  it('is not formatted if it is invalid', () => expect(jsonPieces('{"a":')).toBeUndefined())
})

describe('bytes', () => {
  it('are decoded from base64, and shown as text or as a hex dump', () => {
    const bytes = fromBase64(Buffer.from('hello <b>').toString('base64'))
    expect(textOf(bytes)).toBe('hello <b>')
    expect(hexLines(bytes, 10)).toBe(
      '00000000  68 65 6c 6c 6f 20 3c 62  3e                       hello <b>',
    )
    expect(textOf(Uint8Array.of(255))).toBeUndefined()
    expect(hexLines(new Uint8Array(100), 2).split('\n')).toHaveLength(2)
  })
})
