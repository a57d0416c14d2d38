// The README and the pages for newcomers, command by command as they are written: in a fresh clone,
// with the machine's own Node, and in a network of their own, where the default ports are free.

import { mkdtempSync, readlinkSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { exitOf, run, start, tail } from '../../support/conformance/processes.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { checkout, codeBlocksOf } from '../../support/docs/code-blocks.ts'

const timeoutMs = 600_000
/** These need the registry of packages, and so the machine's network. */
const installs = /^npm (ci|pack)\b/
/** A reader runs these in a terminal of their own, until Ctrl-C. */
const serves = /^(npm start|samsa dev|samsa node)\b/
const machinePath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((folder) => !folder.includes('node_modules'))

let folder = ''
let clone = ''
let isInstalled = false

/** The terminals of someone who follows a page. They are closed when the test ends. */
async function openTerminals(env: Record<string, string>) {
  const namespace = start('unshare', ['--net', 'sh', '-c', 'ip link set lo up && echo && exec cat'])
  await new Promise((resolve) => namespace.stdout?.once('data', resolve))
  const network = `/proc/${namespace.pid}/ns/net`
  expect(readlinkSync(network)).not.toBe(readlinkSync('/proc/self/ns/net'))
  const options = { env: { HOME: folder, ...env }, cwd: clone, timeoutMs }
  /** The aliases and variables of earlier lines. */
  const definitions = ['shopt -s expand_aliases']
  const inside = (line: string) => {
    const script = [...definitions, line].join('\n')
    return [`--net=${network}`, 'setsid', '--wait', 'bash', '-euo', 'pipefail', '-c', script]
  }
  const interrupts: (() => Promise<unknown>)[] = []
  const interruptAll = async () => {
    for (const interrupt of interrupts.splice(0).toReversed()) await interrupt()
  }
  onTestFinished(async () => {
    await interruptAll()
    namespace.stdin?.end()
    rmSync(join(clone, 'data'), { recursive: true, force: true })
  })

  async function serve(line: string): Promise<string> {
    if (!line.startsWith('samsa node')) await interruptAll()
    const program = start('nsenter', inside(line), options)
    const ended = exitOf(program)
    let printed = ''
    for (const stream of [program.stdout, program.stderr]) {
      stream?.on('data', (chunk) => (printed += chunk))
    }
    interrupts.push(() => {
      if (program.exitCode === null) process.kill(-(program.pid ?? 0), 'SIGINT')
      return ended
    })
    const isReady = () => {
      if (program.exitCode !== null) throw new Error(`${line} has ended: ${tail(printed)}`)
      return (line.startsWith('samsa node') ? /^samsa ready/m : /^console: /m).test(printed)
    }
    await waitFor(isReady, { what: line, timeoutMs })
    expect(printed).not.toMatch(/^samsa: no /m)
    return printed
  }

  async function type(line: string): Promise<string> {
    if (serves.test(line)) return await serve(line)
    if (/^(alias|export) /.test(line)) {
      definitions.push(line)
    } else if (!installs.test(line)) {
      return (await run('nsenter', inside(line), options)).text
    } else if (!(line.startsWith('npm ci') && isInstalled)) {
      await run('bash', ['-ec', line], { ...options, env })
      isInstalled = true
    }
    return ''
  }

  /** Resolves with what the commands have printed. */
  async function follow(page: string, blocksMax = Number.POSITIVE_INFINITY): Promise<string> {
    const blocks = codeBlocksOf(page).filter(
      ({ language, notRun = '' }) => language === 'sh' && !notRun.includes('needs a Kubernetes'),
    )
    let all = ''
    for (const { text, prints = '' } of blocks.slice(0, blocksMax)) {
      let printed = ''
      for (const line of text.trim().split('\n')) printed += await type(line)
      expect(printed).toContain(prints)
      all += printed
    }
    return all
  }
  return { type, follow }
}

conformanceSuite('the pages for newcomers', ['namespaces'], () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'samsa-start-pages-'))
    clone = join(folder, 'samsa')
    await run('git', ['clone', '--quiet', '--shared', checkout, clone])
  })
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  it('the README sends one message through three protocols', async () => {
    const { follow } = await openTerminals({ PATH: machinePath.join(delimiter) })
    expect(await follow('README.md')).toContain('AMQP received home.kitchen: 21.5\n21.5\n')
  })

  it('the quick start loses a node of three, and no record', async () => {
    const { follow, type } = await openTerminals({ PATH: machinePath.join(delimiter) })
    const printed = await follow('docs/start/quick-start.md')
    for (const text of ['fenced', 'paid 20', 'paid 35']) expect(printed).toContain(text)
    const registries = [8081, 8083, 8085].map((port) => `http://127.0.0.1:${port}/subjects`)
    const apis = [8082, 8084, 8086].map((port) => `http://127.0.0.1:${port}/topics/payments`)
    await type(`curl --silent --fail --fail-early ${[...registries, ...apis].join(' ')}`)
  })

  it('the command that is installed for all users starts a node', async () => {
    const prefix = join(folder, 'global')
    const PATH = [join(prefix, 'bin'), dirname(process.execPath), ...machinePath].join(delimiter)
    const { follow } = await openTerminals({ PATH, npm_config_prefix: prefix })
    // The other blocks need a git server or Docker.
    expect(await follow('docs/start/install.md', 1)).toContain('127.0.0.1:9092')
  })
})
