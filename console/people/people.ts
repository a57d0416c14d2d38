// Logged-in users. Each has their own connections, opened with their password or access token, so
// that the brokers authorize their requests. Without log-in all visitors share the user of
// --command-config. Owns the sessions; credentials are kept no longer than their session.

import { randomBytes, timingSafeEqual } from 'node:crypto'
import { LimitedTasks } from '@samsa/base/limited-tasks'
import { setInterval } from '@samsa/base/timers'
import { ClientError } from '@samsa/kafka-client/client-error'
import { Cluster } from '@samsa/kafka-client/cluster'
import { LogInRefusedError } from '@samsa/kafka-client/errors'
import type { ClientLogIn, ClientMechanism, ClientSecurity } from '@samsa/kafka-client/security'
import type { Address } from '@samsa/proto/address'
import { HttpError } from '../http/errors.ts'
import {
  concurrentLogInsMax,
  concurrentReadsMax,
  concurrentUserRequestsMax,
  endIdleMs,
  idleMs,
  passwordCheckMs,
  passwordCheckTimeoutMs,
  peopleMax,
  questionsWaitingMax,
  readsPerUserMax,
} from '../limits.ts'
import { Listings } from './listings.ts'
import { Seen } from './seen.ts'

export interface Credentials {
  /** The name by which the brokers know the user. */
  readonly name: string
  readonly displayName: string | null
  readonly logIn: ClientLogIn
}

export interface Person {
  readonly name: string | null
  /** The name that the identity provider has for the user. */
  readonly displayName: string | null
  readonly cluster: Cluster
  readonly seen: Seen
  /** Limits concurrent requests, so that one user cannot take all memory and time. */
  readonly requests: LimitedTasks
  /** Maximum queued requests; further ones are refused. */
  readonly waitingMax: number
  /** Limits concurrent reads of records: those of all users, and this user's share of them. */
  readonly reading: Pick<LimitedTasks, 'run'>
  /** CSRF token: sent with every change, and known only to the console's own pages. */
  readonly token: string
}

interface SessionEntry {
  readonly person: Person
  /** Closes the connections for good. */
  readonly end: () => void
  readonly security: ClientSecurity
  lastSeenMs: number
  checkedMs: number
  /** The last check of the password, which may still be in progress. */
  check: Promise<void>
}

export interface PeopleOptions {
  readonly bootstrap: readonly Address[]
  readonly requestTimeoutMs: number
  readonly signal: AbortSignal
  readonly security: ClientSecurity
  /** SASL mechanism for log-ins, OAUTHBEARER for single sign-on; null without log-in. */
  readonly mechanism: ClientMechanism | null
}

const secretBytes = 32
const tooMany = 'too many people log in at once: try again in a minute'

