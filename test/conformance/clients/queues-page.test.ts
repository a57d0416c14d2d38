// Runs the commands and programs of the guides on work queues, and the programs of the guide on
// delays, as written, except for addresses, names and a one-hour delay shortened to seconds. Always
// against Samsa: Kafka has no delayed delivery.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { javaArguments } from '../../support/conformance/java.ts'
import { exitOf, run, start } from '../../support/conformance/processes.ts'
import { samsa } from '../../support/conformance/samsa-cli.ts'
import { nodePath, samsaGrpcPort } from '../../support/conformance/samsa-server.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import {
  cacheDir,
  goModuleDir,
  pythonPath,
  repositoryDir,
  samsaMain,
} from '../../support/conformance/target.ts'
import { waitFor } from '../../support/conformance/wait.ts'
import { codeBlocksOf } from '../../support/docs/code-blocks.ts'
import { queueGuides } from '../../support/docs/queue-guides.ts'

const page = [...queueGuides, 'docs/guides/delayed-messages.md']
  .map((path) => readFileSync(join(repositoryDir, path), 'utf8'))
  .join('\n')
const languages = {
  python: { file: 'page.py', command: (file: string) => [pythonPath, file] },
  java: { file: 'Page.java', command: (file: string) => ['java', ...javaArguments(file, [])] },
  js: { file: 'page.mjs', command: (file: string) => [nodePath, file] },
  // Killing `go run` would leave the program running.
  go: { file: 'page.go', command: (file: string) => [`${file}.built`] },
} as const
type Language = keyof typeof languages

function snippet(section: string, language: Language | 'sh'): string {
  const text = page.split(`\n## ${section}\n`)[1]?.split('\n## ')[0] ?? ''
  const found = new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``).exec(text)?.[1]
  if (found === undefined) throw new Error(`'${section}' has nothing in ${language}`)
  return found
}

/** Replaces the program's line that matches `part` with `line`. */
function changed(program: string, part: RegExp, line: string): string {
  const lines = program.split('\n')
  const index = lines.findIndex((one) => part.test(one))
  if (index < 0) throw new Error(`no line has ${part}`)
  return lines.with(index, line.trimEnd()).join('\n')
}

const accepting = /ACCEPT\)|acknowledge\(\)|AckAccept/

