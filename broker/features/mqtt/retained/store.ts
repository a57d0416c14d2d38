// The leader of __mqtt_retained, for one leader epoch: loads the topic, gives each partition of the
// rules a naming and a copier, and answers queries. The only writer of that topic.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { KeyValueRecord, RecordPosition } from '../../../coordinator/partition-writer.ts'
import type { InternalTopic } from '../../../partition/io/internal-topic.ts'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import { leaderTimeoutMs } from '../../../peer/gateway/limits.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { WriteQueue } from '../coordinator/write-queue.ts'
import type { Naming } from '../feed/naming.ts'
import type { RetainedQuery, SourceId } from '../feed/types.ts'
import { Copier, type CopierOptions } from './copier.ts'
import { type EncodedPage, type RetainedEntry, RetainedMessages } from './messages.ts'
import { type Progress, progressRecord, readRecord } from './records.ts'

const sweepMs = 60_000

export interface StoreOptions extends Omit<CopierOptions, 'messages' | 'write' | 'retry'> {
  readonly writer: Pick<InternalTopic, 'append' | 'readAll' | 'readBatch'>
  readonly leaders: Pick<Leaders, 'pause'>
  readonly leaderEpoch: number
  readonly bytesMax: number
  /** Until the promotion, changes stay in memory: the source's store writes the topic. */
  readonly isMirror?: boolean
  /** The cluster's time: one clock that is ahead must not delete messages. */
  readonly reachedMs: () => number
}

export class RetainedStore {
  readonly leaderEpoch: number
  readonly messages: RetainedMessages
  readonly #options: StoreOptions
  readonly #copiers = new Map<SourceId, Copier>()
  /** Topics whose new partitions are getting their origins. */
  readonly #joining = new Set<string>()
  readonly #closing = new AbortController()
  /** A change of rules is a write for each partition, so writes must share their commits. */
  readonly #writes = new WriteQueue((records) => this.#append(records), this.#closing.signal)
  /** One at a time, so that a fleet which subscribes to one message shares its buffer. */
  readonly #reads = new SerialTasks()
  #sweep: { cancel(): void } | null = null
  #isLoaded = false
  #hasWarned = false

  constructor(options: StoreOptions) {
    this.#options = options
    this.leaderEpoch = options.leaderEpoch
    this.messages = new RetainedMessages(options.bytesMax, options)
    // It never rejects, like all that are not awaited below.
    void this.#retry(() => this.#load())
  }

  get isMirror(): boolean {
    return this.#options.isMirror === true
  }

  get isLoaded(): boolean {
    return this.#isLoaded
  }

