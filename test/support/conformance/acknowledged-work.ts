// A confluent-kafka process that continuously produces and commits (python/produce_and_commit.py).
// Tracks the records and commits that the broker has acknowledged, which must survive any crash.

import type { ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { exitOf, start, tail } from './processes.ts'
import { pythonPath, pythonScriptsDir } from './target.ts'
import { waitFor } from './wait.ts'

export interface AcknowledgedWorkOptions {
  bootstrap: string
  topic: string
  partitions: number
  group: string
}

export class AcknowledgedWork {
  /** Acknowledged offsets, by partition and record number. */
  readonly offsets: Map<number, number>[]
  /** By partition: the last acknowledged commit. */
  readonly committed: number[]
  acknowledgedRecords = 0
  readonly #child: ChildProcess
  #stderr = ''
  #isFinished = false
  #exitCode: number | null | undefined

  constructor({ bootstrap, topic, partitions, group }: AcknowledgedWorkOptions) {
    this.offsets = Array.from({ length: partitions }, () => new Map())
    this.committed = Array.from({ length: partitions }, () => 0)
    const script = join(pythonScriptsDir, 'produce_and_commit.py')
    this.#child = start(pythonPath, [script, bootstrap, topic, String(partitions), group])
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderr = tail(this.#stderr + chunk.toString())
    })
    if (this.#child.stdout === null) throw new Error('the producer has no output')
    createInterface({ input: this.#child.stdout }).on('line', (line) => this.#take(line))
    void exitOf(this.#child).then(({ code }) => {
      this.#exitCode = code
    })
  }

  /** Waits for `count` more acknowledgements, so that the next fault hits an active producer. */
  async acknowledges(count: number, timeoutMs: number): Promise<void> {
    const wanted = this.acknowledgedRecords + count
    await waitFor(
      () => {
        if (this.#exitCode !== undefined) throw new Error(`the producer ended: ${this.#stderr}`)
        return this.acknowledgedRecords >= wanted
      },
      { what: `${count} more acknowledged records; ${this.#stderr}`, timeoutMs },
    )
  }

  /** Shuts down cleanly; resolves when everything sent has been acknowledged. */
  async finish(): Promise<void> {
    this.#child.stdin?.end()
    await waitFor(() => this.#exitCode !== undefined, {
      what: 'the producer to flush and end',
      timeoutMs: 150_000,
    })
    if (!this.#isFinished) throw new Error(`the producer ended early: ${this.#stderr}`)
  }

  kill(): void {
    if (this.#exitCode === undefined) this.#child.kill('SIGKILL')
  }

  #take(line: string): void {
    const [kind, ...numbers] = line.split(' ')
    const [partition = 0, first = 0, second = 0] = numbers.map(Number)
    if (kind === 'A') {
      this.offsets[partition]?.set(first, second)
      this.acknowledgedRecords++
    } else if (kind === 'C') {
      this.committed[partition] = first
    } else if (kind === 'E') {
      this.#isFinished = true
    } else {
      throw new Error(`the producer said '${line}'`)
    }
  }
}
