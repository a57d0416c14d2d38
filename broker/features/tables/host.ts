// What the tables' thread asks of its broker: records of led partitions, schemas, and changes of
// the metadata. Owns the tables' records that the controller has confirmed ahead of the metadata.

import type { Table } from '@samsa/controller/tables/fields'
import type { TableSwapped } from '@samsa/controller/tables/methods'
import type { SchemaId } from '@samsa/proto/schema/framed'
import { topicOfSubject } from '@samsa/proto/schema/subjects'
import { type WholeLog, wholeLog } from '../../log/partition-log.ts'
import { hasAuthorizer } from '../../protocols/shared/rules/caller.ts'
import type { PartitionReader } from '../../queues/read/reader.ts'
import type { FeatureContext } from '../feature.ts'
import { bareName } from '../schemas/core/names.ts'
import { schemas } from '../schemas/feature.ts'
import { tablesConfig } from './config.ts'
import { packRecords } from './packed-records.ts'
import type { Chunk, FoundSchema, Host, Position } from './types.ts'

/** Other tables wait meanwhile, so a partition that cannot be read is given up early. */
const readTimeoutMs = 10_000

/** After a restore or an unclean election, other records get offsets that the table has seen. */
export function resumedAt(
  log: Pick<WholeLog, 'logStartOffset' | 'endOffsetForEpoch'>,
  latestEpoch: number,
  position: Position | null,
): number {
  if (position === null) return log.logStartOffset
  const [offset, epoch] = position
  // Within an epoch a log that is too short, such as a mirror's, gets the same records again.
  if (epoch < 0 || epoch === latestEpoch) return offset
  if (epoch > latestEpoch) throw new Error('the table has records of a later leader')
  const { endOffset } = log.endOffsetForEpoch(epoch)
  return endOffset < 0 ? offset : Math.min(offset, endOffset)
}

export class BrokerHost implements Host {
  cpuMs = 0
  /** When the thread last showed that it works, by the monotonic clock. */
  heardAtMs = 0
  readonly #node: FeatureContext
  readonly #reader: PartitionReader
  readonly #confirmed = new Map<string, Table>()

  constructor(node: FeatureContext, reader: PartitionReader) {
    this.#node = node
    this.#reader = reader
  }

  table(name: string): Table | undefined {
    const [known, confirmed] = [this.#node.metadata().tables.get(name), this.#confirmed.get(name)]
    if (confirmed && known?.id === confirmed.id && known.version < confirmed.version)
      return confirmed
    this.#confirmed.delete(name)
    return known
  }

  async swap(table: Table): Promise<TableSwapped> {
    const response = await this.#node.controller.swapTable(table)
    if (response.table !== null) this.#confirmed.set(table.name, response.table)
    return response
  }

  async read(topicId: string, partition: number, position: Position | null): Promise<Chunk | null> {
    const led = () => this.#node.replicas().find(topicId, partition)?.leading ?? null
    const leading = led()
    if (leading === null || !leading.isCaughtUp) return null
    const offset = resumedAt(wholeLog(leading.log), leading.log.latestEpoch, position)
    const deadlineMs = this.#node.services().clock.monotonicMs() + readTimeoutMs
    const page = await this.#reader.read({ topicId, partition, offset }, { deadlineMs })
    if (page === null || led() !== leading) return null
    const from = Math.max(offset, page.from)
    // A page ends before a damaged batch, which the next one begins with.
    const damagedTo = page.to <= from ? page.damagedTo : null
    const next = [Math.max(from, damagedTo ?? page.to), leading.log.latestEpoch] as const
    return { from, next, records: packRecords(page.runs(from)), isDamaged: damagedTo !== null }
  }

  async schema(topic: string, id: SchemaId): Promise<FoundSchema> {
    const named = typeof id === 'number' ? { id } : { guid: id }
    const found = await this.#node
      .serviceOf(schemas)
      .call(null, 'resolve', named)
      .catch((cause: Error) => {
        throw new Error(`the schema registry does not respond: ${cause.message}`, { cause })
      })
    if (found === null) {
      const fix = 'if the values have no schemas, set table.value.format=bytes'
      return { refusal: `the registry has no schema with the id ${id}: ${fix}` }
    }
    // Else a producer could learn the fields of any schema, by naming its id.
    const isOfOther = (subject: string) => (topicOfSubject(bareName(subject)) ?? topic) !== topic
    if (hasAuthorizer(this.#node.services()) && found.subjects.every(isOfOther)) {
      return { refusal: `its schema ${id} belongs to other topics: register it for ${topic}-value` }
    }
    const isOfKeys = found.subjects.some((subject) => bareName(subject) === `${topic}-key`)
    return { schema: found.source, order: found.id, isOfKeys }
  }

  async beat(cpuMs: number): Promise<number> {
    this.cpuMs += cpuMs
    this.heardAtMs = this.#node.services().clock.monotonicMs()
    return this.#node.config().of(tablesConfig).cpuFraction
  }
}