  async #load(): Promise<void> {
    const { signal } = this.#closing
    const stored = new Map<SourceId, Progress | null>()
    const onRecord = (raw: KeyValueRecord, { offset }: RecordPosition) => {
      const record = readRecord(raw)
      if (record.kind === 'message') this.messages.load(record.name, record.value, offset)
      else stored.set(record.source, record.progress)
    }
    await this.#options.writer.readAll(0, { onRecord }, signal)
    if (signal.aborted) return
    this.#isLoaded = true
    for (const [id, progress] of stored) if (progress !== null) void this.#copy(id, progress)
    this.onRoutes()
    void this.#expire()
  }

  onRoutes(): void {
    if (!this.#isLoaded) return
    const { routes } = this.#options
    // The former leader wrote before this one was elected, so it knew no later metadata.
    const gone = [...this.#copiers].filter(([id]) => routes.source(id) === undefined)
    for (const [id, copier] of gone) {
      copier.stop()
      this.#copiers.delete(id)
    }
    void this.#write(gone.map(([id]) => progressRecord(id, null)))
    for (const { rules } of this.#copiers.values()) rules.onRules()
    for (const topic of routes.topics()) {
      if (this.#joining.has(topic)) continue
      if (routes.sourcesOf(topic).every(({ id }) => this.#copiers.has(id))) continue
      this.#joining.add(topic)
      void this.#retry(() => this.#join(topic))
    }
  }

  /** A topic counts from its present end, and a partition that is added to it from its start. */
  async #join(topic: string): Promise<void> {
    const { routes, reader } = this.#options
    const all = routes.sourcesOf(topic).map(({ id }) => id)
    const added = all.filter((id) => !this.#copiers.has(id))
    const origins =
      added.length === all.length
        ? Object.entries(await reader.ends(all))
        : added.map((id) => [id, 0] as const)
    const at = (origin: number) => ({ origin, position: origin })
    await this.#write(origins.map(([id, origin]) => progressRecord(id, at(origin))))
    if (!this.#isLoaded) return
    for (const [id, origin] of origins) void this.#copy(id, at(origin))
    this.#joining.delete(topic)
    this.onRoutes()
  }

  async #copy(id: SourceId, progress: Progress): Promise<void> {
    const own = { messages: this.messages, write: this.#write, retry: this.#retry }
    const copier = new Copier(id, progress, { ...this.#options, ...own })
    this.#copiers.set(id, copier)
    while (!copier.isStopped) await this.#retry(() => copier.step())
  }

  async #expire(): Promise<void> {
    const { reachedMs, timers } = this.#options
    const records = this.messages.expire(reachedMs())
    await this.#write(records)
    const pauseMs = records.length > 0 ? sweepMs / 10 : sweepMs
    if (this.#isLoaded) this.#sweep = timers.schedule(pauseMs, () => void this.#expire())
  }

  /** In the order of the calls, and of the changes in memory. Never ends once closed. */
  readonly #write = async (records: readonly KeyValueRecord[]): Promise<void> => {
    const { logger } = this.#options
    if (this.messages.omittedCount > 0 && !this.#hasWarned) {
      this.#hasWarned = true
      const fix = 'raise samsa.mqtt.retained.max.bytes; a message may have at most 16 MiB'
      logger.error({ fix }, 'some retained messages are not sent to new subscribers')
    }
    if (records.length === 0 || this.isMirror) return
    this.#writes.put(records)
    await new Promise<void>((resolve) => this.#writes.afterCommit(resolve))
  }

  #append(records: readonly KeyValueRecord[]): Promise<void> {
    const { writer, leaderEpoch, clock } = this.#options
    const as = { leaderEpoch, timestampMs: clock.nowMs() }
    return this.#retry(async () => {
      this.messages.onStored(records, await writer.append(0, records, as))
    })
  }

  /** Repeats the work until it succeeds or the store is closed. */
  readonly #retry = async (work: () => Promise<unknown>): Promise<void> => {
    const { leaders, clock, logger } = this.#options
    let quietSinceMs = clock.monotonicMs()
    while (!this.#closing.signal.aborted) {
      try {
        await work()
        return
      } catch (error) {
        if (clock.monotonicMs() - quietSinceMs >= leaderTimeoutMs) {
          quietSinceMs = clock.monotonicMs()
          logger.warn({ error }, 'retained messages cannot be kept up to date')
        }
        await leaders.pause()
      }
    }
  }

  namingOf(id: SourceId): Naming {
    const { origin, rules } = this.#copierOf(id)
    if (rules.current !== null) return { origin, spans: rules.current }
    throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', 'the changed rules are being stored')
  }

  async page(query: RetainedQuery): Promise<EncodedPage> {
    for (const [id, position] of Object.entries(query.positions)) {
      await this.#copierOf(id).reach(position)
    }
    const { entries, next } = this.messages.page(query, this.#options.reachedMs())
    return { bytes: await this.#valuesOf(entries), next }
  }

  /** Rejects if compaction has removed one that was replaced meanwhile; the query is repeated. */
  async #valuesOf(entries: readonly RetainedEntry[]): Promise<Buffer[]> {
    const values = entries.map(({ value }) => value)
    const indexes = new Map(entries.map(({ storedOffset }, index) => [storedOffset, index]))
    const onRecord = ({ value }: KeyValueRecord, { offset }: RecordPosition) => {
      const index = indexes.get(offset) ?? -1
      const entry = entries[index]
      if (entry !== undefined && value !== null)
        values[index] ??= this.messages.onRead(entry, value)
    }
    for (const [index, entry] of entries.entries()) {
      if (values[index] !== null) continue
      await this.#reads.run(async () => {
        values[index] = entry.value
        if (entry.value !== null) return
        await this.#options.writer.readBatch(0, entry.storedOffset, { onRecord })
      })
    }
    if (values.every((value) => value !== null)) return values
    throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', 'a retained message has been replaced')
  }

  #copierOf(id: SourceId): Copier {
    const copier = this.#copiers.get(id)
    if (copier !== undefined) return copier
    const why = 'MQTT has not begun to read the topic: all its partitions need a leader for that'
    throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', why)
  }

  close(): void {
    this.#isLoaded = false
    this.#closing.abort()
    this.#sweep?.cancel()
    for (const copier of this.#copiers.values()) copier.stop()
    this.#copiers.clear()
  }
}
