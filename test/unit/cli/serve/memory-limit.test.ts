// Where a node finds its memory limit, and when V8 needs a flag to follow it.

import { expect, it } from 'vitest'
import { heapFlag, limitPerNode, memoryLimitBytes } from '../../../../cli/serve/memory-limit.ts'

const MiB = 1024 * 1024

it.each([
  ['', 256 * MiB, 256 * MiB],
  ['', 0, null],
  ['', 2 ** 63, null],
  ['512MiB', 256 * MiB, 512 * MiB],
  ['1Gi', 0, 1024 * MiB],
  ['0', 64 * MiB, null],
])('SAMSA_MEMORY_LIMIT=%s in a container of %d bytes is %s', (text, container, bytes) => {
  expect(memoryLimitBytes({ SAMSA_MEMORY_LIMIT: text }, container)).toBe(bytes)
})

it.each([
  ['', 'needs at least 128 MiB; raise the limit of its container'],
  ['512', 'limit of 512 B is too small: a node needs at least 128 MiB; raise SAMSA_MEMORY_LIMIT'],
  ['much', 'write 512MiB'],
])('refuses SAMSA_MEMORY_LIMIT=%s in a container of 64 MiB', (text, why) => {
  expect(() => memoryLimitBytes({ SAMSA_MEMORY_LIMIT: text }, 64 * MiB)).toThrow(why)
})

it.each([
  [256, 259, '', '--max-old-space-size=128'],
  [256, 259, '--expose-gc --max-old-space-size=200', null],
  [512, 259, '', null],
  [768, 432, '', null],
])('under %i MiB, a heap of %i MiB and the flags "%s" need %s', (limit, heap, flags, flag) => {
  expect(heapFlag(limit * MiB, { flags, heapBytes: heap * MiB })).toBe(flag)
})

it('leaves the heap alone without a limit', () => {
  expect(heapFlag(null, { flags: '', heapBytes: 4096 * MiB })).toBeNull()
})

it('divides a limit among the nodes that share it, down to the minimum', () => {
  const shares = [768 * MiB, 256 * MiB, null].map((limit) => limitPerNode(limit, 3))
  expect(shares).toEqual([256 * MiB, 128 * MiB, null])
})
