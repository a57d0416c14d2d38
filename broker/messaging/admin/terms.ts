// The management API as the protocols that carry it see it: HTTP, and a tagged field of Kafka's.

import type { Actor } from '../topology/model.ts'

export interface AdminRequest {
  readonly method: string
  /** The path and the query. */
  readonly url: string
  readonly body: Buffer
}

export interface AdminResponse {
  readonly status: number
  /** JSON, or empty. */
  readonly body: Buffer
  readonly location?: string | undefined
}

export type AdminCaller = Pick<Actor, 'principal' | 'host' | 'listener'>

/** Checks the caller's rights, and records changes in the audit log. Never rejects. */
export type Management = (caller: AdminCaller, request: AdminRequest) => Promise<AdminResponse>
