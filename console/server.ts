// Handles browser requests: guards, sessions, routes and files, in this order. Keeps the sessions,
// the results of surveys (history/) and cached schemas; other data is requested from the brokers.

import type { IncomingMessage, ServerResponse } from 'node:http'
import { Cluster } from '@samsa/kafka-client/cluster'
import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { Schemas } from '@samsa/kafka-client/schema-registry/schemas'
import type { RegistryChoice } from '@samsa/kafka-client/schema-registry/transport'
import { version } from '@samsa/kafka-client/version'
import { Assets } from './assets/assets.ts'
import { icon } from './assets/icon.ts'
import { auditLine } from './audit.ts'
import { Pulse } from './history/pulse.ts'
import { takeSurvey } from './history/survey.ts'
import { Watch } from './history/watch.ts'
import { sendBytes, sendJson, sendText, untilTaken } from './http/answers.ts'
import { readFields } from './http/body.ts'
import { HttpError, statusOf } from './http/errors.ts'
import { type Fields, fieldsOf, textField } from './http/fields.ts'
import { refusalOf } from './http/guard.ts'
import { Download, findRoute } from './http/routes.ts'
import { bodyBytesMax, logInBytesMax, promptAnswerMs, stalledAnswerMs } from './limits.ts'
import type { Session } from './model.ts'
import { cookieOf, secretIn } from './people/cookie.ts'
import { isTokenOf, People, type PeopleOptions, type Person } from './people/people.ts'
import { routes } from './routes.ts'

export interface ConsoleOptions extends PeopleOptions {
  readonly isReadOnly: boolean
  /** Host names that the console is reached by, besides localhost and IP addresses. */
  readonly names: ReadonlySet<string>
  /** Whether browsers reach it by https, through a proxy. */
  readonly isSecure: boolean
  /** The schema registry; null if there is none. */
  readonly registry: RegistryChoice | null
  /** Called for internal errors, and when surveys start to fail although the cluster answers. */
  readonly onError: (error: unknown) => void
  /** Gets a line of JSON for each change requested in a session, whether or not it succeeded. */
  readonly onAudit: (line: string) => void
}

export class Console {
  readonly #options: ConsoleOptions
  readonly #people: People
  readonly #assets = new Assets()
  readonly #schemas = new WeakMap<object, Schemas>()
  readonly #watch: Watch | null
  readonly #watching: Cluster[] = []

  constructor(options: ConsoleOptions) {
    this.#options = options
    this.#people = new People(options)
    // Without its own user, the console cannot survey a cluster that requires a log-in.
    const { mechanism, security } = options
    const isWatched = mechanism === null || security.logIn !== null
    this.#watch = isWatched ? this.#watchOf(options) : null
  }

