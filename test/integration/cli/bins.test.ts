// The `bin` programs of package.json, run as npm links them: through a symbolic link that the
// operating system, not Node, executes.

import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'

const { bin } = JSON.parse(readFileSync('package.json', 'utf8')) as {
  bin: Readonly<Record<string, string>>
}
const timeoutMs = 60_000

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-bins-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

/** Runs a program with the tests' own Node first in PATH. */
function run(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const path = `${dirname(process.execPath)}${delimiter}${process.env['PATH'] ?? ''}`
  const options = { timeout: timeoutMs, encoding: 'utf8' } as const
  return spawnSync(program, args, { ...options, env: { ...process.env, PATH: path, ...env } })
}

describe.each(Object.entries(bin))('%s', (name, file) => {
  // Without the shebang line a shell would run the file as a shell script.
  it('has a shebang line for node', () => {
    expect(readFileSync(file, 'utf8').split('\n')[0]).toBe('#!/usr/bin/env node')
  })

  it('runs where npm has linked it', () => {
    expect(readFileSync(file, 'utf8')).toMatch(/^#!/)
    const links = join(folder, 'node_modules/.bin')
    mkdirSync(links, { recursive: true })
    symlinkSync(resolve(file), join(links, name))
    // npm also makes the file executable.
    chmodSync(file, 0o755)
    const { status, stdout, stderr } = run(join(links, name), ['--help'])
    expect(stderr).toBe('')
    expect(stdout).toContain('Usage: samsa')
    expect(status).toBe(0)
  })
})

describe('npx samsa', () => {
  it('runs the checkout that it is called in', () => {
    expect(readFileSync(bin['samsa'] ?? '', 'utf8')).toMatch(/^#!/)
    const env = { npm_config_cache: folder, npm_config_offline: 'true' }
    const { status, stdout } = run('npx', ['samsa', '--version'], env)
    expect(stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
    expect(status).toBe(0)
  })
})

describe('a copy of the source in node_modules', () => {
  it('fails and says to install the .tgz package instead', () => {
    const copy = join(folder, 'node_modules/samsa/cli')
    cpSync('cli', copy, { recursive: true })
    const { status, stderr } = run(process.execPath, [join(copy, 'from-source.js'), '--version'])
    expect(stderr).toMatch(
      /^samsa: this package holds the source alone.+ install the \.tgz file that it makes\.\n$/,
    )
    expect(status).toBe(1)
  })
})