conformanceSuite('the guides on queues', ['python', 'java', 'go'], () => {
  let cluster: Cluster
  let dir: string

  beforeAll(async () => {
    cluster = await startCluster({ kind: 'samsa', nodes: 1 })
    // JavaScript programs can resolve @samsa/client from this directory.
    mkdirSync(cacheDir, { recursive: true })
    dir = mkdtempSync(join(cacheDir, 'queues-page-'))
  })
  afterAll(async () => {
    await cluster?.close()
    rmSync(dir, { recursive: true, force: true })
  })

  /** Each language has topics and groups of its own. */
  function here(text: string, language: Language): string {
    return text
      .replaceAll('localhost:9092', cluster.bootstrap)
      .replaceAll('localhost:19092', `127.0.0.1:${samsaGrpcPort(cluster.port)}`)
      .replaceAll(/\b(mails|mailers)\b/g, `${language}-$1`)
  }

  async function bash(commands: string): Promise<string> {
    const command = `samsa() { '${nodePath}' '${samsaMain}' "$@" -b ${cluster.bootstrap}; }`
    return (await run('bash', ['-ec', `${command}\n${commands}`])).stdout.toString()
  }

  const shell = (section: string, language: Language) =>
    bash(here(snippet(section, 'sh'), language))

  it('run all their commands in order', { timeout: 600_000 }, async () => {
    const blocks = queueGuides.flatMap(codeBlocksOf)
    const toRun = blocks.filter(({ language, notRun }) => language === 'sh' && notRun === undefined)
    const printed: string[] = []
    for (const { text } of toRun) printed.push(await bash(text))
    expect(printed.join('')).toContain('Welcome.')
  })

  interface Program {
    readonly name: string
    readonly args: readonly string[]
  }

  async function made(program: string, language: Language): Promise<Program> {
    const { file, command } = languages[language]
    const path = join(mkdtempSync(join(dir, 'program-')), file)
    writeFileSync(path, here(program, language))
    const [name = '', ...args] = command(path)
    if (language === 'go') await run('go', ['build', '-o', name, path], { cwd: goModuleDir })
    return { name, args }
  }

  /** Runs a worker until its output satisfies `isEnough`, and returns that output. */
  async function work({ name, args }: Program, isEnough: (said: string) => boolean) {
    const child = start(name, args)
    let said = ''
    let errors = ''
    let hasEnded = false
    child.stdout?.on('data', (chunk: Buffer) => (said += chunk.toString()))
    child.stderr?.on('data', (chunk: Buffer) => (errors += chunk.toString()))
    const ended = exitOf(child).then(() => (hasEnded = true))
    try {
      await waitFor(() => hasEnded || isEnough(said), { what: 'the worker', timeoutMs: 120_000 })
    } finally {
      child.kill('SIGTERM')
    }
    await ended
    expect(isEnough(said), errors).toBe(true)
    return said.trim().split('\n')
  }

  it.each(Object.keys(languages) as Language[])('works in %s', async (language) => {
    const worker = snippet('Write a worker', language)
    const sender = snippet('Send a delayed message', language)
    const delay = sender.split('\n').find((line) => line.includes('x-delay-ms')) ?? ''
    const instead = (headers: Record<string, string>) => {
      const lines = Object.entries(headers).map(([name, value]) =>
        delay.replace('x-delay-ms', name).replace('3600000', value),
      )
      return changed(sender, /x-delay-ms/, lines.join('\n'))
    }
    const sending = (program: string, value: string, id: string, delayMs = '1000') => {
      const changes = program.replace('Please pay.', value).replaceAll('invoice-17', id)
      return made(changes.replace('3600000', delayMs), language)
    }
    const fails = await sending(sender, 'Fails.', 'a')
    const cancelled = await sending(sender, 'Cancelled.', 'b', '20000')
    const cancels = await sending(instead({ 'x-delay-cancel': 'yes' }), 'Cancels.', 'b')
    const last = await sending(sender, 'Last.', 'c', '20000')
    const urgent = instead({ 'x-ttl-ms': '600000', 'x-priority': '9' })
    const inTime = await sending(urgent, 'In time.', 'd')
    const accepts = await made(worker, language)
    const releasing = changed(
      worker,
      accepting,
      snippet('Try three times, then keep the message', language),
    )
    const releases = await made(releasing, language)
    await shell('Create a queue', language)
    await shell('Try three times, then keep the message', language)
    await shell('Send a delayed message', language)
    await shell('Deliver urgent messages first', language)
    // If the cancelled record were delivered, it would arrive before the last one.
    for (const { name, args } of [fails, cancelled, cancels, last]) await run(name, args)
    const tries = await work(releases, (said) => said.split('Fails.').length > 3)
    expect(tries.filter((line) => line !== 'sent Last.')).toEqual(Array(3).fill('sent Fails.'))
    const letters = ['consume', '--topic', `dlq.${language}-mails`, '--from-beginning', '-n', '1']
    const kept = await samsa([...letters, '--quiet', '--bootstrap-server', cluster.bootstrap])
    expect(kept.stdout.toString()).toBe('Fails.\n')
    await run(inTime.name, inTime.args)
    const done = await work(accepts, (said) => said.includes('Last.') && said.includes('In time.'))
    expect(done.toSorted()).toEqual(['sent In time.', 'sent Last.'])
    const all = ['consume', '--topic', `${language}-mails`, '--from-beginning', '--until-end']
    const read = await samsa([...all, '--json', '--quiet', '--bootstrap-server', cluster.bootstrap])
    const lines = read.stdout.toString().trim().split('\n')
    expect(JSON.parse(lines.find((line) => line.includes('In time.')) ?? '{}').headers).toEqual(
      expect.arrayContaining([
        { key: 'x-ttl-ms', value: '600000' },
        { key: 'x-priority', value: '9' },
      ]),
    )
  })
})
