// A node whose stderr is no longer writable loses its log output and nothing else.

import { spawn } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { writeNodeConfig } from '../../support/cli/node-config.ts'
import { waitFor } from '../../support/conformance/wait.ts'

it('serves and stops cleanly with stderr on a full disk', { timeout: 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-closed-log-'))
  const config = writeNodeConfig(folder, 'samsa.log.level=debug')
  const full = openSync('/dev/full', 'w')
  const args = ['cli/from-source.js', 'node', '--config', config]
  const node = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', full] })
  closeSync(full)
  const ended = new Promise((resolve) => {
    node.once('close', (code, signal) => resolve(code ?? signal))
  })
  let stdout = ''
  node.stdout?.on('data', (chunk: Buffer) => {
    stdout += chunk.toString()
  })
  try {
    await waitFor(() => stdout.includes('samsa ready'), { what: 'samsa ready', timeoutMs: 30_000 })
    const http = /http (\S+),/.exec(stdout)?.[1]
    expect((await fetch(`http://${http}/readyz`)).status).toBe(200)
    node.kill('SIGHUP')
    expect(await ended).toBe(0)
  } finally {
    node.kill('SIGKILL')
    rmSync(folder, { recursive: true })
  }
})
