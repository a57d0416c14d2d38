// What the steps of an import share. Types only.

import type { Call } from './call.ts'

export type Json = Readonly<Record<string, unknown>>

/** One item of the file. The actor of `call` is in its vhost. */
export interface Item {
  readonly call: Call
  readonly name: string
  /** Its planner checks it, so that a malformed item is left out alone. */
  readonly json: Json
  readonly file: { readonly topic_permissions?: readonly Json[] }
  /** Earlier items that exist by now, or would after a real run: by name, in the same vhost. */
  readonly accepted: (
    kind: 'user' | 'exchange' | 'queue' | 'topic-permission',
  ) => ReadonlyMap<string, Json>
  /** Whether this import creates it, or would in a real run. */
  readonly isNew: (kind: 'user' | 'vhost', name: string) => boolean
}

export interface Plan {
  /** Null if it exists. */
  readonly create: (() => Promise<unknown>) | null
  readonly remarks?: readonly string[]
}

/** Changes nothing. Throws why the item is left out. */
export type Planner = (item: Item) => Plan | Promise<Plan>