  #watchOf(options: ConsoleOptions): Watch {
    const cluster = new Cluster(options)
    const requestTimeoutMs = Math.min(options.requestTimeoutMs, promptAnswerMs)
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
      await this.#answer(request, response)
    } catch (error) {
      const status = statusOf(error)
      if (status === undefined) this.#options.onError(error)
      if (response.headersSent) return void response.destroy()
      const reason =
        status === undefined
          ? 'internal error: see the log of samsa console'
          : (error as Error).message
      await sendJson(request, response, { error: reason }, status ?? 500)
    }
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = 'GET', headers, url: target = '/' } = request
    if (!URL.canParse(target, base)) throw new HttpError(400, 'the URL is not valid')
    const url = new URL(target, base)
    const refusal = refusalOf(
      {
        method,
        host: headers.host,
        origin: headers.origin,
        site: oneOf(headers['sec-fetch-site']),
        contentType: headers['content-type']?.split(';')[0]?.trim().toLowerCase(),
        isOpening:
          method === 'GET' &&
          headers['sec-fetch-mode'] === 'navigate' &&
          headers['sec-fetch-dest'] === 'document' &&
          !url.pathname.startsWith('/api/'),
      },
      this.#options.names,
    )
    if (refusal !== null) throw new HttpError(refusal.status, refusal.reason)
    if (url.pathname === '/api/session') return await this.#session(request, response)
    if (url.pathname.startsWith('/api/')) return await this.#api(request, response, url)
    if (method !== 'GET' && method !== 'HEAD') throw new HttpError(405, 'only GET is served here')
    if (url.pathname === '/icon.svg') return sendText(response, 'image/svg+xml', icon)
    const asset = this.#assets.read(url.pathname)
    if (asset !== undefined) return sendBytes(request, response, asset)
    if (/\.[a-z0-9]+$/.test(url.pathname) && !/^\/(topics|groups|schemas)\//.test(url.pathname)) {
      throw new HttpError(404, 'there is no such file')
    }
    sendBytes(request, response, { type: 'text/html; charset=utf-8', bytes: this.#assets.document })
  }

  /** GET tells who is logged in, POST logs in, DELETE logs out. */
  async #session(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let secret = this.#secretOf(request)
    if (request.method === 'POST') {
      const fields = fieldsOf(await readFields(request, logInBytesMax))
      const [user, password] = [textField(fields, 'user'), textField(fields, 'password')]
      const earlier = secret
      secret = await this.#people.logIn(user, password, Date.now())
      // End the earlier session: its cookie is replaced, so the user could no longer log out.
      if (earlier !== undefined) this.#people.logOut(earlier)
      response.setHeader('set-cookie', cookieOf(secret, this.#options.isSecure))
    } else if (request.method === 'DELETE') {
      if (secret !== undefined) this.#people.logOut(secret)
      secret = undefined
      response.setHeader('set-cookie', cookieOf('', this.#options.isSecure))
    }
    const person = await this.#people.find(secret, Date.now())
    const session: Session = {
      user: person?.name ?? null,
      isLoggedIn: person !== null,
      needsLogIn: this.#people.needsLogIn,
      isReadOnly: this.#options.isReadOnly,
      token: person?.token ?? '',
      version: version(),
      bootstrap: this.#options.bootstrap.map(({ host, port }) => `${host}:${port}`).join(','),
    }
    await sendJson(request, response, session)
  }

  async #api(request: IncomingMessage, response: ServerResponse, url: URL): Promise<void> {
    const found = findRoute(routes, request.method ?? 'GET', url.pathname)
    if (found === undefined) throw new HttpError(404, 'there is no such API route')
    // Read before any await: a closed socket has no address.
    const host = request.socket.remoteAddress
    const person = await this.#people.find(this.#secretOf(request), Date.now())
    if (person === null) throw new HttpError(401, 'log in first')
    const { route, names } = found
    let fields: Fields = {}
    const audit = (failure: { readonly error: unknown } | null) => {
      const { audited } = route
      if (audited === null) return
      const forwardedFor = oneOf(request.headers['x-forwarded-for'])
      const attempt = { audited, user: person.name, host, forwardedFor, names, fields }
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
        if (request.method !== 'GET') fields = fieldsOf(await readFields(request, bodyBytesMax))
        const answer = await route.handle({
          request,
          cluster: person.cluster,
          user: person.name ?? (logIn === null && tls === null ? 'ANONYMOUS' : null),
          seen: person.seen,
          watch: this.#watch,
          isOther: this.#people.needsLogIn,
          reading: person.reading,
          schemas: this.#schemasOf(person),
          names,
          query: url.searchParams,
          fields,
        })
        isDone = true
        audit(null)
        if (route.changes) person.seen.forget()
        if (answer instanceof Download) sendFile(response, answer)
        else await sendJson(request, response, answer ?? {})
        await untilTaken(response, stalledAnswerMs)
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
    return secretIn(request.headers.cookie, this.#options.isSecure)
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

/** A dummy base URL, since requests contain only a path. */
const base = 'http://console'

function oneOf(header: string | string[] | undefined): string | undefined {
  return typeof header === 'string' ? header : header?.[0]
}

/** Always sent as an attachment, so that the browser never renders the bytes. */
function sendFile(response: ServerResponse, { fileName, bytes }: Download): void {
  const name = fileName.replaceAll(/[^\w.-]/g, '_')
  response.setHeader('content-disposition', `attachment; filename="${name}"`)
  sendText(response, 'application/octet-stream', bytes)
}
