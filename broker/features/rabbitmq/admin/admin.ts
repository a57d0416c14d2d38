// RabbitMQ's management API without its transport: finds a request's route, and encodes the answer.

import { FairTasks } from '@samsa/base/limited-tasks'
import {
  type ApiCaller,
  type ApiRequest,
  type ApiResponse,
  jsonOf,
  pathParts,
  routeOf,
} from '../../../network/http-api.ts'
import type { Messaging } from '../messaging.ts'
import { type AdminServices, Response } from './call.ts'
import { clusterRoutes } from './cluster.ts'
import { connectionRoutes } from './connections.ts'
import { Counts } from './counts.ts'
import { definitionRoutes } from './definitions.ts'
import { ApiError } from './errors.ts'
import { exchangeRoutes } from './exchanges.ts'
import { healthRoutes } from './health.ts'
import { bodyBytesMax, concurrentRequestsMax } from './limits.ts'
import { withColumns } from './lists.ts'
import { messageRoutes } from './messages.ts'
import { parameterRoutes } from './parameters.ts'
import { permissionRoutes } from './permissions.ts'
import { policyRoutes } from './policies.ts'
import { queueRoutes } from './queues.ts'
import { parsed, shortText } from './shapes.ts'
import { userSettingRoutes } from './user-settings.ts'
import { checkManagementUser, userRoutes } from './users.ts'
import { vhostRoutes } from './vhosts.ts'

const routes = Object.entries({
  ...clusterRoutes,
  ...healthRoutes,
  ...vhostRoutes,
  ...policyRoutes,
  ...parameterRoutes,
  ...exchangeRoutes,
  ...queueRoutes,
  ...messageRoutes,
  ...connectionRoutes,
  ...userRoutes,
  ...permissionRoutes,
  ...userSettingRoutes,
  ...definitionRoutes,
}).flatMap(([route, handle]) => {
  const [method, path = ''] = route.split(' ')
  const paths = new Set([path.replace('?', ''), path.replace('/:vhost?', '')])
  return [...paths].map((one) => ({ method, pattern: `/api/${one}`.split('/'), handle }))
})

export class Admin {
  readonly #services: AdminServices
  readonly #messaging: Messaging
  readonly #counts: Counts
  readonly #requests = new FairTasks(concurrentRequestsMax)

  constructor(services: AdminServices, messaging: Messaging) {
    this.#services = services
    this.#messaging = messaging
    this.#counts = new Counts(messaging.counts, services)
  }

  /** Rejects with what `apiErrorOf` converts. */
  async respond(caller: ApiCaller, request: ApiRequest): Promise<ApiResponse> {
    const [path = ''] = request.url.split('?', 1)
    const { handle, vhost, names } = findRoute(request.method, path)
    const call = {
      services: this.#services,
      messaging: this.#messaging,
      counts: this.#counts,
      actor: { ...caller, vhost },
      query: new URLSearchParams(request.url.slice(path.length)),
      body: (bytesMax = bodyBytesMax) => jsonOf(request.body, bytesMax),
    }
    // Commands and the console come by Kafka's listeners, where only ACLs count.
    if (this.#services.config().listenerProtocols.get(caller.listener) === 'management') {
      checkManagementUser(call)
    }
    if (vhost !== '' && !this.#messaging.catalog.hasVhost(vhost)) {
      throw new ApiError(404, `no vhost '${vhost}'`)
    }
    const result = await this.#requests.run(caller.principal, async () => handle(call, ...names))
    const { status, json, location } =
      result instanceof Response
        ? result
        : new Response(result === undefined ? 204 : 200, withColumns(call, result))
    return { status, body: Buffer.from(JSON.stringify(json) ?? ''), location }
  }
}

function findRoute(method: string, path: string) {
  // Some tools name the default exchange by an empty part.
  const named = path.replace(/\/\/publish$/, '/amq.default/publish')
  const parts = pathParts(named)
  const route = routeOf(routes, method, parts)
  if (route === undefined)
    throw new ApiError(404, 'no such route: docs/reference/RABBITMQ.md lists them')
  const { pattern, handle } = route
  const names = parts.flatMap((part, at) => {
    if (!pattern[at]?.startsWith(':') || pattern[at] === ':vhost') return []
    return pattern[at] === ':key' ? part : parsed(shortText, part, 'a name')
  })
  return { handle, names, vhost: parts[pattern.indexOf(':vhost')] ?? '' }
}
