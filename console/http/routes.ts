// Finds a request's handler by method and path; path segments that begin with ':' are parameters.

import type { IncomingMessage } from 'node:http'
import type { LimitedTasks } from '@samsa/base/limited-tasks'
import { fitsPath, variablesOf } from '@samsa/base/routes'
import type { Cluster } from '@samsa/kafka-client/cluster'
import type { Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import type { Watch } from '../history/watch.ts'
import type { Seen } from '../people/seen.ts'
import type { Fields } from './fields.ts'

export interface Call {
  readonly request: IncomingMessage
  /** The requesting user's client; the brokers authorize its requests. */
  readonly cluster: Cluster
  /** The name by which the brokers know that user; null if it comes from a certificate or token. */
  readonly user: string | null
  /** The topics and groups that this user may see. */
  readonly seen: Seen
  /** Limits concurrent reads of records, across all users. */
  readonly reading: Pick<LimitedTasks, 'run'>
  /** Null with --schema-registry none. */
  readonly schemas: Schemas | null
  /** Null if the console has no user of its own to survey the cluster with. */
  readonly watch: Watch | null
  /** Whether the console's own user may see names that the requesting user may not. */
  readonly isOther: boolean
  readonly names: Readonly<Record<string, string>>
  readonly query: URLSearchParams
  /** Empty without a body. */
  readonly fields: Fields
}

/** A response that the browser saves as a file, whatever its content. */
export class Download {
  readonly fileName: string
  readonly bytes: Buffer

  constructor(fileName: string, bytes: Buffer) {
    this.fileName = fileName
    this.bytes = bytes
  }
}

/** What the audit log says of a change. */
export interface Audited {
  /** 'create-topic'. */
  readonly action: string
  /** The fields of the body that are logged; 'acls.host' is a field of the items of a list. */
  readonly fields?: readonly string[]
}

export interface Route {
  readonly method: 'GET' | 'POST' | 'DELETE'
  /** '/api/topics/:topic/records'. */
  readonly path: string
  /** Whether the route changes the cluster; a read-only console refuses it then. */
  readonly changes: boolean
  /** Null for a route that changes nothing. */
  readonly audited: Audited | null
  readonly handle: (call: Call) => Promise<unknown>
}

export function get(path: string, handle: Route['handle']): Route {
  return { method: 'GET', path, changes: false, audited: null, handle }
}

/** A POST route that takes a body and changes nothing. */
export function query(path: string, handle: Route['handle']): Route {
  return { method: 'POST', path, changes: false, audited: null, handle }
}

export function change(path: string, audited: Audited, handle: Route['handle']): Route {
  return { method: 'POST', path, changes: true, audited, handle }
}

export interface Found {
  readonly route: Route
  readonly names: Readonly<Record<string, string>>
}

export function findRoute(
  routes: readonly Route[],
  method: string,
  path: string,
): Found | undefined {
  const parts = partsOf(path)
  const route = routes.find((one) => one.method === method && fitsPath(one.path.split('/'), parts))
  return route && { route, names: Object.fromEntries(variablesOf(route.path.split('/'), parts)) }
}

/**
 * None if the path cannot be decoded. Names of only dots arrive with two extra dots, as URLs cannot
 * have the parts '.' and '..'.
 */
function partsOf(path: string): string[] {
  try {
    return path.split('/').map((part) => decodeURIComponent(part.replace(/^\.\.(\.+)$/, '$1')))
  } catch {
    return []
  }
}
