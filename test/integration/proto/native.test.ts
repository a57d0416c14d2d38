// The C module: how it is built, what sanitizers say of it, and a node with and without it.
// Without a compiler these tests do not run, but in CI they fail.

import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nativeState } from '@samsa/proto/record/native'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { writeNodeConfig } from '../../support/cli/node-config.ts'
import { runSamsaAt } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'

const isCi = Boolean(process.env['CI'])
const outputOf = (command: string, ...args: string[]) =>
  spawnSync(command, args, { encoding: 'utf8' }).stdout?.trim() ?? ''
const asan = outputOf('cc', '-print-file-name=libasan.so')

let folder = ''
let module = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-native-'))
  module = join(folder, 'records.node')
})
afterEach(() => rmSync(folder, { recursive: true }))

function build(env: Record<string, string>) {
  const options = { env: { ...process.env, ...env }, encoding: 'utf8' } as const
  return spawnSync('sh', ['proto/native/build.sh', folder], options)
}

it('a build that fails says so, and leaves no older module', () => {
  writeFileSync(module, 'older')
  const { status, stderr } = build({ CC: 'absent' })
  expect([status, existsSync(module)]).toEqual([1, false])
  expect(stderr).toContain('the C module was not built')
})

it.runIf(isCi || existsSync(asan))(
  'ASan and UBSan find nothing in any function',
  () => {
    const CFLAGS = '-O1 -g -U_FORTIFY_SOURCE -fsanitize=address,undefined -fno-sanitize-recover=all'
    expect(build({ CFLAGS })).toMatchObject({ status: 0 })
    expect(readFileSync(module, 'latin1')).toMatch(/__asan_report_load/)
    expect(readFileSync(module, 'latin1')).toMatch(/__ubsan_handle/)
    // Node itself leaves memory allocated when it ends.
    const env = { ...process.env, LD_PRELOAD: asan, ASAN_OPTIONS: 'detect_leaks=0' }
    const args = ['test/support/native-workout.ts', module, process.env['SAMSA_TEST_SEED'] ?? '1']
    const run = spawnSync(process.execPath, args, { env, encoding: 'utf8', timeout: 200_000 })
    expect([run.status, run.stdout], run.stderr).toEqual([0, 'not called: \n'])
  },
  300_000,
)

describe.runIf(isCi || nativeState() === 'in use')('where it can be built', () => {
  it('it is hardened, and the compiler has no warning', { timeout: 120_000 }, () => {
    expect(build({})).toMatchObject({ status: 0, stderr: '' })
    const facts = outputOf('readelf', '--wide', '--dynamic', '--segments', '--dyn-syms', module)
    for (const mark of [/BIND_NOW/, /GNU_RELRO/, /GNU_STACK.* RW /, /__stack_chk_fail/]) {
      expect(facts).toMatch(mark)
    }
  })

  /** Makes all functions of the module note their calls, in each thread; or makes loading fail. */
  const preload = (isBroken: boolean) => `const { dlopen } = process
    process.dlopen = (module, path) => {
      if (!path.endsWith('records.node')) return dlopen(module, path)
      if (${isBroken}) throw new Error('broken')
      dlopen(module, path)
      for (const [name, call] of Object.entries(module.exports)) {
        module.exports[name] = (...all) => {
          require('node:fs').appendFileSync(__dirname + '/calls', name + ' ')
          return call(...all)
        }
      }
    }`

  it.each([
    ['in use', true],
    ['off', false],
    ['missing', true],
  ])('a node works, and says that it is %s', { timeout: 120_000 }, async (state, isEnabled) => {
    writeFileSync(join(folder, 'preload.cjs'), preload(state === 'missing'))
    const config = writeNodeConfig(folder, `samsa.native.module.enable=${isEnabled}`)
    const program = ['--require', join(folder, 'preload.cjs'), 'cli/from-source.js']
    const node = new SamsaProcess(process.execPath, ...program, 'node', '--config', config)
    onTestFinished(async () => void (await node.stop('SIGKILL')))
    await node.ready()
    const [, port, http, said] = /:(\d+), http (\S+),.* C module (.*)\n/.exec(node.stdout) ?? []
    expect(said).toBe(state)
    const samsa = (args: string[], input = '') => runSamsaAt(Number(port), args, { input })
    await samsa(['produce', '-t', 'orders'], 'one\n')
    const read = await samsa(['consume', '-t', 'orders', '--from-beginning', '--until-end'])
    expect(read.stdout).toBe('one\n')
    const isUsed = state === 'in use'
    const metrics = await (await fetch(`http://${http}/metrics`)).text()
    expect(metrics).toContain(`samsa_native_module_in_use ${Number(isUsed)}\n`)
    expect(await node.stop()).toBe(0)
    expect(existsSync(join(folder, 'calls'))).toBe(isUsed)
  })
})
