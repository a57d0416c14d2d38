// Every command of the documentation runs as it is written there, page by page and in order,
// against one node; or a comment says why not (test/support/docs/code-blocks.ts).

import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { freePort } from '../../support/conformance/ports.ts'
import { exitOf, run, start, tail } from '../../support/conformance/processes.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { type CodeBlock, checkout, codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { notExplainedOnce } from '../../support/docs/metrics.ts'
import { queueGuides } from '../../support/docs/queue-guides.ts'
import { type ShellSamsa, startShellSamsa } from '../../support/docs/shell-samsa.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'

const timeoutMs = 120_000
const pages = [
  'README.md',
  'CONTRIBUTING.md',
  'SECURITY.md',
  ...globSync('docs/**/*.md', { cwd: checkout }),
]
// Tested with their programs in test/conformance/clients/queues-page.test.ts.
const others = new Set(queueGuides)
const blocks = pages
  .filter((page) => !others.has(page))
  .sort()
  .flatMap(codeBlocksOf)
/** Languages of the code blocks that do not hold commands. */
const languages = ['go', 'java', 'js', 'json', 'properties', 'python', 'sql', 'text', 'yaml']

const dir = mkdtempSync(join(tmpdir(), 'samsa-docs-'))
let node: TestNode
let samsa: ShellSamsa
let env: Record<string, string>
/** Folder with the program itself, for commands that go on until Ctrl-C. */
const programs = join(dir, 'programs')

beforeAll(async () => {
  node = await startTestNode([
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms=SCRAM-SHA-512',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ])
  mkdirSync(programs)
  const program = `exec '${process.execPath}' --expose-gc '${checkout}cli/from-source.js' "$@"`
  writeFileSync(join(programs, 'samsa'), `#!/bin/sh\n${program}\n`)
  chmodSync(join(programs, 'samsa'), 0o755)
  samsa = await startShellSamsa(join(dir, 'bin'))
  env = {
    PATH: `${samsa.folder}:${process.env['PATH'] ?? ''}`,
    HOME: dir,
    SAMSA_BOOTSTRAP_SERVER: `127.0.0.1:${node.port}`,
    // Variables for the set-up commands that run before a block.
    CHECKOUT: checkout,
    LOG_IN_SERVER: `127.0.0.1:${node.portOf('SASL_PLAINTEXT')}`,
    FREE_PORT: String(await freePort()),
  }
}, timeoutMs)
afterAll(async () => {
  samsa?.close()
  await node?.close()
  rmSync(dir, { recursive: true, force: true })
})

async function follow({ page, before, text, until, prints = '' }: CodeBlock): Promise<void> {
  const cwd = join(dir, page.replaceAll('/', '-'))
  mkdirSync(cwd, { recursive: true })
  const commands = ['-euo', 'pipefail', '-c', `${before}\n${text}`]
  if (until === undefined) {
    const { stdout } = await run('bash', commands, { env, cwd, timeoutMs })
    expect(stdout.toString()).toContain(prints)
    return
  }
  // Use a new session, so that all its processes get the signal, as from a terminal.
  const withProgram = { ...env, PATH: `${programs}:${env['PATH']}` }
  const program = start('setsid', ['--wait', 'bash', ...commands], { env: withProgram, cwd })
  let printed = ''
  for (const stream of [program.stdout, program.stderr]) {
    stream?.on('data', (chunk: Buffer) => {
      printed += chunk.toString()
    })
  }
  const ended = exitOf(program)
  const isThere = () => {
    if (program.exitCode !== null) throw new Error(`it has ended: ${tail(printed)}`)
    return printed.includes(until)
  }
  try {
    await waitFor(isThere, { what: `${until} in ${page}`, timeoutMs })
  } finally {
    process.kill(-(program.pid ?? 0), 'SIGINT')
    await ended
  }
}

const toRun = blocks.filter(({ language, notRun }) => language === 'sh' && notRun === undefined)

describe.each([...new Set(toRun.map(({ page }) => page))])('the commands of %s', (page) => {
  it.each(toRun.filter((one) => one.page === page))(
    'run as they are written: line $line',
    follow,
    timeoutMs,
  )
})

it('every metric of a node is explained in METRICS.md, once', async () => {
  const served = await (await fetch(`http://127.0.0.1:${node.httpPort}/metrics`)).text()
  expect(notExplainedOnce(served, 'docs/reference/METRICS.md')).toEqual([])
})

it('every code block in the docs has a known language', () => {
  const unknown = blocks.filter(
    ({ language }) => language !== 'sh' && !languages.includes(language),
  )
  expect(unknown.map(({ page, line }) => `${page}:${line}`)).toEqual([])
})

it('every test file that a skipped code block refers to exists', () => {
  const named = blocks.flatMap(({ notRun = '' }) => notRun.match(/test\/[\w/.-]+\w/g) ?? [])
  expect(named.filter((path) => !existsSync(join(checkout, path)))).toEqual([])
})
