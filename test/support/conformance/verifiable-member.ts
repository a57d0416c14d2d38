// Runs Kafka's VerifiableConsumer and VerifiableProducer as processes until they are stopped, and
// collects the events that they print.

import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { GroupEvent, OwnedPartition } from './group-history.ts'
import { javaArguments } from './java.ts'
import { exitOf, start, tail } from './processes.ts'
import { waitFor } from './wait.ts'

const stopTimeoutMs = 60_000
const classicSessionMs = '10000'
// A small heap and only the first JIT tier, because several run alongside three nodes.
const memberFlags = ['-Xms16m', '-Xmx96m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

/** One JSON line of the tools' output. */
interface StatusReport {
  readonly timestamp: number
  readonly name: string
  readonly success?: boolean
  readonly error?: string
  readonly partitions?: readonly {
    readonly partition: number
    readonly minOffset?: number
    readonly maxOffset?: number
  }[]
  readonly offsets?: readonly { readonly partition: number; readonly offset: number }[]
}

class ToolProcess {
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown>
  #stderr = ''
  #hasEnded = false

  constructor(mainClass: string, args: readonly string[], onSaid: (said: StatusReport) => void) {
    this.#child = start('java', javaArguments(mainClass, args, { flags: memberFlags }))
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderr = tail(this.#stderr + chunk.toString())
    })
    if (this.#child.stdout === null) throw new Error('the tool has no output')
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      if (line.startsWith('{')) onSaid(JSON.parse(line) as StatusReport)
    })
    this.#exited = exitOf(this.#child).then(() => {
      this.#hasEnded = true
    })
  }

  get hasEnded(): boolean {
    return this.#hasEnded
  }

  get stderr(): string {
    return this.#stderr
  }

  /** Resolves when the process has exited and all its output has been read. */
  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (this.#hasEnded) return
    this.#child.kill(signal)
    await waitFor(() => this.#hasEnded, { what: 'a tool to end', timeoutMs: stopTimeoutMs })
    await this.#exited
  }
}

export interface MemberOptions {
  readonly bootstrap: string
  readonly topic: string
  readonly group: string
  readonly protocol: 'CLASSIC' | 'CONSUMER'
  readonly name: string
  /** Events of all members, in the order in which they are read. */
  readonly history: GroupEvent[]
}

export class VerifiableMember {
  readonly name: string
  readonly #history: GroupEvent[]
  readonly #process: ToolProcess
  readonly #owned = new Map<number, true>()
  #ended = false

  constructor({ bootstrap, topic, group, protocol, name, history }: MemberOptions) {
    this.name = name
    this.#history = history
    const args = ['--bootstrap-server', bootstrap, '--topic', topic, '--group-id', group]
    // With the consumer protocol, the brokers set the session timeout.
    const session = protocol === 'CLASSIC' ? ['--session-timeout', classicSessionMs] : []
    this.#process = new ToolProcess(
      'org.apache.kafka.tools.VerifiableConsumer',
      [...args, '--group-protocol', protocol, '--reset-policy', 'earliest', ...session],
      (said) => this.#take(said),
    )
  }

  /** The partitions that the member reports as assigned. */
  get owned(): OwnedPartition[] {
    return [...this.#owned.keys()]
  }

  /** Throws if the process exited unexpectedly. */
  check(): void {
    if (this.#process.hasEnded && !this.#ended) {
      throw new Error(`member ${this.name} ended by itself: ${this.#process.stderr}`)
    }
  }

  /** Stops the member: it either leaves the group cleanly or is killed without leaving. */
  async end(how: 'leaves' | 'killed'): Promise<void> {
    this.#ended = true
    await this.#process.end(how === 'leaves' ? 'SIGTERM' : 'SIGKILL')
    this.#history.push({ type: 'gone', member: this.name, atMs: Date.now() })
  }

  #take({
    timestamp: atMs,
    name,
    partitions = [],
    offsets = [],
    success,
    error,
  }: StatusReport): void {
    const member = this.name
    const numbers = partitions.map(({ partition }) => partition)
    if (name === 'partitions_assigned') {
      for (const partition of numbers) this.#owned.set(partition, true)
      this.#history.push({ type: 'assigned', member, atMs, partitions: numbers })
    } else if (name === 'partitions_revoked') {
      for (const partition of numbers) this.#owned.delete(partition)
      this.#history.push({ type: 'revoked', member, atMs, partitions: numbers })
    } else if (name === 'records_consumed') {
      for (const { partition, minOffset = -1, maxOffset = -1 } of partitions) {
        this.#history.push({ type: 'consumed', member, atMs, partition, minOffset, maxOffset })
      }
    } else if (name === 'offsets_committed') {
      if (success !== true) {
        this.#history.push({ type: 'commitFailed', member, atMs, error: error ?? 'no reason' })
        return
      }
      for (const { partition, offset } of offsets) {
        this.#history.push({ type: 'committed', member, atMs, partition, offset })
      }
    }
  }
}

/** Produces until stopped, and counts acknowledged and failed records. */
export class EndlessProducer {
  acknowledged = 0
  failed = 0
  readonly #process: ToolProcess

  constructor(bootstrap: string, topic: string, recordsPerSecond: number) {
    const args = ['--bootstrap-server', bootstrap, '--topic', topic, '--acks', '-1']
    this.#process = new ToolProcess(
      'org.apache.kafka.tools.VerifiableProducer',
      [...args, '--throughput', String(recordsPerSecond)],
      ({ name }) => {
        if (name === 'producer_send_success') this.acknowledged++
        else if (name === 'producer_send_error') this.failed++
      },
    )
  }

  stop(): Promise<void> {
    return this.#process.end('SIGTERM')
  }
}
