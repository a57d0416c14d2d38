// Checks batches for topics that demand schemas. It stops at the first fault that it finds, so a
// batch of invented ids costs one look-up.

import { FairTasks } from '@samsa/base/limited-tasks'
import { batchHeaderBytes, compressionId } from '@samsa/proto/record/batch'
import { compressionIds } from '@samsa/proto/record/compression/codecs'
import { delayOf, isMessage } from '@samsa/proto/record/delay'
import { badRecordsMax } from '@samsa/proto/record/limits'
import { RecordCursor } from '@samsa/proto/record/record-cursor'
import {
  BadRecordsError,
  DecompressionLimitError,
  RecordError,
} from '@samsa/proto/record/record-error'
import { recordCursor } from '@samsa/proto/record/records'
import {
  type SchemaId,
  schemaIdHeaders,
  schemaIdOf,
  withoutFrame,
} from '@samsa/proto/schema/framed'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import { nameStrategies, type SchemaRule } from '../../../config/schema-validation.ts'
import { inlineCompressedBytesMax, inlineDecompressedBytesMax } from '../../../log/limits.ts'
import type { LogConfig } from '../../../log/log-config.ts'
import { throwAsBrokerError } from '../../../log/log-errors.ts'
import type { PartitionLog } from '../../../log/partition-log.ts'
import type { LookUps } from '../../../partition/io/look-up.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { Counter, type MetricsRegistry } from '../../../runtime/prometheus.ts'
import { TimeSlices } from '../../../runtime/time-slices.ts'
import type { SchemaThreads } from '../thread/schema-threads.ts'
import { KnownSchemas, type KnownSchemasOptions } from './known-schemas.ts'

/** What goes to the thread at a time, so that a large batch keeps within its limit on time. */
const chunkRecordsMax = 2_000
const chunkBytesMax = 256 * 1024
/** Large batches that are in memory decompressed. */
const concurrentDecompressionsMax = 2
/** Of the reason for a refusal, which may quote a schema or a record. */
const reasonCharsMax = 500

export interface ValidatorOptions extends KnownSchemasOptions {
  readonly topicConfig: (topic: string) => LogConfig
  readonly lookUps: Pick<LookUps, 'decompressorOf'>
  readonly threads: Pick<SchemaThreads, 'check'>
  readonly metrics: MetricsRegistry
}

type Log = Pick<PartitionLog, 'topic' | 'config'>
type Rule = SchemaRule & { readonly topic: string }

export class Validator {
  readonly #options: ValidatorOptions
  readonly #known: KnownSchemas
  readonly #large = new FairTasks(concurrentDecompressionsMax)
  readonly #refused: InstanceType<typeof Counter>

