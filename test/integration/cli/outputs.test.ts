// How a command behaves when its output is full or its reader has gone.

import { spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'

const timeout = 60_000

/** Runs the line in a shell, for pipes and redirections. */
function shell(line: string) {
  const script = `${process.execPath} cli/from-source.js ${line}`
  return spawnSync('bash', ['-c', script], { timeout, encoding: 'utf8' })
}

describe('a command', () => {
  it('says that its output cannot be written', { timeout }, () => {
    const { status, stderr } = shell('--help > /dev/full')
    expect(stderr).toMatch(/^samsa: the output cannot be written: ENOSPC.*\n$/)
    expect(status).toBe(1)
  })

  it('keeps its exit code when stderr is on a full disk', { timeout }, () => {
    // An unknown command is reported on stderr and exits with 2; a crash would exit with 1.
    expect(shell('no-such-command 2> /dev/full').status).toBe(2)
  })

  it('exits with 0 when the reader closes the pipe', { timeout }, () => {
    const { stdout, stderr } = shell('--help | true; echo ${PIPESTATUS[0]}')
    expect([stdout, stderr]).toEqual(['0\n', ''])
  })
})
