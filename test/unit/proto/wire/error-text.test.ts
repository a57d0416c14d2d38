// Error messages: kept whole if they fit, truncated if the version's limit is lower.

import { Reader } from '@samsa/proto/wire/reader'
import { errorText, nullable } from '@samsa/proto/wire/types'
import { Writer } from '@samsa/proto/wire/writer'
import { expect, it } from 'vitest'

const longest = 0x7fff

it.each([
  ['a text', 'a text'],
  ['x'.repeat(longest), 'x'.repeat(longest)],
  ['x'.repeat(longest + 1), 'x'.repeat(longest - 3)],
  ['é'.repeat(longest), 'é'.repeat((longest - 3) / 2)],
  ['€'.repeat(longest), `${'€'.repeat(10_921)}\uFFFD`],
  [null, null],
])('an error text fits its version', (given, told) => {
  for (const flexible of [true, false]) {
    const codec = nullable(errorText).codec({ version: 0, flexible })
    const writer = new Writer()
    codec.write(writer, given)
    expect(codec.read(new Reader(writer.toBuffer()))).toBe(told)
  }
})
