// The limit of the old generation, from Node's flags.

import { oldGenerationBytesMax } from '@samsa/broker/node/heap-limit'
import { expect, it } from 'vitest'

const mebibyte = 1024 * 1024

it.each([
  ['--expose-gc --initial-old-space-size=64', 704],
  ['--max-old-space-size=512', 512],
  ['--max_old_space_size=512', 512],
  ['--max-old-space-size=128 --expose-gc --max-old-space-size=512', 512],
  ['--max-old-space-size=0', 704],
])('with the flags %s, the limit is %i MiB (default 704)', (flags, mebibytes) => {
  expect(oldGenerationBytesMax(flags, 704 * mebibyte)).toBe(mebibytes * mebibyte)
})
