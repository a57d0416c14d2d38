// Runs test/java/share/ShareConsumers.java: any number of Kafka's own share consumers in one
// process, controlled by commands on its standard input. Owns the process.

import type { ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { javaArguments } from './java.ts'
import { exitOf, start, tail } from './processes.ts'
import { repositoryDir } from './target.ts'
import { waitFor } from './wait.ts'

const source = join(repositoryDir, 'test/java/share/ShareConsumers.java')
const flags = ['-Xms16m', '-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']
const pollMs = 1000
const collectTimeoutMs = 60_000

export interface SharedRecord {
  /** topic:partition:offset */
  readonly place: string
  /** The first 40 characters of the value. */
  readonly value: string
  readonly length: number
  readonly deliveries: number
}

export type AckType = 'ACCEPT' | 'RELEASE' | 'REJECT' | 'RENEW'

interface Reply {
  readonly id: number
  readonly result?: unknown
  readonly error?: string
}

export class ShareConsumers {
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown>
  readonly #asked = new Map<number, (reply: Reply) => void>()
  #stderr = ''
  #ids = 0
  #members = 0

  constructor(bootstrap: string) {
    this.#child = start('java', javaArguments(source, [bootstrap], { flags }))
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderr = tail(this.#stderr + chunk.toString())
    })
    const { stdout } = this.#child
    if (stdout === null) throw new Error('the consumers have no output')
    createInterface({ input: stdout }).on('line', (line) => {
      const reply = JSON.parse(line) as Reply
      this.#asked.get(reply.id)?.(reply)
      this.#asked.delete(reply.id)
    })
    this.#exited = exitOf(this.#child).then(() => {
      const error = `the consumers ended: ${this.#stderr}`
      for (const [id, respond] of this.#asked) respond({ id, error })
    })
  }

  /** Runs one command; if it fails, throws an error with the name of the Java exception. */
  async tell(...words: (string | number)[]): Promise<unknown> {
    const id = ++this.#ids
    const reply = await new Promise<Reply>((resolve) => {
      this.#asked.set(id, resolve)
      this.#child.stdin?.write(`${[id, ...words].join(' ')}\n`)
    })
    if (reply.error !== undefined) throw new Error(reply.error)
    return reply.result
  }

  async open(group: string, topics: string, settings: readonly string[] = []) {
    const name = `member-${++this.#members}`
    await this.tell('open', name, group, topics, ...settings)
    return new ShareMember(this, name)
  }

  async close(): Promise<void> {
    this.#child.stdin?.end()
    await this.#exited
  }

  async kill9(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#exited
  }
}

export class ShareMember {
  readonly #process: ShareConsumers
  readonly #name: string

  constructor(process: ShareConsumers, name: string) {
    this.#process = process
    this.#name = name
  }

  /** Sends any other command to this member. */
  tell(command: string, ...words: readonly string[]): Promise<unknown> {
    return this.#process.tell(command, this.#name, ...words)
  }

  async poll(forMs = pollMs): Promise<SharedRecord[]> {
    return (await this.#process.tell('poll', this.#name, forMs)) as SharedRecord[]
  }

  /** Polls until at least `count` records have arrived. */
  async collect(count: number, onPoll?: (records: SharedRecord[]) => Promise<unknown>) {
    const records: SharedRecord[] = []
    const isDone = async () => {
      const polled = await this.poll()
      records.push(...polled)
      if (polled.length > 0) await onPoll?.(polled)
      return records.length >= count
    }
    await waitFor(isDone, { what: `${count} records`, timeoutMs: collectTimeoutMs })
    return records
  }

  acknowledge(type: AckType, records: readonly Pick<SharedRecord, 'place'>[]): Promise<unknown> {
    const places = records.map(({ place: topicPartition }) => topicPartition)
    return this.#process.tell('acknowledge', this.#name, type, ...places)
  }

  /** Commits and returns one result per partition: 'done' or the name of an exception. */
  async commit(): Promise<string[]> {
    return (await this.#process.tell('commit', this.#name)) as string[]
  }

  /** Resolves with the results passed to the commit callback since `tell('watch')`. */
  close(): Promise<unknown> {
    return this.#process.tell('close', this.#name)
  }
}
