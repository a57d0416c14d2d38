// The records of tables. The controller only orders their changes, by a compare-and-swap that the
// bucket lacks; brokers decide them (broker/features/tables). Pure.

import { setAsideName } from '@samsa/proto/table-names'
import type { DeletedTopic } from '../bucket/fields.ts'
import type { Decision } from '../decision.ts'
import { isUpgradeFinalized } from '../features.ts'
import type { MetadataDraft } from '../image/draft.ts'
import { configKey, configOverrides, type MetadataImage } from '../image.ts'
import type { NewRecord, RecordOf } from '../records/record.ts'
import type { Table, TableProgress } from './fields.ts'
import type { TableSwapped } from './methods.ts'

/** Of a table, the latest. */
const restoredTopicsMax = 100

export const noProgress: TableProgress = {
  sequence: 0,
  topicId: '',
  offsets: [],
  rows: 0,
  files: 0,
  bytes: 0,
  errorRows: 0,
  skippedOffsets: 0,
  committedAtMs: 0,
}

export function asksForTable(image: MetadataImage, topic: string): boolean {
  const value = configOverrides(image, 'topic', topic).get('table.enable')
  return value?.trim().toLowerCase() === 'true'
}

export function topicsWithTables(image: MetadataImage): string[] {
  const prefix = configKey('topic', '')
  const keys = [...image.configs.keys()].filter((key) => key.startsWith(prefix))
  return keys.map((key) => key.slice(prefix.length)).filter((name) => asksForTable(image, name))
}

/** The table has the partition's records before this offset; undefined until it has begun. */
export function tableOffsetOf(
  { tables }: MetadataImage,
  log: { readonly topic: string; readonly topicId: string; readonly partition: number },
): number | undefined {
  const { progress = noProgress, isDropped } = tables.get(log.topic) ?? {}
  const offset = progress.offsets[log.partition] ?? -1
  return progress.topicId === log.topicId && !isDropped && offset >= 0 ? offset : undefined
}

export function swapTable(image: MetadataImage, requested: Table): Decision<TableSwapped> {
  const current = image.tables.get(requested.name) ?? null
  // A broker that has not heard of a drop must not create the table again.
  const isSwapped = current
    ? current.id === requested.id && current.version === requested.version
    : requested.version === 0 && asksForTable(image, requested.name)
  if (!isSwapped) return { records: [], response: { isSwapped, table: current } }
  const next = { ...requested, version: requested.version + 1 }
  const response = { isSwapped, table: next.isRemoved ? null : next }
  return { records: [{ type: 'table', ...next }], response }
}

export function replayTable(draft: MetadataDraft, record: RecordOf<'table'>): void {
  const { type: _, ...table } = record
  if (table.isRemoved) draft.tables.delete(table.name)
  else draft.tables.set(table.name, table)
}

/** The id under which the table keeps its positions in a topic. */
export function originOf({ restoredTopics }: Table, topicId: string): string {
  return restoredTopics.find((one) => one.topicId === topicId)?.originId ?? topicId
}

/** A table that has not begun is that of any topic with its name. */
function isTableOf(table: Table, topicId: string): boolean {
  const own = table.progress.topicId
  return own === '' || originOf(table, own) === originOf(table, topicId)
}

/**
 * Renames the tables whose names other topics have taken, because a right to a new topic must not
 * open the rows of a deleted one. Brokers of the previous release would copy a renamed table.
 */
export function tablesSetAside(image: MetadataImage): NewRecord[] {
  if (!isUpgradeFinalized(image)) return []
  return [...image.tables.values()].flatMap((table): NewRecord[] => {
    const topic = image.topicsByName.get(table.name)
    if (topic === undefined || table.isDropped || isTableOf(table, topic.id)) return []
    const next = { type: 'table', ...table, version: table.version + 1 } as const
    return [
      { ...next, isRemoved: true },
      { ...next, name: setAsideName(table) },
    ]
  })
}

/** Keeps the table from taking the records of a topic again that returns under its own name. */
export function continuedTable(
  image: MetadataImage,
  deleted: DeletedTopic,
  { name, topicId }: { readonly name: string; readonly topicId: string },
): NewRecord[] {
  const table = image.tables.get(name)
  if (table === undefined || name !== deleted.name) return []
  const former = [deleted.sourceId, deleted.topicId].find((id) => id && isTableOf(table, id))
  if (former === undefined) return []
  const originId = originOf(table, former)
  const restoredTopics = [...table.restoredTopics, { topicId, originId }].slice(-restoredTopicsMax)
  return [{ type: 'table', ...table, version: table.version + 1, restoredTopics }]
}
