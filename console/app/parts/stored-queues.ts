// The queues and streams that topics and groups belong to, and links to their pages.

import { h, type JSX } from 'preact'
import type { StoredQueue } from '../../model.ts'
import { useApi } from '../server.ts'
import { link, type Stat } from './elements.ts'

export interface StoredQueues {
  readonly queues: readonly StoredQueue[]
  /** The request has ended, with a response or not. */
  readonly isSettled: boolean
  readonly error: Error | undefined
}

interface Scope {
  readonly topic?: string
  readonly group?: string
  /** Ask the brokers even if no group looks like that of a queue. */
  readonly isLikely: boolean
}

/** Loaded once, and beside the page's own data, so that the page does not wait for it. */
export function useStoredQueues(scope: Scope | null): StoredQueues {
  const { isLikely, ...names } = scope ?? {}
  const query = new URLSearchParams({ ...names, ask: isLikely ? '1' : '0' })
  const path = scope && `/api/stored-queues?${query.toString()}`
  const { data, error } = useApi<readonly StoredQueue[]>(path)
  return { queues: data ?? [], isSettled: !scope || (data ?? error) !== undefined, error }
}

const linksMax = 5

export function queueLinks(queues: readonly StoredQueue[]): JSX.Element {
  const links = queues
    .slice(0, linksMax)
    .map(({ vhost, name }, index) => [index > 0 && ', ', link(name, 'queues', vhost, name)])
  const more = queues.length - links.length
  return h('span', null, links, more > 0 && ` and ${more} more`)
}

export function queueStats(queues: readonly StoredQueue[]): Stat[] {
  if (queues.length === 0) return []
  return [{ label: queues.length === 1 ? 'Queue' : 'Queues', value: queueLinks(queues) }]
}
