// What `samsa dev` shows in a terminal: a table of addresses, and then warnings and errors. All
// lines that it would print into a pipe go to a file instead.

import { join } from 'node:path'
import { Writable } from 'node:stream'
import { type Io, write } from '../command/io.ts'
import { paintFor } from '../format/colour.ts'
import { LogFile } from './log-file.ts'
import { LogSummary } from './log-summary.ts'

export type AddressRow = readonly [name: string, address: string]

export class DevTerminal {
  /** For the nodes and the console, in place of the terminal's own streams. */
  readonly io: Io
  readonly #terminal: Io
  readonly #path: string
  readonly #file: LogFile
  readonly #summary = new LogSummary()
  #hasFailed = false

  constructor(terminal: Io, dataDir: string) {
    this.#terminal = terminal
    this.#path = join(dataDir, 'dev.log')
    this.#file = new LogFile(this.#path)
    const stdout = lineWriter((line) => {
      this.#store(line)
      if (line.startsWith('restore: ')) terminal.stdout.write(`${line}\n`)
    })
    this.io = { ...terminal, stdout, stderr: lineWriter((line) => this.#log(line)) }
  }

  async printAddresses(title: string, addresses: readonly AddressRow[]): Promise<void> {
    const rows = [...addresses, ['Log', this.#path] as const]
    const paint = paintFor(this.#terminal)
    const width = Math.max(...rows.map(([name]) => name.length))
    const table = rows.map(([name, address]) => `  ${name.padEnd(width)}  ${address}\n`).join('')
    const footer = paint('quiet', 'Warnings and errors appear below. Press Ctrl-C to stop.')
    await write(this.#terminal.stdout, `${paint('good', title)}\n\n${table}\n${footer}\n`)
  }

  close(): void {
    this.#file.close()
  }

  #log(line: string): void {
    this.#store(line)
    const { stderr, signal } = this.#terminal
    const shown = this.#summary.shown(line, performance.now())
    if (shown === null) return
    const { level, text } = shown
    // Nodes that stop one after another warn that the others are gone.
    if (level === 'warning' && signal.aborted) return
    if (level === 'other') return void stderr.write(`${text}\n`)
    const label = paintFor(this.#terminal)(level === 'error' ? 'bad' : 'warn', level)
    stderr.write(`${new Date().toTimeString().slice(0, 8)} ${label}: ${text}\n`)
  }

  /** The nodes continue without their log, as they do when stderr cannot be written. */
  #store(line: string): void {
    try {
      this.#file.append(line)
      this.#hasFailed = false
    } catch (error) {
      const reason = `samsa: lines are missing in ${this.#path}: ${(error as Error).message}\n`
      if (!this.#hasFailed) this.#terminal.stderr.write(reason)
      this.#hasFailed = true
    }
  }
}

/** Its writers write whole lines. */
function lineWriter(onLine: (line: string) => void): Writable {
  return new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, _, done) {
      for (const line of chunk.toString().split('\n')) if (line !== '') onLine(line)
      done()
    },
  })
}
