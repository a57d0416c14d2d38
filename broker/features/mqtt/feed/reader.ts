// Reads the rules' partitions as messages, under the names that the rules give them. Keeps no
// state.

import type { Logger } from '@samsa/base/logger'
import { mqttTopic } from '@samsa/controller/topic-names'
import type { TopicConfig } from '../../../config/topic-configs.ts'
import type { PartitionReader, ReadTerms } from '../../../queues/read/reader.ts'
import { inTimeSlices } from '../../../runtime/time-slices.ts'
import type { Naming } from './naming.ts'
import type { Namings } from './namings.ts'
import { type ParsedPage, type ParseOptions, parsePage } from './pages.ts'
import type { Routes } from './routes.ts'
import type { Positions, SourceId } from './types.ts'

export interface ReaderOptions {
  readonly reader: Pick<PartitionReader, 'read' | 'endOf'>
  readonly routes: Routes
  readonly namings: Pick<Namings, 'of' | 'fresh'>
  readonly topicConfig: (topic: string) => Pick<TopicConfig, 'deliveryTarget'>
  /** Divided among the partitions, which may all be read at once, over one stream. */
  readonly budgetBytes: number
  readonly logger: Logger
}

export type ReadRequest = ReadTerms & Pick<ParseOptions, 'offset' | 'until'> & { maxBytes: number }

const allNames: Naming = { origin: 0, spans: [] }

export class Reader {
  readonly #options: ReaderOptions

  constructor(options: ReaderOptions) {
    this.#options = options
  }

  /** Null if the source is gone. */
  async page(id: SourceId, { offset, until, ...terms }: ReadRequest): Promise<ParsedPage | null> {
    const { reader, routes, namings, topicConfig, budgetBytes, logger } = this.#options
    const source = routes.source(id)
    const maxBytes = Math.min(terms.maxBytes, Math.ceil(budgetBytes / routes.sourceCount))
    const read = source && (await reader.read({ ...source.place, offset }, { ...terms, maxBytes }))
    if (!source || !read || routes.source(id) === undefined) return null
    const { topic } = source
    if (read.damagedTo !== null) {
      logger.error({ ...routes.describe(id), offset: read.to }, 'MQTT skips a damaged batch')
    }
    const hasTarget = topicConfig(topic).deliveryTarget !== ''
    const parse = (naming: Naming) =>
      inTimeSlices(parsePage(read, { topic, naming, offset, until, hasTarget }))
    if (topic === mqttTopic || read.records(offset).next().done) return parse(allNames)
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
    const { reader, routes } = this.#options
    const endOf = async (id: SourceId) => {
      const source = routes.source(id)
      return [id, source ? await reader.endOf(source.place) : null]
    }
    return Object.fromEntries((await Promise.all(ids.map(endOf))).filter(([, end]) => end !== null))
  }
}
