// The headers by which the jobs of a flow know each other (docs/guides/jobs.md). All are JSON.

import { headerText } from './dead-letter.ts'
import { jobHeaders } from './jobs.ts'

export const childrenMax = 10_000

/** On a parent that waits. Only who knows the token can end one of its children. */
export interface Awaits {
  readonly token: string
  readonly count: number
}

/** On a child. */
export interface Parent {
  readonly queue: string
  readonly id: string
  readonly token: string
  /** Of the child, from 0. */
  readonly index: number
  readonly ignoresFailure: boolean
}

/** On a parent whose wait has ended. The keys are `QUEUE:ID`, in the order of the children. */
export interface Children {
  readonly values?: Readonly<Record<string, unknown>>
  readonly ignored?: Readonly<Record<string, string>>
  /** Why `values` is not whole. */
  readonly lack?: string
  /** Why the parent must fail. */
  readonly failure?: string
}

type Headers = Parameters<typeof headerText>[0]

/** Any writer can set a header, so its fields may have any type. */
function fieldsOf(headers: Headers, name: string): Record<string, unknown> | null {
  const text = headerText(headers, name)
  try {
    return text === null ? null : Object(JSON.parse(text))
  } catch {
    return null
  }
}

export function awaitsOf(headers: Headers): Awaits | null {
  const { token, count } = fieldsOf(headers, jobHeaders.awaits) ?? {}
  return typeof token === 'string' && typeof count === 'number' ? { token, count } : null
}

export function parentOf(headers: Headers): Parent | null {
  const { queue, id, token, index, ignoresFailure } = fieldsOf(headers, jobHeaders.parent) ?? {}
  if (typeof queue !== 'string' || typeof id !== 'string' || typeof token !== 'string') return null
  if (typeof index !== 'number' || !Number.isInteger(index) || index < 0) return null
  return { queue, id, token, index, ignoresFailure: ignoresFailure === true }
}

export function childrenOf(headers: Headers): Children {
  if (awaitsOf(headers) === null) return fieldsOf(headers, jobHeaders.children) ?? {}
  return { failure: 'its children have not all ended in time' }
}
