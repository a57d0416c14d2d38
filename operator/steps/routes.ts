// Keeps the Ingresses and TLSRoutes of listeners, for the access step. They are not watched, and a
// cluster without them makes no request for them: an annotation on a Service tells that it may have
// one. So a route is made after its Service, and deleted before that changes.

import { routeAnnotation } from '../desired/addresses.ts'
import { labelKeys } from '../desired/names.ts'
import { routeKinds, routes } from '../desired/routes.ts'
import { isNotFound, isUnavailable, KubeError } from '../kube/errors.ts'
import type { KubeObject } from '../kube/objects.ts'
import { type Route, whyNotServed } from '../observe/routes.ts'
import { bad, type Finding } from '../status/conditions.ts'
import { applyOwn, isOwn, nameTaken } from './own-objects.ts'
import type { Pass } from './step.ts'

const waitingRequeueMs = 5_000
const servedRequeueMs = 60_000
/** The routes of all brokers usually have the same problem. */
const problemsReportedMax = 3

export interface KeptRoutes {
  /** Null if all routes are served. */
  readonly finding: Finding | null
  /** Null if the cluster has none. */
  readonly requeueAfterMs: number | null
}

/** `isInUse` tells the Services that stay for brokers that are being removed. */
export async function deleteOtherRoutes(
  pass: Pass,
  isInUse: (service: string) => boolean,
): Promise<void> {
  const { cluster, client, reached, services, signal } = pass
  const { name, namespace } = cluster.metadata
  const { desired } = routes(cluster, reached)
  const marks = [...services.values()].map((one) => one.metadata.annotations?.[routeAnnotation])
  for (const [type, kind] of Object.entries(routeKinds)) {
    if (!marks.includes(type)) continue
    const names = new Set(
      desired.flatMap((one) => (one.kind === kind.kind ? one.metadata.name : [])),
    )
    const where = { namespace, labelSelector: `${labelKeys.cluster}=${name}` }
    const { items } = await client.list(kind, where, signal).catch((error: unknown) => {
      // None could be made; `applyRoutes` reports it while any are wanted.
      if (isNotFound(error) || isForbidden(error)) return { items: [] }
      throw error
    })
    for (const route of items) {
      const stays = names.has(route.metadata.name) || isInUse(route.metadata.name)
      if (!stays && isOwn(cluster, route)) await client.delete(kind, route, {}, signal)
    }
  }
}

/** Only to the cluster's own `services`: a route would open another's Service to the outside. */
export async function applyRoutes(
  pass: Pass,
  services: readonly KubeObject[],
): Promise<KeptRoutes> {
  const { desired, problems } = routes(pass.cluster, pass.reached)
  if (desired.length + problems.length === 0) return { finding: null, requeueAfterMs: null }
  const own = new Set(services.map(({ metadata }) => metadata.name))
  const findings = problems.map((problem) => bad('InvalidHost', problem))
  for (const kind of Object.values(routeKinds)) {
    for (const route of desired.filter((one) => one.kind === kind.kind)) {
      const finding = own.has(route.metadata.name) ? await applyRoute(pass, kind, route) : null
      if (finding !== null) findings.push(finding)
      if (finding?.reason === definitionMissing) break
    }
  }
  const [first] = findings
  if (first === undefined) return { finding: null, requeueAfterMs: servedRequeueMs }
  const reported = findings.slice(0, problemsReportedMax).map(({ message }) => message)
  if (findings.length > reported.length)
    reported.push(`and ${findings.length - reported.length} more`)
  return { finding: bad(first.reason, reported.join('; ')), requeueAfterMs: waitingRequeueMs }
}

const definitionMissing = 'GatewayApiMissing'

async function applyRoute(
  pass: Pass,
  kind: (typeof routeKinds)[keyof typeof routeKinds],
  route: KubeObject,
): Promise<Finding | null> {
  const title = `${kind.kind} ${route.metadata.name}`
  try {
    const nameConflicts: string[] = []
    const applied = await applyOwn<Route>(pass, kind, route, nameConflicts)
    if (applied === null) return bad(nameTaken, nameConflicts.join('; '))
    const why = whyNotServed(applied)
    return why === null ? null : bad('RouteNotAccepted', `${title} ${why}`)
  } catch (error) {
    if (!(error instanceof KubeError) || isUnavailable(error)) throw error
    const isTlsRoute = kind.kind === 'TLSRoute'
    if (isTlsRoute && isNotFound(error)) {
      const fix = 'install the definitions of Gateway API 1.5 or later'
      return bad(definitionMissing, `Kubernetes has no TLSRoute of ${kind.apiVersion}: ${fix}`)
    }
    const hint = ' (an operator without clusterWide needs the chart value tlsRoutes=true)'
    const fix = isTlsRoute && isForbidden(error) ? hint : ''
    return bad('Refused', `${title} is refused: ${error.message}${fix}`)
  }
}

const isForbidden = (error: unknown) => error instanceof KubeError && error.status === 403
