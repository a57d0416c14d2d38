// Logged-in users. Each has their own connections, opened with their name and password, so that the
// brokers authorize their requests. Without log-in all visitors share the user of --command-config.
// Owns the sessions; a password is kept no longer than its session.

import { randomBytes, timingSafeEqual } from 'node:crypto'
import { Cluster } from '@samsa/kafka-client/cluster'
import type { ClientSecurity, PasswordLogIn } from '@samsa/kafka-client/security'
import type { Address } from '@samsa/proto/address'
import { LimitedTasks } from '@samsa/proto/limited-tasks'
import { setInterval } from '@samsa/proto/timers'
import { HttpError } from '../http/errors.ts'
import {
  endIdleMs,
  idleMs,
  logInsAtOnce,
  peopleMax,
  questionsAtOnce,
  questionsWaitingMax,
} from '../limits.ts'
import { Listings } from './listings.ts'
import { Seen } from './seen.ts'

export interface Person {
  readonly name: string | null
  readonly cluster: Cluster
  readonly seen: Seen
  /** Limits this user's concurrent requests, so that one user cannot take all memory and time. */
  readonly requests: LimitedTasks
  /** Further requests are refused while so many wait. */
  readonly waitingMax: number
  /** CSRF token: sent with every change, and known only to the console's own pages. */
  readonly token: string
}

interface SessionEntry {
  readonly person: Person
  lastSeenMs: number
}

export interface PeopleOptions {
  readonly bootstrap: readonly Address[]
  readonly requestTimeoutMs: number
  readonly signal: AbortSignal
  readonly security: ClientSecurity
  /** SASL mechanism for log-ins; null if the console has no log-in. */
  readonly mechanism: PasswordLogIn['mechanism'] | null
}

const secretBytes = 32

export class People {
  readonly #options: PeopleOptions
  readonly #sessions = new Map<string, SessionEntry>()
  readonly #listings = new Listings()
  /** The user that all visitors share if the console has no log-in. */
  readonly #everybody: Person | null
  readonly #ending: NodeJS.Timeout
  #loggingIn = 0

  constructor(options: PeopleOptions) {
    this.#options = options
    const { mechanism, security } = options
    const name = security.logIn !== null && 'username' in security.logIn
    this.#everybody =
      mechanism === null
        ? personOf(
            name ? security.logIn.username : null,
            this.#open(security),
            this.#listings,
            everybodyFactor,
          )
        : null
    // Expire sessions even when no requests arrive: each holds a password and connections.
    this.#ending = setInterval(() => this.#endIdle(Date.now()), endIdleMs).unref()
  }

  get needsLogIn(): boolean {
    return this.#everybody === null
  }

  /** The user of a session, by its cookie's secret; null if there is none. Marks it as used. */
  find(secret: string | undefined, nowMs: number): Person | null {
    if (this.#everybody !== null) return this.#everybody
    this.#endIdle(nowMs)
    const entry = secret === undefined ? undefined : this.#sessions.get(secret)
    if (entry === undefined) return null
    entry.lastSeenMs = nowMs
    return entry.person
  }

  /** Logs in to the cluster, and returns the secret for the session cookie. */
  async logIn(username: string, password: string, nowMs: number): Promise<string> {
    const { mechanism, security } = this.#options
    if (mechanism === null) throw new HttpError(409, 'this console has no log-in')
    this.#endIdle(nowMs)
    if (this.#sessions.size >= peopleMax || this.#loggingIn >= logInsAtOnce) {
      throw new HttpError(429, 'too many people log in at once: try again in a minute')
    }
    this.#loggingIn++
    const logIn = { mechanism, username, password, isToken: false }
    const cluster = this.#open({ ...security, logIn })
    try {
      await cluster.refresh([])
    } catch (error) {
      cluster.close()
      throw error
    } finally {
      this.#loggingIn--
    }
    const secret = newSecret()
    const person = personOf(username, cluster, this.#listings)
    this.#sessions.set(secret, { person, lastSeenMs: nowMs })
    return secret
  }

  logOut(secret: string): void {
    this.#sessions.get(secret)?.person.cluster.close()
    this.#sessions.delete(secret)
  }

  close(): void {
    clearInterval(this.#ending)
    this.#everybody?.cluster.close()
    for (const secret of this.#sessions.keys()) this.logOut(secret)
  }

  #endIdle(nowMs: number): void {
    for (const [secret, { lastSeenMs }] of this.#sessions) {
      if (nowMs - lastSeenMs > idleMs) this.logOut(secret)
    }
  }

  #open(security: ClientSecurity): Cluster {
    const { bootstrap, requestTimeoutMs, signal } = this.#options
    return new Cluster({ bootstrap, requestTimeoutMs, signal, security })
  }
}

/** Multiplies the request limits of a console without log-in, whose visitors share one user. */
const everybodyFactor = 10

function personOf(name: string | null, cluster: Cluster, listings: Listings, factor = 1): Person {
  return {
    name,
    cluster,
    seen: new Seen(cluster, listings),
    requests: new LimitedTasks(questionsAtOnce * factor),
    waitingMax: questionsWaitingMax * factor,
    token: newSecret(),
  }
}

function newSecret(): string {
  return randomBytes(secretBytes).toString('base64url')
}

export function isTokenOf({ token }: Person, given: string | undefined): boolean {
  const [wanted, shown] = [Buffer.from(token), Buffer.from(given ?? '')]
  return wanted.length === shown.length && timingSafeEqual(wanted, shown)
}
