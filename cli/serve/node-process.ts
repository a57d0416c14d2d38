// Runs a node as a child process with its own configuration file, and reports its output and exit.
// The child leads a process group, so that Ctrl-C reaches only the parent, which then stops its
// nodes one after another. If the parent is gone, the node notices by the closed IPC channel and
// stops.

import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { type Environment, heapFlags, limitVariable } from './memory-limit.ts'

/** Exit code, or the signal that killed the process. */
export interface ExitStatus {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

export interface NodeProcessOptions {
  readonly id: number
  readonly configFile: string
  /** As KEY=VALUE. */
  readonly overrides: readonly string[]
  /** Its share of the memory limit; null if there is none. */
  readonly limitBytes: number | null
  readonly env: Environment
  /** Called with every line that the node prints, without the line end. */
  readonly onLine: (line: string) => void
}

export class NodeProcess {
  readonly id: number
  readonly configFile: string
  /** Resolves with the node's ready line; stays pending if the node never becomes ready. */
  readonly ready: Promise<string>
  /** Resolves when the process has ended and all its output was passed on. */
  readonly ended: Promise<ExitStatus>
  readonly #child: ChildProcess
  #lastLine = ''
  #isRunning = true

  constructor({ id, configFile, overrides, limitBytes, env, onLine }: NodeProcessOptions) {
    this.id = id
    this.configFile = configFile
    // Run the same program with the same Node and options.
    const program = [...process.execArgv, ...heapFlags(limitBytes, env), process.argv[1] ?? '']
    const args = ['node', '--config', configFile, ...overrides.map((one) => `--override=${one}`)]
    this.#child = spawn(process.execPath, [...program, ...args], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      detached: true,
      env: { ...env, [limitVariable]: String(limitBytes ?? 0) },
    })
    const { promise, resolve } = Promise.withResolvers<string>()
    this.ready = promise
    const closed = new Promise<ExitStatus>((end) => {
      this.#child.once('close', (code, signal) => end({ code, signal }))
      // The process could not be started; 'close' is not emitted in this case.
      this.#child.once('error', (error) => {
        this.#lastLine = error.message
        if (this.#child.pid === undefined) end({ code: 1, signal: null })
      })
    })
    const lines = [
      readLines(this.#child.stdout, (line) => {
        if (line.startsWith('samsa ready')) resolve(line)
        onLine(line)
      }),
      readLines(this.#child.stderr, (line) => {
        this.#lastLine = line
        onLine(line)
      }),
    ]
    this.ended = closed.then(async (ended) => {
      this.#isRunning = false
      await Promise.all(lines)
      return ended
    })
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  /**
   * The last line that the node printed on stderr, without the program's name: the reason when it
   * did not start.
   */
  get lastLine(): string {
    return this.#lastLine.replace(/^samsa: /, '')
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal)
  }
}

async function readLines(stream: Readable | null, onLine: (line: string) => void): Promise<void> {
  if (stream === null) return
  for await (const line of createInterface({ input: stream })) onLine(line)
}
