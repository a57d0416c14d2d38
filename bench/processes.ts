// Child processes of the bench: short-lived tools and long-running servers. Owns every child it
// starts and signals only those, by id.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'

const stopTimeoutMs = 60_000
const shownTailChars = 2_000
const live = new Set<ChildProcess>()

process.once('exit', () => {
  for (const child of live) child.kill('SIGKILL')
})
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))

function track(child: ChildProcess): ChildProcess {
  live.add(child)
  child.once('exit', () => live.delete(child))
  return child
}

/** Runs a program to its end and returns what it printed; throws when it fails. */
export async function run(command: string, args: readonly string[]): Promise<string> {
  const child = track(spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] }))
  let output = ''
  child.stdout?.on('data', (chunk: Buffer) => (output += chunk.toString()))
  child.stderr?.on('data', (chunk: Buffer) => (output += chunk.toString()))
  const [code] = (await once(child, 'close')) as [number | null]
  if (code !== 0) {
    throw new Error(`${command} ${args.join(' ')}\nended with ${code}\n${tail(output)}`)
  }
  return output
}

export interface Dialog {
  say: (line: string) => void
  /** The next line of output that matches; throws if the program ends before. */
  waitFor: (pattern: RegExp) => Promise<string>
  kill: () => void
}

/** Starts a program that takes its orders as lines. */
export function startDialog(command: string, args: readonly string[]): Dialog {
  const child = spawn(command, args)
  track(child)
  let errors = ''
  child.stderr.on('data', (chunk: Buffer) => (errors = tail(errors + chunk.toString())))
  child.stdin.on('error', (error) => (errors += error.message))
  const closed = once(child, 'close')
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return {
    say: (line) => void child.stdin.write(`${line}\n`),
    waitFor: async (pattern) => {
      for (let next = await lines.next(); next.done !== true; next = await lines.next()) {
        if (pattern.test(next.value)) return next.value
      }
      await closed
      throw new Error(`${command} ${args.at(-1)} has ended\n${errors}`)
    },
    kill: () => void child.kill('SIGKILL'),
  }
}

export interface Server {
  pid: number
  /** When the program was started, by performance.now(). */
  startedAtMs: number
  /** Throws if the program has ended; the error includes the end of its log. */
  assertRuns: () => void
  isRunning: () => boolean
  stop: () => Promise<void>
  /** Ends it at once. */
  kill: () => Promise<void>
}

/** Starts a long-running program, with its output in a file. */
export function startServer(command: string, args: readonly string[], logFile: string): Server {
  const log = openSync(logFile, 'a')
  const startedAtMs = performance.now()
  const child = track(spawn(command, args, { stdio: ['ignore', log, log] }))
  closeSync(log)
  if (child.pid === undefined) throw new Error(`cannot start ${command}`)
  const isRunning = () => child.exitCode === null && child.signalCode === null
  return {
    pid: child.pid,
    startedAtMs,
    isRunning,
    assertRuns: () => {
      if (isRunning()) return
      throw new Error(`${command} has ended\n${tail(readFileSync(logFile, 'utf8'))}`)
    },
    stop: async () => {
      if (!isRunning()) return
      const ended = once(child, 'exit')
      const timer = setTimeout(() => child.kill('SIGKILL'), stopTimeoutMs)
      child.kill('SIGTERM')
      await ended
      clearTimeout(timer)
    },
    kill: async () => {
      if (!isRunning()) return
      const ended = once(child, 'exit')
      child.kill('SIGKILL')
      await ended
    },
  }
}

function tail(text: string): string {
  return text.slice(-shownTailChars)
}
