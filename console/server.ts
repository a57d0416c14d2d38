// Handles browser requests: guards, sessions, routes and files, in this order. Keeps the sessions,
// the results of surveys (history/) and cached schemas; other data is requested from the brokers.

import type { IncomingMessage, ServerResponse } from 'node:http'
import { text } from '@samsa/base/json-shape'
import { Cluster } from '@samsa/kafka-client/cluster'
import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import type { RegistryChoice } from '@samsa/kafka-client/schema-registry/transport'
import { version } from '@samsa/kafka-client/version'
import { nameRoutes } from './api/names.ts'
import { Assets } from './assets/assets.ts'
import { icon } from './assets/icon.ts'
import { auditLine } from './audit.ts'
import type { ConnectOptions } from './connect/worker.ts'
import { Pulse } from './history/pulse.ts'
import { takeSurvey } from './history/survey.ts'
import { Watch } from './history/watch.ts'
import { readFields } from './http/body.ts'
import { HttpError, statusOf } from './http/errors.ts'
import { type Fields, fieldsOf } from './http/fields.ts'
import { sendBytes, sendFailure, sendJson, sendText, untilTaken } from './http/responses.ts'
import { Download, findRoute, type Route } from './http/routes.ts'
import { guard, isFilePath, oneOf, type Target, targetOf } from './http/target.ts'
import {
  bodyBytesMax,
  headerBytesMax,
  logInBytesMax,
  promptResponseMs,
  stalledResponseMs,
} from './limits.ts'
import { clusterPath } from './path-prefix.ts'
import { Cookie, type CookieScope } from './people/cookie.ts'
import { isTokenOf, People, type PeopleOptions, type Person } from './people/people.ts'
import { routes } from './routes.ts'
import type { ClusterChoice, ConsoleSession } from './session.ts'
import type { OidcOptions } from './sign-on/provider.ts'
import type { SignOn } from './sign-on/sign-on.ts'

/** The options that each of several clusters has for itself. */
export interface ClusterOptions extends PeopleOptions {
  /** The schema registry; null if there is none. */
  readonly registry: RegistryChoice | null
  /** For single sign-on, with the mechanism OAUTHBEARER. */
  readonly oidc?: OidcOptions | undefined
  readonly connect?: ConnectOptions | undefined
}

export interface SiteOptions {
  readonly isReadOnly: boolean
  /** Host names that the console is reached by, besides localhost and IP addresses. */
  readonly names: ReadonlySet<string>
  /** Whether browsers reach it by https, through a proxy. */
  readonly isSecure: boolean
  /** The path that it is hosted under, such as '/samsa'. */
  readonly pathPrefix?: string
  /**
   * Called for internal errors, when surveys start to fail although the cluster answers, and with
   * the reason why a single sign-on has failed.
   */
  readonly onError: (error: unknown) => void
  /** Gets a line of JSON for each change requested in a session, whether or not it succeeded. */
  readonly onAudit: (line: string) => void
}

export interface ConsoleOptions extends ClusterOptions, SiteOptions {
  /** Set if the cluster is one of several (clusters.ts). */
  readonly clusters?: ClusterChoice
}

const coreRoutes = [...routes, ...nameRoutes]
/** Where the identity provider sends browsers back. Not under /api, which refuses other sites. */
const callbackPath = '/log-in/callback'

export class Console {
  readonly #options: ConsoleOptions
  readonly #people: People
  /** The parts of the path of this cluster's pages. */
  readonly #prefixes: readonly string[]
  readonly #assets: Assets
  readonly #cookie: Cookie
  readonly #schemas = new WeakMap<object, Schemas>()
  readonly #watch: Watch | null
  readonly #watching: Cluster[] = []
  #signOn: Promise<SignOn> | undefined
  #connectRoutes: Promise<readonly Route[]> | undefined

  constructor(options: ConsoleOptions) {
    this.#options = options
    this.#people = new People(options)
    const { pathPrefix = '', clusters } = options
    this.#prefixes = [pathPrefix, clusters === undefined ? '' : clusterPath(clusters.current)]
    this.#assets = new Assets(this.#prefixes.join(''))
    this.#cookie = Cookie.ofSession(cookieScopeOf(options))
    // Without its own user, the console cannot survey a cluster that requires a log-in.
    const { mechanism, security } = options
    const isWatched = mechanism === null || security.logIn !== null
    this.#watch = isWatched ? this.#watchOf(options) : null
  }

