// The time slice that a node asks the kernel for.

import { execFileSync } from 'node:child_process'
import { release } from 'node:os'
import { native } from '@samsa/proto/record/native'
import { expect, it } from 'vitest'

/** Prints the slice and the nice value: before the call, after it, and of a child process. */
const program = `
  import { execFileSync } from 'node:child_process'
  import { existsSync, readFileSync } from 'node:fs'
  import { getPriority, setPriority } from 'node:os'
  import { preferShortWaits } from '@samsa/broker/runtime/scheduling'
  const file = '/proc/self/sched'
  const textOf = (read) => (existsSync(file) ? read() : '')
  const sliceOf = (read) => Number(/se\\.slice\\W+(\\d+)/.exec(textOf(read))?.[1] ?? 0)
  setPriority(19)
  const before = sliceOf(() => readFileSync(file))
  preferShortWaits()
  const after = sliceOf(() => readFileSync(file))
  const child = sliceOf(() => execFileSync('cat', [file]))
  console.log(JSON.stringify({ before, after, child, nice: getPriority() }))
`

it('shortens the slice of its own thread, and changes nothing else', () => {
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', program])
  const { before, ...seen } = JSON.parse(String(output))
  const isShortened = native.shortenSlice !== undefined && hasOwnSlices()
  const after = isShortened ? Math.min(before, 1_000_000) : before
  expect(seen).toEqual({ after, child: before, nice: 19 })
})

function hasOwnSlices(): boolean {
  const [major = 0, minor = 0] = release().split('.').map(Number)
  return major > 6 || (major === 6 && minor >= 12)
}
