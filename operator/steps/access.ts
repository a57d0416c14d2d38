// Step: applies the PodDisruptionBudget, NetworkPolicy, Services and routes in each pass. An object
// of the same name that does not belong to the cluster stays unchanged, and the condition names it.

import { exposedAddresses } from '../desired/addresses.ts'
import { listenerStatuses } from '../desired/listener-status.ts'
import { hasRole, isOwnedBy, labelKeys } from '../desired/names.ts'
import { services, vipNotes, withoutVipNodePort } from '../desired/network.ts'
import { desiredBrokers } from '../desired/node-brokers.ts'
import { withKindMetadata } from '../desired/template-metadata.ts'
import { isInvalid, isUnavailable, KubeError } from '../kube/errors.ts'
import { type KubeObject, kinds, type Service } from '../kube/objects.ts'
import { bad, good } from '../status/conditions.ts'
import { reconcileBudget } from './disruption.ts'
import { reconcileNodesPolicy } from './network-policies.ts'
import { applyOwn, conflictRequeueMs, nameTaken } from './own-objects.ts'
import { applyRoutes, deleteOtherRoutes } from './routes.ts'
import type { Pass, Step } from './step.ts'

/** A node port is released shortly after its Service is deleted. */
const refusedRequeueMs = 1_000
const portRefused = 'NodePortRefused'

export const access: Step = {
  condition: 'ListenersReady',
  async run(pass) {
    const { nodes } = pass
    const nameConflicts: string[] = []
    const budget = await reconcileBudget(pass, nameConflicts)
    const policyRefusal = await reconcileNodesPolicy(pass, nameConflicts)
    await deleteOtherRoutes(pass, (name) => isInUse(pass, pass.services.get(name)))
    const { created, withoutPort, refused } = await applyServices(pass, nameConflicts)
    const routed = await applyRoutes(pass, created)
    refused.push(...[budget.refusal, policyRefusal].filter((one) => one !== null))
    if (withoutPort.length > 0) {
      // Keep the listeners in the status: the next pass reads the node ports from there.
      const ports = `the node ports that ${withoutPort.join(', ')} had are taken`
      const message = [ports, ...nameConflicts, ...refused].join('; ')
      return { finding: bad(portRefused, message), requeueAfterMs: refusedRequeueMs }
    }
    const status = { listeners: statusesOf(pass, created) }
    const requeueAfterMs = Math.min(
      budget.requeueAfterMs,
      routed.requeueAfterMs ?? budget.requeueAfterMs,
    )
    if (nameConflicts.length > 0) {
      const finding = bad(nameTaken, [...nameConflicts, ...refused].join('; '))
      return { finding, requeueAfterMs: Math.min(conflictRequeueMs, requeueAfterMs), status }
    }
    if (refused.length > 0)
      return { finding: bad('Refused', refused.join('; ')), requeueAfterMs, status }
    const count = desiredBrokers(nodes).length
    const message = [`${count} brokers have their addresses`, ...vipNotes(pass.cluster, created)]
    const finding = routed.finding ?? good('ServicesApplied', message.join('; '))
    return { finding, requeueAfterMs, status }
  },
}

interface AppliedServices {
  /** As returned by the API server. */
  readonly created: readonly Service[]
  /** Names of Services whose node port is still taken; the next pass tries again. */
  readonly withoutPort: readonly string[]
  /** Other errors of the API server, for example an IP family that it does not support. */
  readonly refused: string[]
}

async function applyServices(pass: Pass, nameConflicts: string[]): Promise<AppliedServices> {
  const { reached, nodePorts, services: present } = pass
  const desired = services(pass, reached, nodePorts)
  const anyPort = services(pass, reached, new Map())
  const created: Service[] = []
  const withoutPort: string[] = []
  const refused: string[] = []
  const apply = async (service: KubeObject) => {
    const applied = await applyService(pass, service, nameConflicts).catch((error: unknown) => {
      const without = isInvalid(error) ? withoutVipNodePort(service) : null
      if (without === null) throw error
      return applyService(pass, without, nameConflicts)
    })
    if (applied !== null) created.push(applied)
  }
  const applyWithPort = async (service: KubeObject, anyOther: KubeObject) => {
    const { name } = service.metadata
    const hasPort = present.get(name)?.spec?.ports?.[0]?.nodePort !== undefined
    const isChosen = hasPort || JSON.stringify(service) === JSON.stringify(anyOther)
    try {
      await apply(service)
    } catch (error) {
      if (!isInvalid(error) || isChosen) throw error
      if (wasRefused(pass)) await apply(anyOther)
      else withoutPort.push(name)
    }
  }
  for (const [index, service] of desired.entries()) {
    try {
      await applyWithPort(service, anyPort[index] ?? service)
    } catch (error) {
      if (!(error instanceof KubeError) || isUnavailable(error)) throw error
      refused.push(`Service ${service.metadata.name} is refused: ${error.message}`)
    }
  }
  await deleteOthers(pass, new Set(desired.map(({ metadata }) => metadata.name)))
  return { created, withoutPort, refused }
}

/** Like `applyOwn`, but does not read a Service again that this pass knows to be the cluster's. */
async function applyService(
  pass: Pass,
  service: KubeObject,
  nameConflicts: string[],
): Promise<Service | null> {
  const { cluster, client, services: present, signal } = pass
  const known = present.get(service.metadata.name)
  if (known === undefined || !isOwnedBy(cluster, known)) {
    return applyOwn(pass, kinds.service, service, nameConflicts)
  }
  return client.apply(kinds.service, withKindMetadata(cluster, service), signal)
}

/** Whether the previous pass had a taken port, too: then it is not about to become free. */
function wasRefused({ cluster }: Pass): boolean {
  const before = cluster.status?.conditions?.find(({ type }) => type === access.condition)
  return before?.reason === portRefused
}

async function deleteOthers(pass: Pass, desired: ReadonlySet<string>): Promise<void> {
  const { cluster, client, services: present, signal } = pass
  for (const service of present.values()) {
    const stays = isInUse(pass, service) || desired.has(service.metadata.name)
    if (!stays && isOwnedBy(cluster, service))
      await client.delete(kinds.service, service, {}, signal)
  }
}

/** Whether it leads to a broker that is being removed and still runs. */
function isInUse({ surplus, pods }: Pass, service: Service | undefined): boolean {
  const id = Number(service?.spec?.selector?.[labelKeys.nodeId] ?? Number.NaN)
  return pods.has(id) && surplus.some((node) => node.id === id)
}

function statusesOf(pass: Pass, created: readonly Service[]) {
  const { cluster, reached, pods, services: present, nodePorts } = pass
  const brokers = reached.filter(({ pool }) => hasRole(pool, 'broker'))
  const now = new Map([...present, ...created.map((one) => [one.metadata.name, one] as const)])
  const exposed = exposedAddresses(cluster, brokers, now, nodePorts)
  const hostAddressOf = (id: number) => pods.get(id)?.status?.hostIP ?? null
  return listenerStatuses(cluster, brokers, now, exposed, hostAddressOf)
}