  #watchOf(options: ConsoleOptions): Watch {
    const cluster = new Cluster(options)
    const requestTimeoutMs = Math.min(options.requestTimeoutMs, promptResponseMs)
    const prompt = new Cluster({ ...options, requestTimeoutMs })
    this.#watching.push(cluster, prompt)
    const pulse = new Pulse(cluster, () => watch.changed())
    const watch: Watch = new Watch({
      survey: async (timeMs, minInsync) => {
        const silent = await pulse.silentBrokers()
        return await takeSurvey({ cluster, prompt, silent }, timeMs, minInsync)
      },
      checkPulse: () => pulse.silentBrokers(),
      // An unreachable cluster is reported in the pages instead.
      onFailure: (error) => statusOf(error) !== 503 && options.onError(error),
    })
    return watch
  }

  /** Starts the surveys now, so that the charts have data for the first visitor. */
  watch(): void {
    this.#watch?.start()
  }

  close(): void {
    this.#watch?.close()
    for (const cluster of this.#watching) cluster.close()
    this.#people.close()
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      await this.#respond(request, response)
    } catch (error) {
      await sendFailure(request, response, error, this.#options.onError)
    }
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = 'GET' } = request
    const target = targetOf(request, this.#prefixes)
    const { path, query } = target
    guard(request, path, this.#options.names)
    if (path === '/api/session') return await this.#session(request, response)
    if (path === '/api/sign-on' && method === 'POST') {
      return await this.#startSignOn(request, response)
    }
    if (path.startsWith('/api/')) return await this.#api(request, response, target)
    if (method !== 'GET' && method !== 'HEAD') throw new HttpError(405, 'only GET is served here')
    if (path === callbackPath) {
      return await (await this.#loadSignOn()).finish(request, response, query)
    }
    if (path === '/icon.svg') return sendText(response, 'image/svg+xml', icon)
    const asset = this.#assets.read(path)
    if (asset !== undefined) return sendBytes(request, response, asset)
    if (isFilePath(path)) throw new HttpError(404, 'there is no such file')
    sendBytes(request, response, { type: 'text/html; charset=utf-8', bytes: this.#assets.document })
  }

  /** GET tells who is logged in, POST logs in, DELETE logs out. */
  async #session(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let secret = this.#secretOf(request)
    if (request.method === 'POST') {
      const body = await readFields(request, logInBytesMax)
      const { user, password } = fieldsOf(body, { user: text, password: text })
      const earlier = secret
      secret = await this.#people.logIn(user, password, Date.now())
      // End the earlier session: its cookie is replaced, so the user could no longer log out.
      if (earlier !== undefined) this.#people.logOut(earlier)
      response.setHeader('set-cookie', this.#cookie.header(secret))
    } else if (request.method === 'DELETE') {
      if (secret !== undefined) this.#people.logOut(secret)
      secret = undefined
      response.setHeader('set-cookie', this.#cookie.header(''))
    }
    const person = await this.#people.find(secret, Date.now())
    const session: ConsoleSession = {
      user: person?.name ?? null,
      displayName: person?.displayName ?? null,
      hasSingleSignOn: this.#options.oidc !== undefined,
      hasConnect: this.#options.connect !== undefined,
      clusters: this.#options.clusters ?? null,
      isLoggedIn: person !== null,
      needsLogIn: this.#people.needsLogIn,
      isReadOnly: this.#options.isReadOnly,
      token: person?.token ?? '',
      version: version(),
      bootstrap: this.#options.bootstrap.map(({ host, port }) => `${host}:${port}`).join(','),
    }
    await sendJson(request, response, session)
  }

  /** Responds with the URL of the identity provider's log-in page. */
  async #startSignOn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { path } = fieldsOf(await readFields(request, headerBytesMax), { path: text })
    const url = await (await this.#loadSignOn()).start(response, path)
    // End the earlier session now: its cookie is not sent when the browser comes back.
    this.#people.logOut(this.#secretOf(request) ?? '')
    await sendJson(request, response, { url })
  }

  async #loadSignOn(): Promise<SignOn> {
    const { oidc, clusters, onError } = this.#options
    if (oidc === undefined) throw new HttpError(404, 'this console has no single sign-on')
    this.#signOn ??= import('./sign-on/sign-on.ts').then(
      ({ SignOn }) =>
        new SignOn({
          oidc,
          basePath: this.#prefixes.join(''),
          callbackPath,
          scope: cookieScopeOf(this.#options),
          people: this.#people,
          report: (reason) => onError(clusters ? `${clusters.current}: ${reason}` : reason),
        }),
    )
    return await this.#signOn
  }

  async #routesFor(path: string): Promise<readonly Route[]> {
    const { connect } = this.#options
    if (connect === undefined || !path.startsWith('/api/connectors')) return coreRoutes
    this.#connectRoutes ??= import('./connect/routes.ts').then((one) => one.connectRoutes(connect))
    return await this.#connectRoutes
  }

  async #api(request: IncomingMessage, response: ServerResponse, target: Target): Promise<void> {
    // Read before any await: a closed socket has no address.
    const host = request.socket.remoteAddress
    const found = findRoute(
      await this.#routesFor(target.path),
      request.method ?? 'GET',
      target.path,
    )
    if (found === undefined) throw new HttpError(404, 'there is no such API route')
    const person = await this.#people.find(this.#secretOf(request), Date.now())
    if (person === null) throw new HttpError(401, 'log in first')
    const { route, names } = found
    let fields: Fields = {}
    const audit = (failure: { readonly error: unknown } | null) => {
      const { audited } = route
      if (audited === null) return
      const forwardedFor = oneOf(request.headers['x-forwarded-for'])
      const cluster = this.#options.clusters?.current
      const attempt = { audited, cluster, user: person.name, host, forwardedFor, names, fields }
      this.#options.onAudit(auditLine(attempt, failure, Date.now()))
    }
    const { logIn, tls } = this.#options.security
    let isDone = false
    try {
      if (request.method !== 'GET') this.#checkChange(request, person, route.changes)
      if (person.requests.waiting >= person.waitingMax) {
        throw new HttpError(429, 'too many requests at once: try again in a moment')
      }
      // The slot covers sending the response, too: a large one takes memory until it is written.
      await person.requests.run(async () => {
        if (request.method !== 'GET') fields = fieldsOf(await readFields(request, bodyBytesMax), {})
        const reply = await route.handle({
          request,
          cluster: person.cluster,
          user: person.name ?? (logIn === null && tls === null ? 'ANONYMOUS' : null),
          seen: person.seen,
          watch: this.#watch,
          isOther: this.#people.needsLogIn,
          reading: person.reading,
          schemas: this.#schemasOf(person),
          names,
          query: target.query,
          fields,
        })
        isDone = true
        audit(null)
        if (route.changes) person.seen.forget()
        if (reply instanceof Download) sendFile(response, reply)
        else await sendJson(request, response, reply ?? {})
        await untilTaken(response, stalledResponseMs)
      })
    } catch (error) {
      if (!isDone) audit({ error })
      throw error
    }
  }

  /** The cluster's registry answers by each person's rights, so they share no cache of it. */
  #schemasOf({ cluster }: Person): Schemas | null {
    const { registry } = this.#options
    if (registry === null) return null
    const source = registry === 'cluster' ? cluster : registry
    const schemas = this.#schemas.get(source) ?? new Schemas(new SchemaRegistry(source))
    this.#schemas.set(source, schemas)
    return schemas
  }

  #secretOf(request: IncomingMessage): string | undefined {
    return this.#cookie.valueIn(request.headers.cookie)
  }

  #checkChange(request: IncomingMessage, person: Person, changes: boolean): void {
    if (!isTokenOf(person, oneOf(request.headers['x-samsa-token']))) {
      throw new HttpError(403, 'the session has changed: reload the page')
    }
    if (changes && this.#options.isReadOnly) {
      throw new HttpError(403, 'this console is read-only: it was started with --read-only')
    }
  }
}

function cookieScopeOf({ isSecure, pathPrefix = '', clusters }: ConsoleOptions): CookieScope {
  return { isSecure, pathPrefix, cluster: clusters?.current ?? null }
}

/** Always sent as an attachment, so that the browser never renders the bytes. */
function sendFile(response: ServerResponse, { fileName, bytes }: Download): void {
  const name = fileName.replaceAll(/[^\w.-]/g, '_')
  response.setHeader('content-disposition', `attachment; filename="${name}"`)
  sendText(response, 'application/octet-stream', bytes)
}
