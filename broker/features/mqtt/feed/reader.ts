// Asks the leaders of the rules' partitions for committed records, and for their ends. Owns the
// rounds in which all who want the end of a partition share one request.

import { mqttTopic } from '@samsa/controller/topic-names'
import type { Logger } from '@samsa/proto/logger'
import type { TopicConfig } from '../../../config/topic-configs.ts'
import type { DecompressBatch } from '../../../log/partition-log.ts'
import type { ReadCall } from '../../../peer/gateway/leader.ts'
import type { Leaders } from '../../../peer/gateway/leaders.ts'
import type { AnyPartition } from '../../../peer/gateway/partitions.ts'
import { nextIteration } from '../../../runtime/time-slices.ts'
import type { Naming } from './naming.ts'
import type { Namings } from './namings.ts'
import { type ParsedPage, type ParseOptions, parsePage } from './pages.ts'
import type { Routes, Source } from './routes.ts'
import type { Positions, SourceId } from './types.ts'

export interface ReaderOptions extends Pick<AnyPartition, 'read'> {
  readonly routes: Routes
  readonly namings: Pick<Namings, 'of' | 'fresh'>
  readonly leaders: Leaders
  readonly decompressorOf: (topic: string) => DecompressBatch
  readonly topicConfig: (topic: string) => Pick<TopicConfig, 'deliveryTarget'>
  /** Divided among the partitions, which may all be read at once, over one stream. */
  readonly budgetBytes: number
  readonly logger: Logger
}

export type ReadRequest = Pick<ReadCall, 'offset' | 'maxBytes' | 'waitMs' | 'containing'> &
  Pick<ParseOptions, 'until'>

const beyondEnd: ReadRequest = { offset: Number.MAX_SAFE_INTEGER, maxBytes: 0, waitMs: 0 }
const allNames: Naming = { origin: 0, spans: [] }

export class Reader {
  readonly #options: ReaderOptions
  /** Those that are not sent yet: an earlier answer could lack what has been confirmed since. */
  readonly #rounds = new Map<SourceId, Promise<number | undefined>>()

  constructor(options: ReaderOptions) {
    this.#options = options
  }

  /** Null if the source is gone. */
  async page(
    id: SourceId,
    { until, ...request }: ReadRequest,
    deadlineMs?: number,
  ): Promise<ParsedPage | null> {
    const { routes, namings, decompressorOf, topicConfig, budgetBytes, logger } = this.#options
    const source = routes.source(id)
    const maxBytes = Math.min(request.maxBytes, Math.ceil(budgetBytes / routes.sourceCount))
    const response = source && (await this.#read(source, { ...request, maxBytes }, deadlineMs))
    if (!source || !response || routes.source(id) === undefined) return null
    const parse = (naming: Naming) =>
      parsePage(source, response, {
        naming,
        until,
        decompressBatch: (batch) => decompressorOf(source.topic)(batch),
        hasTarget: topicConfig(source.topic).deliveryTarget !== '',
        onUnreadable: (offset) =>
          logger.error({ ...routes.describe(id), offset }, 'MQTT skips a damaged batch'),
      })
    if (source.topic === mqttTopic || response.bytes[0].length === 0) return parse(allNames)
    const known = await namings.of(id)
    const page = await parse(known)
    // A client may have published under a rule that its node has learnt of before this one.
    if (!page.messages.some(({ key, publisher }) => key !== undefined && publisher !== '')) {
      return page
    }
    const fresh = await namings.fresh(id)
    return JSON.stringify(fresh) === JSON.stringify(known) ? page : parse(fresh)
  }

  async ends(ids: readonly SourceId[]): Promise<Positions> {
    const ends = await Promise.all(ids.map((id) => this.#roundOf(id)))
    const entries = ids.map((id, index) => [id, ends[index]])
    return Object.fromEntries(entries.filter(([, end]) => end !== undefined))
  }

  #roundOf(id: SourceId): Promise<number | undefined> {
    const round = this.#rounds.get(id) ?? this.#end(id)
    this.#rounds.set(id, round)
    return round
  }

  async #end(id: SourceId): Promise<number | undefined> {
    await nextIteration()
    this.#rounds.delete(id)
    const source = this.#options.routes.source(id)
    return source && (await this.#read(source, beyondEnd))?.offset
  }

  #read({ place }: Source, request: ReadRequest, deadlineMs?: number) {
    const { leaders, read } = this.#options
    return leaders.call(place, () => read({ ...place, ...request, committed: true }), deadlineMs)
  }
}
