// Puts retention, moved offsets, unread partitions and principals into the page's words. Pure.

import type { GroupView, OffsetMove, UnreadPartition } from '../../model.ts'
import { counted, duration, size } from './format.ts'

/** The values of cleanup.policy, retention.ms and retention.bytes; null if unknown. */
export interface Retention {
  readonly policy: string | null
  readonly ms: string | null
  readonly bytes: string | null
}

export function retentionText({ policy, ms, bytes }: Retention): string {
  if (policy === null) return '–'
  if (policy === 'compact') return 'compacted'
  const limits = [...limitOf(ms, duration), ...limitOf(bytes, size)]
  return limits.length === 0 ? 'infinite' : limits.join(' or ')
}

/** 0 is a limit; -1 and Java's Long.MAX_VALUE are not. */
function limitOf(text: string | null, format: (value: number) => string): string[] {
  const value = Number(text ?? -1)
  return value >= 0 && Number.isSafeInteger(value) ? [format(value)] : []
}

export function effectOf(moves: readonly OffsetMove[]): string {
  const distances = moves.flatMap(({ from, to }) => (from === null ? [] : [to - from]))
  const again = distances.reduce((sum, one) => sum + Math.max(0, -one), 0)
  const passed = distances.reduce((sum, one) => sum + Math.max(0, one), 0)
  const unread = moves.length - distances.length
  const text = [
    ...(again > 0 ? [`${counted(again, 'message')} will be consumed again`] : []),
    ...(passed > 0 ? [`${counted(passed, 'message')} will be skipped`] : []),
    ...(unread > 0 ? [`${counted(unread, 'partition')} will get a first offset`] : []),
  ]
  return text.length === 0 ? 'Nothing would change.' : `${text.join(', ')}.`
}

/** Why a group's lag is only a lower bound. */
export function uncommittedText(lag: NonNullable<GroupView['lag']>): string {
  const has = lag.uncommitted === 1 ? 'has' : 'have'
  return (
    `${counted(lag.uncommitted, 'partition')} ${has} no committed offset, so the lag may be ` +
    `higher by up to ${counted(lag.uncommittedRecords, 'message')}.`
  )
}

const unreadReasons = {
  'no leader': 'no leader',
  'no answer': 'no answer from the leader',
  back: 'available again',
} as const

/** 'Missing from this list: partitions 1, 4 (no leader).' */
export function unreadText(unread: readonly UnreadPartition[]): string {
  const parts = Object.entries(unreadReasons).flatMap(([reason, text]) => {
    const indexes = unread.filter((one) => one.reason === reason).map((one) => one.partition)
    if (indexes.length === 0) return []
    return [`partition${indexes.length === 1 ? '' : 's'} ${indexes.join(', ')} (${text})`]
  })
  return `Missing from this list: ${parts.join(' and ')}.`
}

/** Strips 'User:' for the rights check, unless the name has a colon and would be misread. */
export function userOf(principal: string): string {
  return principal.replace(/^User:(?=[^:]*$)/, '')
}
