// Runs the commands of a README in examples/ as they are written, in a copy of its folder. Commands
// that install clients are not run: the suite's tools stand in for them.

import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type CodeBlock, codeBlocksOf } from '../docs/code-blocks.ts'
import { exitOf, run, start, tail } from './processes.ts'
import { nodePath } from './samsa-server.ts'
import { repositoryDir, samsaMain } from './target.ts'
import { waitFor } from './wait.ts'

const timeoutMs = 300_000
/** What a reader may have left in the folder. */
const leftovers: ReadonlySet<string> = new Set(['.venv', 'data', 'node_modules', 'target'])

export interface ExampleOptions {
  readonly env: Readonly<Record<string, string>>
  /** Folders that go before the PATH. */
  readonly path?: readonly string[]
  /** Symbolic links in the copy, to what the README's first command would install. */
  readonly links?: Readonly<Record<string, string>>
}

export interface Running {
  /** Resolves with the lines of stdout, once there are enough. */
  lines(isEnough: (lines: readonly string[]) => boolean): Promise<string[]>
  /** Presses Ctrl-C, and waits for the end. */
  interrupt(): Promise<void>
}

/** Create it inside a test, whose end stops the programs and deletes the copy. */
export class Example {
  readonly dir: string
  readonly #blocks: readonly CodeBlock[]
  readonly #env: Readonly<Record<string, string>>

  constructor(name: string, { env, path = [], links = {} }: ExampleOptions) {
    this.#blocks = codeBlocksOf(`examples/${name}/README.md`)
    this.dir = mkdtempSync(join(tmpdir(), `example-${name}-`))
    onTestFinished(() => rmSync(this.dir, { recursive: true, force: true }))
    const filter = (source: string) => !leftovers.has(basename(source))
    cpSync(join(repositoryDir, 'examples', name), this.dir, { recursive: true, filter })
    for (const [link, target] of Object.entries(links)) {
      mkdirSync(dirname(join(this.dir, link)), { recursive: true })
      symlinkSync(target, join(this.dir, link))
    }
    const bin = join(this.dir, '.bin')
    mkdirSync(bin)
    writeFileSync(join(bin, 'samsa'), `#!/bin/sh\nexec '${nodePath}' '${samsaMain}' "$@"\n`)
    chmodSync(join(bin, 'samsa'), 0o755)
    const dirs = [bin, ...path, dirname(nodePath), process.env.PATH ?? '']
    this.#env = { ...env, PATH: dirs.join(delimiter) }
  }

  /** The lines that the README shows as output. */
  get shownLines(): string[] {
    return linesOf(this.#blocks.find(({ language }) => language === 'text')?.text ?? '')
  }

  /** Runs the first block that contains `part`, and resolves with the lines of stdout. */
  async run(part: string): Promise<string[]> {
    const options = { cwd: this.dir, env: this.#env, timeoutMs }
    return linesOf((await run('bash', this.#arguments(part), options)).stdout.toString())
  }

  /** Starts a block that runs until Ctrl-C. `launcher` is a command that goes before the shell. */
  start(part: string, launcher: readonly string[] = []): Running {
    // In a session of its own, all its processes get the signal, as from a terminal.
    const args = [...launcher, 'bash', ...this.#arguments(part)]
    const child = start('setsid', args, { cwd: this.dir, env: this.#env })
    let [stdout, stderr, hasEnded] = ['', '', false]
    child.stdout?.on('data', (chunk: Buffer) => (stdout += chunk.toString()))
    child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
    const ended = exitOf(child).then(() => (hasEnded = true))
    const signal = (name: NodeJS.Signals) => {
      if (!hasEnded && child.pid !== undefined) process.kill(-child.pid, name)
    }
    const interrupt = async () => {
      signal('SIGINT')
      await waitFor(() => hasEnded, { what: `${part} to end`, timeoutMs: 60_000 })
    }
    onTestFinished(async ({ task }) => {
      await interrupt().catch(() => signal('SIGKILL'))
      await ended
      if (task.result?.state === 'fail') console.error(`${part}\n${tail(stdout)}\n${tail(stderr)}`)
    }, timeoutMs)
    const lines: Running['lines'] = (isEnough) =>
      waitFor(
        () => {
          if (isEnough(linesOf(stdout))) return linesOf(stdout)
          if (hasEnded) throw new Error(`${part} has ended`)
          return false
        },
        { what: `the output of ${part}`, timeoutMs },
      )
    return { lines, interrupt }
  }

  #arguments(part: string): string[] {
    const block = this.#blocks.find(
      ({ language, text }) => language === 'sh' && text.includes(part),
    )
    if (block === undefined) throw new Error(`the README has no command with '${part}'`)
    return ['--norc', '-euo', 'pipefail', '-c', block.text]
  }
}

/** Complete lines only. */
function linesOf(text: string): string[] {
  return text.split('\n').slice(0, -1)
}
