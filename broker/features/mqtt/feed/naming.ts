// Which names the records of a partition have. A producer gets only the names of its topic's rules,
// and each rule counts for a span of offsets, so that a change renames no record. Pure, and the
// spans are a stored format.

import { mqttTopic } from '@samsa/controller/topic-names'
import { isValidName, matches } from '@samsa/proto/mqtt/names'
import { closedSpansMax, removedRuleMs } from './limits.ts'

export interface Span {
  /** Of a rule that leads to the topic, whether or not another rule comes first. */
  readonly filter: string
  readonly from: number
  /** The span stays open a little longer: messages under the rule may be on their way. */
  readonly removedAtMs?: number
  /** Exclusive. */
  readonly to?: number
}

export interface Naming {
  /** The offset from which the partition counts for MQTT. */
  readonly origin: number
  readonly spans: readonly Span[]
}

const isPresent = ({ removedAtMs }: Span) => removedAtMs === undefined
export const isLeaving = (span: Span) => !isPresent(span) && span.to === undefined

/** For a partition of which no earlier rules are known. */
export function firstSpans(filters: readonly string[]): readonly Span[] {
  return filters.map((filter) => ({ filter, from: 0 }))
}

/** Whether the key is the record's name. Otherwise that is the name of its topic. */
export function isName({ spans }: Naming, topic: string, key: string, offset: number): boolean {
  if (topic === mqttTopic) return isValidName(key)
  for (const { filter, from, to = Number.POSITIVE_INFINITY } of spans) {
    if (from <= offset && offset < to && matches(filter, key)) return isValidName(key)
  }
  return false
}

/** Where subscriptions begin that were there before their rules. `isNeeded` is given filters. */
export function startOf(naming: Naming, topic: string, isNeeded: (filter: string) => boolean) {
  const { origin, spans } = naming
  if (spans.length === 0 || isNeeded(topic)) return origin
  const requested = spans.filter((span) => isPresent(span) && isNeeded(span.filter))
  const latest = Math.max(...spans.map(({ from }) => from))
  return Math.max(origin, Math.min(latest, ...requested.map(({ from }) => from)))
}

/** Notes the rules that are not among `filters` any more. */
export function withRemovals(spans: readonly Span[], filters: readonly string[], nowMs: number) {
  const isGone = (span: Span) => isPresent(span) && !filters.includes(span.filter)
  if (!spans.some(isGone)) return spans
  return spans.map((span): Span => (isGone(span) ? { ...span, removedAtMs: nowMs } : span))
}

/** Null if no span is to open or close. Otherwise makes the spans from the end of the partition. */
export function dueChange(spans: readonly Span[], filters: readonly string[], nowMs: number) {
  const present = spans.filter(isPresent).map(({ filter }) => filter)
  const added = filters.filter((filter) => !present.includes(filter))
  const closes = (span: Span) =>
    isLeaving(span) &&
    (added.includes(span.filter) || nowMs - (span.removedAtMs ?? 0) >= removedRuleMs)
  if (added.length === 0 && !spans.some(closes)) return null
  return (end: number): readonly Span[] => {
    const all = spans.map((span): Span => (closes(span) ? { ...span, to: end } : span))
    const closed = all.filter(({ from, to = from }) => from < to)
    return [
      ...all.filter(({ to }) => to === undefined),
      ...added.map((filter) => ({ filter, from: end })),
      ...closed.sort((a, b) => (a.to ?? 0) - (b.to ?? 0)).slice(-closedSpansMax),
    ]
  }
}
