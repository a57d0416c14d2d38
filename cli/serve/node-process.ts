// Runs a node as a child process with its own configuration file, and reports its output and exit.
// The child leads a process group, so that Ctrl-C reaches only the parent, which then stops its
// nodes one after another. If the parent is gone, the node notices by the closed IPC channel and
// stops.

import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { systemTimers } from '@samsa/base/timers'
import { withTimeout } from '@samsa/base/with-timeout'
import { CommandError } from '../errors.ts'
import { type Environment, heapFlags, limitVariable } from './memory-limit.ts'

/** Exit code, or the signal that killed the process. */
export interface ExitStatus {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

export function exitText({ code, signal }: ExitStatus): string {
  return signal === null ? `exit code ${code ?? 'unknown'}` : `killed by ${signal}`
}

export interface NodeProcessOptions {
  readonly id: number
  /** None for one of a node's several brokers. */
  readonly configFile?: string
  /** As KEY=VALUE. */
  readonly overrides?: readonly string[]
  /** Its share of the memory limit; null if there is none. */
  readonly limitBytes: number | null
  readonly env: Environment
  /** Called with every line that the node prints, without the line end. */
  readonly onLine: (line: string) => void
  /** Node's flags, the program and its command. Default: those of this process, and `node`. */
  readonly command?: readonly string[]
  /** A descriptor that the node holds open for as long as it lives. */
  readonly inherited?: Socket | undefined
}

export class NodeProcess {
  readonly id: number
  readonly configFile: string | undefined
  /** Resolves with the node's ready line; stays pending if the node never becomes ready. */
  readonly ready: Promise<string>
  /** Resolves when the process has ended and all its output was passed on. */
  readonly ended: Promise<ExitStatus>
  readonly #child: ChildProcess
  #lastLine = ''
  #isRunning = true

  constructor(options: NodeProcessOptions) {
    const { id, configFile, overrides = [], limitBytes, env, onLine, inherited } = options
    this.id = id
    this.configFile = configFile
    const { command = [...process.execArgv, process.argv[1] ?? '', 'node'] } = options
    const args = overrides.map((one) => `--override=${one}`)
    if (configFile !== undefined) args.unshift('--config', configFile)
    this.#child = spawn(process.execPath, [...heapFlags(limitBytes, env), ...command, ...args], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc', ...(inherited === undefined ? [] : [inherited])],
      detached: true,
      serialization: 'advanced',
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
        // The reason for an exit may be followed by its stack, and by the rest of the log.
        if (line.startsWith('samsa: ') || !this.#lastLine.startsWith('samsa: '))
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

  /** Null once the process has ended. */
  get pid(): number | null {
    return this.#isRunning ? (this.#child.pid ?? null) : null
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

  /** Why the process has ended, in its own words; empty if it has not said. */
  get reason(): string {
    return this.#lastLine.startsWith('samsa: ') ? this.lastLine : ''
  }

  get channel(): Pick<ChildProcess, 'send' | 'on'> {
    return this.#child
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal)
  }

  /** Resolves with the process's next message; with undefined if the process ends first. */
  ask(message: object): Promise<unknown> {
    const answered = new Promise((resolve) => this.#child.once('message', resolve))
    this.#child.send(message)
    return Promise.race([answered, this.ended.then(() => undefined)])
  }

  /** Lets this process end while the node runs. */
  unref(): void {
    const { stdout, stderr, channel } = this.#child
    for (const handle of [this.#child, stdout as Socket, stderr as Socket, channel]) handle?.unref()
  }
}

/** A process that has not stopped after this time is killed. */
const stopMs = 30_000

/** Stops the processes of each turn when those of the last have ended, or `turnMs` is up. */
export async function stopInTurn(
  turns: readonly (readonly NodeProcess[])[],
  turnMs: number,
  stop = (one: NodeProcess) => one.signal('SIGTERM'),
): Promise<void> {
  const ended = (some: readonly NodeProcess[]) => Promise.all(some.map((one) => one.ended))
  for (const turn of turns) {
    for (const one of turn) stop(one)
    await withTimeout(ended(turn), turnMs, systemTimers)
  }
  const all = turns.flat()
  await withTimeout(ended(all), stopMs, systemTimers)
  const killed = all.filter((one) => one.isRunning)
  for (const one of killed) one.signal('SIGKILL')
  await ended(all)
  if (killed.length === 0) return
  const ids = killed.map(({ id }) => id).sort((a, b) => a - b)
  throw new CommandError(`killed, as they did not stop within ${stopMs} ms: ${ids.join(', ')}`)
}

async function readLines(stream: Readable | null, onLine: (line: string) => void): Promise<void> {
  if (stream === null) return
  for await (const line of createInterface({ input: stream })) onLine(line)
}