  constructor(options: ValidatorOptions) {
    this.#options = options
    this.#known = new KnownSchemas(options)
    this.#refused = new Counter({
      name: 'samsa_schema_validation_refused_batches_total',
      help: 'Batches that were refused by topics that demand schemas.',
      labelNames: ['reason'],
      registers: [options.metrics],
    })
    for (const reason of ['invalid', 'unavailable']) this.#refused.inc({ reason }, 0)
  }

  /** `batch` has passed the log's checks. Rejects with a BrokerError. */
  async check(log: Log, batch: Buffer): Promise<void> {
    try {
      const records = smallRecords(batch)
      if (records !== null) return await this.#checkRecords(log, records)
      await this.#large.run(log.topic, async () => {
        const decompressed = await this.#options.lookUps.decompressorOf(log)(batch)
        await this.#checkRecords(log, decompressed.subarray(batchHeaderBytes))
      })
    } catch (cause) {
      this.#refused.inc({ reason: cause instanceof RecordError ? 'invalid' : 'unavailable' })
      if (cause instanceof RecordError) throwAsBrokerError(cause)
      const text = `the schemas of the records cannot be checked now: ${(cause as Error).message}`
      // All clients retry this error, and in order.
      throw new BrokerError('NOT_ENOUGH_REPLICAS', text, { cause })
    }
  }

  async #checkRecords({ topic, config }: Log, records: Buffer): Promise<void> {
    const { deliveryTarget: target, holdsRecords } = config
    const rules = rulesOf(topic, config)
    // When the target refuses a delivery, no producer is there to be told.
    if (target !== '') rules.push(...rulesOf(target, this.#options.topicConfig(target)))
    const slices = new TimeSlices()
    for (const rule of rules) {
      const needsPayloads = rule.decodes || rule.strategy !== nameStrategies.topic
      const reading = { part: rule.part, needsPayloads, holdsRecords }
      for (const cursor = new RecordCursor(records); cursor.recordEnd < records.length;) {
        if (slices.isOver) await slices.next()
        for (const [id, group] of nextChunk(cursor, reading)) {
          await this.#checkGroup(rule, id, group)
        }
      }
    }
  }

  async #checkGroup(rule: Rule, id: SchemaId | undefined, { indexes, payloads }: Group) {
    const { topic, part, strategy, decodes } = rule
    /** Of the record at that position in the group, or of all. */
    const fault = (what: string, at?: number) =>
      badRecords(at === undefined ? indexes : indexes.slice(at, at + 1), `its ${part} ${what}`)
    if (id === undefined) {
      throw fault(`has no schema id, which topic ${topic} demands: use a registry's serializer`)
    }
    const schemaIn = async (subject?: string, at?: number) => {
      const found = await this.#known.find(id, subject)
      if (found === null) throw fault(`names schema ${id}, which this cluster's registry lacks`)
      if (subject === undefined || found.subjects.includes(subject)) return found.source
      throw fault(`names schema ${id}, which is not registered under the subject ${subject}`, at)
    }
    const isByTopic = strategy === nameStrategies.topic
    const schema = await schemaIn(isByTopic ? `${topic}-${part}` : undefined)
    if (payloads.length === 0) return
    const { names, bad } = await this.#options.threads
      .check(topic, schema, payloads, decodes)
      .catch((error: unknown) => {
        if (!(error instanceof SchemaError)) throw error
        throw fault(`cannot be checked against schema ${id}: ${error.message}`)
      })
    for (const [name, at] of isByTopic ? [] : names) {
      if (!name) throw fault(`names schema ${id}, which has no record name for a subject`, at)
      await schemaIn(strategy === nameStrategies.record ? name : `${topic}-${name}`, at)
    }
    if (bad !== null) throw fault(`does not match schema ${id}: ${bad.reason}`, bad.index)
  }
}

function rulesOf(topic: string, { schemaValidation }: LogConfig): Rule[] {
  return schemaValidation?.map((rule) => ({ ...rule, topic })) ?? []
}

/** Null if decompressing them would block the event loop. */
function smallRecords(batch: Buffer): Buffer | null {
  if (compressionId(batch, 0) === compressionIds.none) return batch.subarray(batchHeaderBytes)
  try {
    return batch.length > inlineCompressedBytesMax
      ? null
      : recordCursor(batch, 0, inlineDecompressedBytesMax).payload
  } catch (error) {
    if (error instanceof DecompressionLimitError) return null
    throw error
  }
}

function badRecords(indexes: readonly number[], reason: string): BadRecordsError {
  const message = reason.slice(0, reasonCharsMax)
  const records = indexes.slice(0, badRecordsMax).map((index) => ({ index, message }))
  const text = `record ${indexes[0]} of the batch: ${message}`
  return new BadRecordsError('INVALID_RECORD', text, records)
}

/** The records with one id. */
interface Group {
  readonly indexes: number[]
  readonly payloads: Buffer[]
}

interface Reading {
  readonly part: 'key' | 'value'
  readonly needsPayloads: boolean
  /** Then the topic takes cancels and decisions, which no consumer gets. */
  readonly holdsRecords: boolean
}

/**
 * Groups the next records of a batch by the schema ids of their keys or values; undefined stands
 * for none. Leaves out nulls.
 */
function nextChunk(cursor: RecordCursor, { part, needsPayloads, holdsRecords }: Reading) {
  const groups = new Map<SchemaId | undefined, Group>()
  const [countMax, end] = [cursor.count + chunkRecordsMax, cursor.recordEnd + chunkBytesMax]
  while (cursor.count < countMax && cursor.recordEnd < end && cursor.next()) {
    const bytes = cursor[part]()
    if (bytes === null) continue
    const headers = cursor.headerCount === 0 ? null : cursor.headers()
    if (holdsRecords && headers !== null && !isMessage(delayOf(headers))) continue
    const header = headers?.findLast(({ key }) => key === schemaIdHeaders[part])?.value
    const id = schemaIdOf(bytes, header)
    const group = groups.get(id) ?? { indexes: [], payloads: [] }
    if (group.indexes.push(cursor.count - 1) === 1) groups.set(id, group)
    if (needsPayloads) group.payloads.push(withoutFrame(bytes, header))
  }
  return groups
}