export class People {
  readonly #options: PeopleOptions
  readonly #sessions = new Map<string, SessionEntry>()
  readonly #listings = new Listings()
  readonly #reading = new LimitedTasks(concurrentReadsMax)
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
            { name: name ? security.logIn.username : null, displayName: null },
            this.#open(security),
            this.#listings,
            limitsOf(this.#reading, everybodyFactor),
          )
        : null
    // Expire sessions even when no requests arrive: each holds a password and connections.
    this.#ending = setInterval(() => this.#endIdle(Date.now()), endIdleMs).unref()
  }

  get needsLogIn(): boolean {
    return this.#everybody === null
  }

  /**
   * The user of a session, by its cookie's secret; null if there is none, if the cluster no longer
   * accepts its credentials, or if its token cannot be refreshed. Marks it as used.
   */
  async find(secret: string | undefined, nowMs: number): Promise<Person | null> {
    if (this.#everybody !== null) return this.#everybody
    this.#endIdle(nowMs)
    const entry = secret === undefined ? undefined : this.#sessions.get(secret)
    if (secret === undefined || entry === undefined) return null
    entry.lastSeenMs = nowMs
    await this.#checkToken(secret, entry)
    if (!this.#sessions.has(secret)) return null
    // Math.abs makes the check run after the clock was set back, too.
    if (Math.abs(nowMs - entry.checkedMs) >= passwordCheckMs) {
      entry.checkedMs = nowMs
      entry.check = this.#checkPassword(secret, entry)
    }
    await entry.check
    return this.#sessions.has(secret) ? entry.person : null
  }

  /** Brokers may keep serving a connection whose token has expired, so the console checks, too. */
  async #checkToken(secret: string, { security: { logIn } }: SessionEntry): Promise<void> {
    try {
      if (logIn?.mechanism === 'OAUTHBEARER') await logIn.token()
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      this.logOut(secret)
    }
  }

  /**
   * Logs in on a new connection, as brokers keep serving the open ones of a removed user. Only a
   * refusal ends the session: people need the console most when brokers do not answer.
   */
  async #checkPassword(secret: string, { person, security }: SessionEntry): Promise<void> {
    const { bootstrap, signal } = this.#options
    const cluster = new Cluster({
      bootstrap: [...person.cluster.brokers, ...bootstrap],
      requestTimeoutMs: passwordCheckTimeoutMs,
      signal,
      security,
    })
    try {
      await cluster.refresh([])
    } catch (error) {
      if (error instanceof LogInRefusedError) this.logOut(secret)
      else if (!(error instanceof ClientError)) throw error
    } finally {
      cluster.close()
    }
  }

  /** Logs in to the cluster, and returns the secret for the session cookie. */
  async logIn(username: string, password: string, nowMs: number): Promise<string> {
    const { mechanism } = this.#options
    if (mechanism === null) throw new HttpError(409, 'this console has no log-in')
    if (mechanism === 'OAUTHBEARER') {
      throw new HttpError(409, 'this console takes no passwords: use single sign-on')
    }
    const logIn = { mechanism, username, password, isToken: false }
    const user = { name: username, displayName: null, logIn }
    return await this.logInWith(async () => user, nowMs).catch((error: unknown) => {
      if (!(error instanceof LogInRefusedError) || mechanism === 'PLAIN') throw error
      // The brokers do not tell a wrong password from one of the other mechanism.
      throw new HttpError(
        401,
        `${error.message}. This console takes only passwords of ${mechanism}`,
      )
    })
  }

  /** As `logIn`. Obtaining the credentials counts towards the limit of concurrent log-ins. */
  async logInWith(obtain: () => Promise<Credentials>, nowMs: number): Promise<string> {
    this.#endIdle(nowMs)
    if (this.#loggingIn >= concurrentLogInsMax) throw new HttpError(429, tooMany)
    this.#loggingIn++
    try {
      return await this.#startSession(await obtain(), nowMs)
    } finally {
      this.#loggingIn--
    }
  }

  async #startSession(user: Credentials, nowMs: number): Promise<string> {
    let logIn: ClientLogIn | null = user.logIn
    const own: ClientSecurity = {
      tls: this.#options.security.tls,
      // Read for each new connection: a closed client connects again for retries and for requests
      // that were still waiting.
      get logIn() {
        if (logIn === null) throw new HttpError(401, 'log in first')
        return logIn
      },
    }
    const cluster = this.#open(own)
    const end = () => {
      logIn = null
      cluster.close()
    }
    try {
      await cluster.refresh([])
      this.#makeRoom(user.name)
    } catch (error) {
      end()
      throw error
    }
    const secret = newSecret()
    const person = personOf(user, cluster, this.#listings, this.#limitsOf(user.name))
    this.#sessions.set(secret, {
      person,
      end,
      security: own,
      lastSeenMs: nowMs,
      checkedMs: nowMs,
      check: Promise.resolve(),
    })
    return secret
  }

  logOut(secret: string): void {
    this.#sessions.get(secret)?.end()
    this.#sessions.delete(secret)
  }

  close(): void {
    clearInterval(this.#ending)
    this.#everybody?.cluster.close()
    for (const secret of this.#sessions.keys()) this.logOut(secret)
  }

  /**
   * If all sessions are taken, the user with the most gives up the least recently used one, so that
   * one user cannot lock out the others. Refuses the log-in unless that user has at least two more
   * sessions than `username`.
   */
  #makeRoom(username: string): void {
    if (this.#sessions.size < peopleMax) return
    const byUser = Map.groupBy(this.#sessions, ([, { person }]) => person.name)
    const most = [...byUser.values()].reduce((a, b) => (b.length > a.length ? b : a))
    const own = byUser.get(username)?.length ?? 0
    if (most.length <= own + 1) throw new HttpError(429, tooMany)
    const [secret] = most.reduce((a, b) => (b[1].lastSeenMs < a[1].lastSeenMs ? b : a))
    this.logOut(secret)
  }

  /** All sessions of a user share their limits. */
  #limitsOf(username: string): Limits {
    const other = [...this.#sessions.values()].find(({ person }) => person.name === username)
    if (other !== undefined) return other.person
    const own = new LimitedTasks(readsPerUserMax)
    return limitsOf({ run: (read) => own.run(() => this.#reading.run(read)) })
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

type Limits = Pick<Person, 'requests' | 'waitingMax' | 'reading'>

function limitsOf(reading: Person['reading'], factor = 1): Limits {
  const requests = new LimitedTasks(concurrentUserRequestsMax * factor)
  return { requests, waitingMax: questionsWaitingMax * factor, reading }
}

function personOf(
  { name, displayName }: Pick<Person, 'name' | 'displayName'>,
  cluster: Cluster,
  listings: Listings,
  { requests, waitingMax, reading }: Limits,
): Person {
  return {
    name,
    displayName,
    cluster,
    seen: new Seen(cluster, listings),
    requests,
    waitingMax,
    reading,
    token: newSecret(),
  }
}

function newSecret(): string {
  return randomBytes(secretBytes).toString('base64url')
}

export function isTokenOf({ token }: Pick<Person, 'token'>, text: string | undefined): boolean {
  const [expected, shown] = [Buffer.from(token), Buffer.from(text ?? '')]
  return expected.length === shown.length && timingSafeEqual(expected, shown)
}
