// Checks the memory limits of the pools as their nodes will at the start.

import { memoryLimitBytesMin, whyTooSmall } from '@samsa/broker/config/memory-budgets'
import type { ClusterNode } from '../desired/names.ts'
import { resourcesOf } from '../desired/pods.ts'
import { withTemplate } from '../desired/template.ts'
import { quantityBytes } from '../observe/volumes.ts'

interface Limited {
  readonly spec?: {
    readonly containers?: readonly {
      readonly name?: string
      readonly resources?: { readonly limits?: { readonly memory?: unknown } }
    }[]
  }
}

/** Why a node would refuse its limit; null if none would. */
export function memoryProblem(nodes: readonly ClusterNode[]): string | null {
  for (const { pool, brokerCount } of nodes) {
    const own = {
      spec: { containers: [{ name: 'samsa', resources: resourcesOf({ pool, brokerCount }) }] },
    }
    const { containers } = (withTemplate(own, pool.template?.pod) as Limited).spec ?? {}
    const container = Array.isArray(containers) && containers.find((one) => one?.name === 'samsa')
    const bytes = quantityBytes(String(container?.resources?.limits?.memory ?? 0))
    // Kubernetes takes 0 for no limit, and refuses what is no quantity.
    const why = whyTooSmall(bytes > 0 ? Math.floor(bytes / brokerCount) : null)
    if (why === null) continue
    const minimum = `${(brokerCount * memoryLimitBytesMin) / 2 ** 20}Mi`
    const whose = brokerCount > 1 ? `, for each of the ${brokerCount} brokers of a pod` : ''
    return `pool ${pool.name}${whose}: ${why}; set resources.limits.memory to ${minimum} or more`
  }
  return null
}
