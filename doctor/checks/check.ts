// What a check returns, and helpers for its wording. A check is a pure function of a snapshot.

import { counted, formatCount } from '@samsa/kafka-client/counted'
import type { PartitionState } from '@samsa/kafka-client/topics/partitions'
import { subjectsMax } from '../limits.ts'
import { type BrokerSnapshot, type Part, type Snapshot, valueOr } from '../snapshot.ts'
import type { Finding, Subject } from '../types.ts'

/** It has all its subjects, and is dropped if it has none. */
export interface Risk extends Pick<Finding, 'id' | 'severity' | 'summary' | 'fix'> {
  readonly subjects: readonly Subject[]
  readonly command?: string | null
}

export interface Outcome {
  readonly risks: readonly Risk[]
  /** What the check could not see. With any of these it has not passed. */
  readonly gaps: readonly (string | null)[]
}

export type Check = (snapshot: Snapshot) => Outcome

export function notChecked({ reason }: { readonly reason: string }): Outcome {
  return { risks: [], gaps: [reason] }
}

export function subject(
  kind: Subject['kind'],
  name: string | number,
  detail: string | null = null,
): Subject {
  return { kind, name: String(name), detail }
}

/** '1 topic has', '2 topics have'. */
export function countedAs(count: number, noun: string, singular: string, plural: string): string {
  return `${counted(count, noun)} ${count === 1 ? singular : plural}`
}

export function listed(items: readonly (string | number)[]): string {
  const more = items.length - subjectsMax
  return items.slice(0, subjectsMax).join(', ') + (more > 0 ? ` and ${formatCount(more)} more` : '')
}

/** One subject for each topic, with its partitions. */
export function topicsOf(partitions: readonly PartitionState[]): Subject[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, own]) => {
    const indexes = listed(own.map(({ index }) => index))
    return subject('topic', topic, `partition${own.length === 1 ? '' : 's'} ${indexes}`)
  })
}

/** One reason for all brokers that share it. */
export function brokerGaps(
  brokers: readonly BrokerSnapshot[],
  partOf: (broker: BrokerSnapshot) => Part<unknown>,
): string[] {
  const failed = brokers.flatMap((broker) => {
    const part = partOf(broker)
    return part.kind === 'unknown' ? [{ id: broker.id, reason: part.reason }] : []
  })
  return [...Map.groupBy(failed, ({ reason }) => reason)].map(
    ([reason, own]) =>
      `broker${own.length === 1 ? '' : 's'} ${listed(own.map(({ id }) => id))}: ${reason}`,
  )
}

/** Controllers without the broker role take no requests of clients. */
export function controllersGap({ quorum, brokers }: Snapshot): string | null {
  const ids = (valueOr(quorum, null)?.members ?? [])
    .filter(({ id, isVoter }) => isVoter && brokers.every((broker) => broker.id !== id))
    .map(({ id }) => id)
  return ids.length === 0
    ? null
    : `controllers that are not brokers cannot be asked: ${listed(ids)}`
}

export function unprobedGap({ unprobedCount }: Snapshot): string | null {
  if (unprobedCount.kind === 'unknown') return `the offsets of partitions: ${unprobedCount.reason}`
  const { value } = unprobedCount
  return value === 0 ? null : `no leader has reported the offsets of ${counted(value, 'partition')}`
}

/** Without the replicas that a reassignment is still adding. */
export function settledPartitions({ partitions, reassignments }: Snapshot): PartitionState[] {
  const moves = valueOr(reassignments, [])
  const adding = new Map(moves.map((one) => [`${one.topic}-${one.index}`, one.adding]))
  return valueOr(partitions, []).map((one) => {
    const added = adding.get(`${one.topic}-${one.index}`)
    if (added === undefined) return one
    const isSettled = (id: number) => !added.includes(id)
    return { ...one, replicas: one.replicas.filter(isSettled), isr: one.isr.filter(isSettled) }
  })
}

/**
 * A name as one word of a shell's command. `placeholder` stands for several names, and for a name
 * that would be read as an option or a pattern, or that a terminal cannot show.
 */
export function argumentOf(subjects: readonly { name: string }[], placeholder: string): string {
  const name = subjects.length === 1 ? (subjects[0]?.name ?? '') : ''
  if (!/^[^-\p{C}*?][^\p{C}*?]{0,248}$/u.test(name)) return placeholder
  return /^[\w.:/@-]+$/.test(name) ? name : `'${name.replaceAll("'", "'\\''")}'`
}
