// What a change of configs does to a topic's retention, and the words that warn of it. Pure;
// retention-warnings.ts asks the cluster for the facts.

import { counted, formatCount } from '../counted.ts'
import { durationInWords, msPerUnitOf } from './config-units.ts'
import type { ConfigChange, ConfigResource } from './configs.ts'

/** Infinity where nothing is deleted. */
export interface Retention {
  readonly ms: number
  readonly bytes: number
  readonly isCompacted: boolean
}

/** One of the values that a config has, by the protocol's code of its source: the lowest counts. */
export interface Synonym {
  readonly name: string
  readonly value: string | null
  readonly source: number
}

/** The synonyms of a topic's configs, by the names in `retentionConfigs`. */
export type RetentionSettings = ReadonlyMap<string, readonly Synonym[]>

/** A broker's defaults have these names after `log.`. */
export const retentionConfigs = ['retention.ms', 'retention.bytes', 'cleanup.policy'] as const

const defaults = {
  'retention.ms': '604800000',
  'retention.bytes': '-1',
  'cleanup.policy': 'delete',
}

export function concernsRetention({ type }: ConfigResource, { name }: ConfigChange): boolean {
  if (type !== 'topic' && type !== 'broker') return false
  return retentionConfigs.some((one) => name === (type === 'topic' ? one : `log.${one}`))
}

/** A topic's retention once the resource, which is that topic or a broker, has the changes. */
export function retentionAfter(
  settings: RetentionSettings,
  resource: ConfigResource,
  changes: readonly ConfigChange[],
): Retention {
  const source = resource.type === 'topic' ? 1 : resource.name === '' ? 3 : 2
  const effective = (config: (typeof retentionConfigs)[number]) => {
    const name = resource.type === 'topic' ? config : `log.${config}`
    const change = changes.findLast((one) => one.name === name)
    const present = settings.get(config) ?? []
    const changed =
      change === undefined
        ? present
        : [...present.filter((one) => one.source !== source), { ...change, source }]
    const first = changed.toSorted((a, b) => a.source - b.source).find((one) => one.value !== null)
    return { name: first?.name ?? config, value: first?.value ?? defaults[config] }
  }
  const policies = effective('cleanup.policy')
    .value.split(',')
    .map((one) => one.trim())
  const limit = (config: 'retention.ms' | 'retention.bytes') => {
    const { name, value } = effective(config)
    const isLimited = /^\s*\d+\s*$/.test(value) && policies.includes('delete')
    return isLimited ? Number(value) * (msPerUnitOf(name) ?? 1) : Number.POSITIVE_INFINITY
  }
  return {
    ms: limit('retention.ms'),
    bytes: limit('retention.bytes'),
    isCompacted: policies.includes('compact'),
  }
}

export interface PartitionContent {
  /** Counted by offsets, so compacted records and markers of transactions are among them. */
  readonly records: number
  /** Those older than the retention. */
  readonly expiredRecords: number
  readonly sizeBytes: number
}

/** A warning if the retention deletes records of these partitions. */
export function lossWarning(
  topic: string,
  retention: Pick<Retention, 'ms' | 'bytes'>,
  partitions: readonly PartitionContent[],
  isKept = false,
): string | undefined {
  let total = 0
  let byTime = 0
  let lost = 0
  for (const { records, expiredRecords, sizeBytes } of partitions) {
    const beyondSize = sizeBytes > retention.bytes ? records * (1 - retention.bytes / sizeBytes) : 0
    total += records
    byTime += expiredRecords
    lost += Math.max(expiredRecords, Math.ceil(beyondSize))
  }
  if (lost === 0) return undefined
  const limit =
    byTime * 2 > lost
      ? durationInWords(retention.ms)
      : `${counted(retention.bytes, 'byte')} a partition`
  const consequence = isKept
    ? "'samsa backup status' then shows how long they can be restored"
    : 'they cannot be restored'
  return (
    `a retention of ${limit} deletes up to ${formatCount(lost)} of the ` +
    `${counted(total, 'record')} of topic ${topic}; ${consequence}`
  )
}

/** A smaller retention without a unit was most likely meant in days or gigabytes. */
const plausibleMin = 1000

/** Warnings for values, as the user has given them, that seem to lack a unit. */
export function missingUnitWarnings(changes: readonly ConfigChange[]): string[] {
  return changes.flatMap(({ name, value }) => {
    const kind = /^(?:log\.)?retention\.(ms|bytes)$/.exec(name)?.[1]
    const count = Number(value)
    if (kind === undefined || !(count > 0 && count < plausibleMin)) return []
    const [unit, meant] =
      kind === 'ms' ? ['millisecond', `days, write ${count}d`] : ['byte', `more, write ${count}GB`]
    return [`${name}=${count} means ${counted(count, unit)}; for ${meant}`]
  })
}
