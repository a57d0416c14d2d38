// A node has the same flags of V8 however it is started, in the process that was started.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  missingFlags,
  nodeV8Flags,
  workaroundFlags,
  youngGenerationFlags,
} from '../../../cli/v8-flags.ts'
import { writeNodeConfig } from '../../support/cli/node-config.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'

it.each(['Dockerfile', 'package.json'])('%s starts a node with them', (file) => {
  for (const flag of nodeV8Flags) expect(readFileSync(file, 'utf8')).toContain(flag)
})

it('the image has the Node that the tests run on', () => {
  const { node } = JSON.parse(readFileSync('cli/package.json', 'utf8')).optionalDependencies
  expect(readFileSync('Dockerfile', 'utf8')).toContain(`library/node:${node}-`)
})

it("other commands get none, and the user's value stays", () => {
  expect(missingFlags(['topic', 'list'], [])).toEqual([])
  expect(missingFlags(['dev'], [])).toEqual(nodeV8Flags)
  expect(missingFlags(['node'], ['--initial_old_space_size=9'])).toEqual(['--expose-gc'])
})

it.each([
  ['', 0, true],
  ['--expose-gc', 2 ** 64, true],
  ['--max-old-space-size=512', 2 ** 31, true],
  ['', 768 * 2 ** 20, true],
  ['', 2 ** 29, false],
  ['--max_semi_space_size=4', 0, false],
  ['--max-heap-size=900', 0, false],
])(
  'with "%s" and a limit of %i, the young generation is limited: %s',
  (given, bytes, isLimited) => {
    expect(youngGenerationFlags(given, bytes)).toEqual([
      ...(isLimited ? ['--max-semi-space-size=8'] : []),
      '--no-allocation-site-pretenuring',
    ])
  },
)

it('a node that has restarted with its flags needs no more', () => {
  expect(youngGenerationFlags(youngGenerationFlags('', 0).join(' '), 0)).toEqual([])
})

it("only Node 26 gets its workarounds, and the user's choice stays", () => {
  const both = workaroundFlags('', '14.6.202.34-node.59')
  expect(both).toHaveLength(2)
  expect(workaroundFlags(both.join(' '), '14.6.1')).toEqual([])
  expect(workaroundFlags('--turbo_fast_api_calls', '14.6.1')).toEqual(both.slice(0, 1))
  expect(workaroundFlags('', '15.2.1')).toEqual([])
})

describe.runIf(process.platform === 'linux')('samsa node', { timeout: 90_000 }, () => {
  /** Runs a shell's line, in which "$@" is the program and $0 a configuration. */
  function start(line: string, ...settings: string[]): SamsaProcess {
    const folder = mkdtempSync(join(tmpdir(), 'samsa-flags-'))
    const args = [writeNodeConfig(folder, ...settings), process.execPath, 'cli/from-source.js']
    const node = new SamsaProcess('bash', '-c', line, ...args)
    onTestFinished(async () => {
      await node.stop('SIGKILL')
      rmSync(folder, { recursive: true })
    })
    return node
  }

  it('gets them without a second process, and stops cleanly', async () => {
    const node = start('exec "$@" node --config "$0"')
    await node.ready()
    const args = readFileSync(`/proc/${node.child.pid}/cmdline`, 'utf8').split('\0')
    const flags = [
      ...nodeV8Flags,
      ...youngGenerationFlags('', process.constrainedMemory()),
      ...workaroundFlags('', process.versions.v8),
    ]
    expect(args.filter((arg) => arg.startsWith('--'))).toEqual([...flags, '--config'])
    expect([await node.stop(), node.stderr]).toEqual([0, ''])
  })

  it('ends with 2 for a mistake in its configuration', async () => {
    const node = start('exec "$@" node --config "$0"', 'samsa.replication.transport=grpc')
    expect(await node.ended).toBe(2)
    expect(node.stderr).toMatch(/^samsa: .*builtin, grpc-js.*\n$/)
  })

  it.each(['--config <(cat "$0")', '--config /dev/stdin <"$0"'])('starts with %s', async (from) => {
    const node = start(`exec "$@" node ${from}`)
    await node.ready()
    expect(await node.stop()).toBe(0)
  })
})

it('the console is started with the one flag that its collections need', () => {
  expect(missingFlags(['console'], [])).toEqual(['--expose-gc'])
  expect(missingFlags(['console'], ['--expose-gc'])).toEqual([])
})
