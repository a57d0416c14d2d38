// The log of a node while its disk is full, for longer than the buffer lasts.

import fs from 'node:fs'
import { openLogger } from '@samsa/cli/serve/logger'
import { afterEach, expect, it, vi } from 'vitest'
import { waitFor } from '../../../support/conformance/wait.ts'

afterEach(() => {
  vi.restoreAllMocks()
})

it('logging resumes once the disk has space, and reports how many lines were lost', async () => {
  let isFull = true
  let written = ''
  type Done = (error: Error | null, count: number) => void
  // The logging library writes to stderr with fs.write; nothing else uses it here.
  vi.spyOn(fs, 'write').mockImplementation((_: number, chunk: unknown, ...rest: unknown[]) => {
    const done = rest.at(-1) as Done
    const text = String(chunk)
    if (!isFull) written += text
    const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })
    setImmediate(() => (isFull ? done(full, 0) : done(null, Buffer.byteLength(text))))
  })

  const { logger } = openLogger('info', {})
  const text = 'x'.repeat(64 * 1024)
  for (let line = 0; line < 100; line++) {
    logger.info({ line, text }, 'while full')
    await new Promise((resolve) => setImmediate(resolve))
  }
  isFull = false
  logger.info({ line: 100, text }, 'room again')
  const isTold = () => written.includes('lines of this log are missing')
  await waitFor(isTold, { what: 'what is missing to be told', timeoutMs: 5_000 })
  const lines = written.trimEnd().split('\n')
  const told = lines.map((line) => JSON.parse(line) as { msg: string; lines?: number })
  const kept = told.filter(
    ({ msg }) => msg !== 'lines of this log are missing: it could not be written',
  )
  const missing = told.reduce((sum, { lines: count = 0 }) => sum + count, 0)
  expect(kept.length).toBeGreaterThan(1)
  expect(kept.length + missing).toBe(101)
  logger.info({}, 'as ever')
  await waitFor(() => written.includes('as ever'), { what: 'the next line', timeoutMs: 5_000 })
})
