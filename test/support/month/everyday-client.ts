// Runs a client program, in any language, for the lifetime of its cluster: it writes numbered
// records to three topics, reads them in its own group, and never restarts. The programs take
// `BOOTSTRAP NAME PLAIN COMPACTED RECREATED`, and print one line per event:
//   A topic partition offset number   record `number` was acknowledged at the offset
//   F topic reason                    the client gave up on a record
//   R topic partition offset text     a record was read; the text is `NAME number` of its writer
//   W reason                          the consumer reported an error and continues
//   Q count                           writing has stopped; `count` records are unacknowledged
//   E                                 the client has closed
// An empty line on standard input stops the writing; closing standard input ends the program.

import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { exitOf, start, tail } from '../conformance/processes.ts'
import { waitFor } from '../conformance/wait.ts'

/** An acknowledged or read record. */
export interface Entry {
  readonly topic: string
  readonly partition: number
  /**
   * NaN if the client does not know it: librdkafka takes the acknowledgement of a later batch as
   * that of an earlier one whose outcome was unknown.
   */
  readonly offset: number
  /** `NAME number`. */
  readonly text: string
}

const endTimeoutMs = 150_000

export class EverydayClient {
  readonly name: string
  readonly acknowledged: Entry[] = []
  readonly read: Entry[] = []
  /** Records that the client gave up on, with their topics. */
  readonly givenUp: { readonly topic: string; readonly reason: string }[] = []
  readonly warnings: string[] = []
  readonly #child: ChildProcess
  #stderr = ''
  #unacknowledged: number | undefined
  #hasClosed = false
  #exitCode: number | null | undefined

  constructor(name: string, [command = '', ...args]: readonly string[], cwd?: string) {
    this.name = name
    this.#child = start(command, args, cwd === undefined ? {} : { cwd })
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderr = tail(this.#stderr + chunk.toString())
    })
    if (this.#child.stdout === null) throw new Error(`${name} has no output`)
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.#take(line))
    void exitOf(this.#child).then(({ code }) => {
      this.#exitCode = code
    })
  }

  /** The end of its standard error output. */
  get stderr(): string {
    return this.#stderr
  }

  /** Throws if the process has exited. */
  check(): void {
    if (this.#exitCode === undefined) return
    throw new Error(`${this.name} ended with ${this.#exitCode}: ${this.#stderr}`)
  }

  /** Stops writing; resolves when all sent records are acknowledged. */
  async stopWriting(): Promise<void> {
    this.#child.stdin?.write('\n')
    const unacknowledged = await waitFor(() => (this.check(), this.#unacknowledged), {
      what: `${this.name} to write no more`,
      timeoutMs: endTimeoutMs,
    })
    if (unacknowledged > 0) {
      throw new Error(`${this.name} has ${unacknowledged} records that were never acknowledged`)
    }
  }

  async end(): Promise<void> {
    this.#child.stdin?.end()
    await waitFor(() => this.#exitCode !== undefined, {
      what: `${this.name} to end`,
      timeoutMs: endTimeoutMs,
    })
    if (!this.#hasClosed) throw new Error(`${this.name} did not close: ${this.#stderr}`)
  }

  kill(): void {
    if (this.#exitCode === undefined) this.#child.kill('SIGKILL')
  }

  #take(line: string): void {
    const [kind = '', topic = '', ...rest] = line.split(' ')
    const [partition = '', offset = '', ...text] = rest
    const place = { topic, partition: Number(partition), offset: Number(offset) }
    if (kind === 'A') this.acknowledged.push({ ...place, text: `${this.name} ${text[0]}` })
    else if (kind === 'R') this.read.push({ ...place, text: text.join(' ') })
    else if (kind === 'F') this.givenUp.push({ topic, reason: rest.join(' ') })
    else if (kind === 'W') this.warnings.push([topic, ...rest].join(' '))
    else if (kind === 'Q') this.#unacknowledged = Number(topic)
    else if (kind === 'E') this.#hasClosed = true
    else throw new Error(`${this.name} said '${line}'`)
  }
}
