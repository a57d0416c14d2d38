// Reads from the status of an Ingress or TLSRoute whether a controller serves it. Pure.

import type { V1Condition, V1IngressLoadBalancerStatus } from '@kubernetes/client-node'
import type { Json, KubeObject } from '../kube/objects.ts'

interface ParentRef {
  readonly kind?: string
  readonly namespace?: string
  readonly name: string
  readonly sectionName?: string
  readonly port?: number
}

/** An Ingress or a TLSRoute; the library has no types of the Gateway API. */
export interface Route extends KubeObject {
  readonly spec?: { readonly parentRefs?: readonly ParentRef[] }
  readonly status?: {
    readonly loadBalancer?: Json<V1IngressLoadBalancerStatus>
    readonly parents?: readonly {
      readonly parentRef: ParentRef
      readonly conditions?: Json<V1Condition[]>
    }[]
  }
}

/** A controller's message may be longer than ours. */
const messageLengthMax = 300

/** Null if it is served: an Ingress has an address, or all parents have accepted a TLSRoute. */
export function whyNotServed(route: Route): string | null {
  if (route.kind === 'Ingress') {
    const hasAddress = (route.status?.loadBalancer?.ingress ?? []).length > 0
    return hasAddress ? null : 'has no address yet: check `class`, and that its controller runs'
  }
  const reasons = (route.spec?.parentRefs ?? []).flatMap((one) => rejectionOf(route, one) ?? [])
  return reasons[0] ?? null
}

function rejectionOf({ metadata, status }: Route, parent: ParentRef): string | null {
  const keyOf = ({ kind = 'Gateway', namespace = metadata.namespace, ...ref }: ParentRef) =>
    [kind, namespace, ref.name, ref.sectionName, ref.port].join('/')
  const conditions = (status?.parents ?? [])
    .filter(({ parentRef }) => keyOf(parentRef) === keyOf(parent))
    .flatMap((one) => one.conditions ?? [])
    .filter(({ type }) => type === 'Accepted' || type === 'ResolvedRefs')
    .filter((one) => (one.observedGeneration ?? metadata.generation) === metadata.generation)
  const who = `${parent.kind ?? 'Gateway'} ${parent.name}`
  const refusal = conditions.find((one) => one.status === 'False')
  if (refusal !== undefined) {
    const why = `${refusal.reason}: ${refusal.message}`.slice(0, messageLengthMax)
    return `is not accepted by ${who} (${why})`
  }
  if (conditions.some((one) => one.type === 'Accepted' && one.status === 'True')) return null
  return `has no answer from ${who} yet: check parentRefs, and that its controller runs`
}
