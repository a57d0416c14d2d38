// The line that the audit log gets for each change: who, from where, what, and the outcome. Never
// has record contents or passwords: only the fields that a route names are taken from a request,
// and no error message, as those quote their input. Pure.

import { KafkaError } from '@samsa/kafka-client/errors'
import { statusOf, TooLateError } from './http/errors.ts'
import type { Fields } from './http/fields.ts'
import type { Audited } from './http/routes.ts'
import { auditedItemsMax, auditedTextMax } from './limits.ts'

export interface Attempt {
  readonly audited: Audited
  /** Only in a console with several clusters. */
  readonly cluster?: string | undefined
  /** Null without a log-in, unless the console's own user has a name. */
  readonly user: string | null
  readonly host: string | undefined
  /** The header X-Forwarded-For, which only a proxy that sets it makes trustworthy. */
  readonly forwardedFor: string | undefined
  /** The names in the path. */
  readonly names: Fields
  /** Empty if the change was refused before its body was read. */
  readonly fields: Fields
}

/** `failure`: null if the request succeeded. */
export function auditLine(
  { audited, cluster, user, host, forwardedFor, names, fields }: Attempt,
  failure: { readonly error: unknown } | null,
  timeMs: number,
): string {
  const line = JSON.stringify({
    level: 'info',
    time: new Date(timeMs).toISOString(),
    name: 'samsa.audit',
    event: 'change',
    cluster,
    user,
    host,
    // Keep the end: proxies append their entries after the text that the client sent.
    forwardedFor: forwardedFor?.slice(-auditedTextMax),
    action: audited.action,
    details: { ...picked(fields, audited.fields ?? []), ...picked(names, Object.keys(names)) },
    ...outcomeOf(failure),
  })
  // JSON.stringify leaves some of these unescaped, but terminals and log viewers interpret them.
  return `${line.replaceAll(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu, escaped)}\n`
}

function outcomeOf(failure: { readonly error: unknown } | null): object {
  if (failure === null) return { outcome: 'done' }
  const { error } = failure
  if (error instanceof TooLateError) return { outcome: 'done', status: error.status }
  return {
    outcome: 'failed',
    status: statusOf(error) ?? 500,
    error: error instanceof KafkaError ? error.kafkaError : undefined,
  }
}

function picked(fields: Fields, paths: readonly string[]): Fields {
  const found: Record<string, unknown> = {}
  for (const [name, all] of Map.groupBy(paths, (path) => path.split('.')[0] ?? '')) {
    const value = fields[name]
    const inner = all.flatMap((path) => path.split('.').slice(1))
    if (inner.length === 0) found[name] = plain(value)
    else if (Array.isArray(value)) {
      found[name] = value
        .slice(0, auditedItemsMax)
        .map((item: Fields | null) => picked(item ?? {}, inner))
      if (value.length > auditedItemsMax) found[`${name}Count`] = value.length
    }
  }
  return found
}

/** Leaves out objects and lists, which could hold anything; but not a list of broker ids. */
function plain(value: unknown): unknown {
  if (Array.isArray(value) && value.every(Number.isInteger)) return value.slice(0, auditedItemsMax)
  if (typeof value !== 'string')
    return typeof value === 'object' && value !== null ? undefined : value
  return value.length > auditedTextMax ? `${value.slice(0, auditedTextMax)}…` : value
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}
