// What the page knows of its session and of the console's setup, and the names that its search
// finds. Types only.

import type { Session } from './model.ts'

export interface ConsoleSession extends Session {
  /** The name that the identity provider has for the user; null without single sign-on. */
  readonly displayName: string | null
  readonly hasSingleSignOn: boolean
  readonly hasConnect: boolean
  /** Null for a console with one cluster. */
  readonly clusters: ClusterChoice | null
}

export interface ClusterChoice {
  readonly current: string
  readonly names: readonly string[]
}

/**
 * Why a single sign-on failed. The URL of the log-in page carries this word and no text, so that a
 * link cannot put words into the page.
 */
export type SignOnFailure = 'expired' | 'denied' | 'provider' | 'refused' | 'unreachable' | 'busy'

export interface NamedQueue {
  readonly vhost: string
  readonly name: string
}
