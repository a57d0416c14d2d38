// Confluent's REST API without its transport: finds a request's route, records changes in the audit
// log, and encodes the response.

import { FairTasks } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import { variablesOf } from '@samsa/base/routes'
import {
  type ApiCaller,
  type ApiRequest,
  type ApiResponse,
  HttpError,
  jsonOf,
  pathParts,
  routeOf,
} from '../../../network/http-api.ts'
import { Caller } from '../../../protocols/shared/rules/caller.ts'
import type { BrokerServices } from '../../../protocols/shared/services.ts'
import { Counter, type MetricsRegistry } from '../../../runtime/prometheus.ts'
import { RegistryError } from '../errors.ts'
import type { CallRegistry, OperationName, RequestOf } from '../types.ts'
import { bodyBytesMax, concurrentRequestsMax, requestsWaitingMax, urlCharsMax } from './limits.ts'
import { parametersOf } from './parameters.ts'
import { type Call, routes } from './routes.ts'

export interface RegistryApiOptions
  extends Pick<BrokerServices, 'audit' | 'authorizer' | 'metadata'> {
  readonly schemas: CallRegistry
  readonly metrics: MetricsRegistry
  readonly logger: Logger
}

export class RegistryApi {
  readonly #options: RegistryApiOptions
  /** Apart, so that consumers never wait behind schemas that take long to compare. */
  readonly #reads = new FairTasks(concurrentRequestsMax)
  readonly #others = new FairTasks(concurrentRequestsMax)
  readonly #answered: InstanceType<typeof Counter>

  constructor(options: RegistryApiOptions) {
    this.#options = options
    this.#answered = new Counter({
      name: 'samsa_registry_requests_total',
      help: 'Requests to the schema registry, by the HTTP status of their answers.',
      labelNames: ['status'],
      registers: [options.metrics],
    })
  }

  async respond(caller: ApiCaller, request: ApiRequest): Promise<ApiResponse> {
    const response = await this.#route(caller, request).catch((error: unknown) => {
      if (needsPlainConflict(request, error))
        return responseOf(409, { error_code: 409, message: error.message })
      if (error instanceof HttpError || error instanceof RegistryError) return refusalOf(error)
      this.#options.logger.error({ error, url: request.url }, 'a request for schemas has failed')
      return refusalOf(new RegistryError('store', "the request has failed: see the broker's log"))
    })
    this.#answered.inc({ status: response.status })
    return response
  }

  async #route(caller: ApiCaller, { method, url, body }: ApiRequest): Promise<ApiResponse> {
    if (url.length > urlCharsMax) throw new HttpError(400, 'the URL is too long')
    const [path = ''] = url.split('?', 1)
    // An address that ends with a slash leaves two.
    const parts = pathParts(path.replace(/^\/+/, '/'))
    const route = routeOf(routes, method, parts)
    if (route === undefined)
      throw new HttpError(404, 'no such route: docs/reference/SCHEMA-REGISTRY.md lists them')
    const parameters = parametersOf(
      variablesOf(route.pattern, parts),
      new URLSearchParams(url.slice(path.length)),
    )
    const call: Call = {
      ...parameters,
      clusterId: this.#options.metadata().clusterId,
      body: (read) => read(jsonOf(body, bodyBytesMax)),
      // The path of a route has the parameters that its request needs.
      call: (name, fields) => this.#call(caller, name, { ...parameters, ...fields }),
    }
    const tasks = method === 'GET' ? this.#reads : this.#others
    if (tasks.waitingOf(caller.principal) >= requestsWaitingMax) {
      throw new HttpError(503, 'too many requests are under way: try again')
    }
    return responseOf(200, await tasks.run(caller.principal, async () => route.handle(call)))
  }

  async #call<Name extends OperationName>(caller: ApiCaller, name: Name, request: RequestOf<Name>) {
    const { schemas } = this.#options
    const audited = new Caller(this.#options, caller, 'the schema registry')
    // Serializers register their schemas at every start, which mostly changes nothing.
    let hasChanged = false
    try {
      const response = await schemas(caller, name, request, () => {
        hasChanged = true
      })
      if (hasChanged) audited.recordChange(...changeOf(name, { ...request, ...Object(response) }))
      return response
    } catch (error) {
      if (error instanceof RegistryError && /^(register|set|delete)/.test(name)) {
        audited.recordChange(...changeOf(name, request), `${error.code}`)
      }
      throw error
    }
  }
}

/** Not schemas, metadata or rules, which may hold secrets. */
const auditedFields = ['version', 'id', 'permanent', 'mode', 'compatibilityLevel', 'alias']

function changeOf(name: string, all: object): [resource: string, change: string] {
  const fields = all as Record<string, string | number | boolean | undefined>
  const details = auditedFields.flatMap((key) => (fields[key] ? `${key}=${fields[key]}` : []))
  return [`SUBJECT:${fields.subject ?? ':.:'}`, [name, ...details].join(' ')]
}

/** Confluent's code was 409 up to 8.1, and franz-go's `sr` 1.9 takes 40901 for an unknown error. */
function needsPlainConflict({ userAgent }: ApiRequest, error: unknown): error is RegistryError {
  return (
    userAgent === 'franz-go' && error instanceof RegistryError && error.refusal === 'incompatible'
  )
}

export function refusalOf(error: HttpError | RegistryError): ApiResponse {
  const code = error instanceof HttpError ? error.status : error.code
  return responseOf(Number(String(code).slice(0, 3)), { error_code: code, message: error.message })
}

function responseOf(status: number, json: unknown): ApiResponse {
  if (json === null) return { status: 204, body: Buffer.alloc(0) }
  return { status, body: Buffer.isBuffer(json) ? json : Buffer.from(JSON.stringify(json)) }
}
