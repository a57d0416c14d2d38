// Shared by the two APIs that change configs: validates the resources, sends the valid ones to the
// controller and returns the results in request order. Dynamic configs of a broker are validated by
// that broker, because only it knows its config file.

import { isOn } from '@samsa/controller/bucket/state'
import { resourceTypeOf } from '@samsa/controller/configs'
import type { ConfigOutcome } from '@samsa/controller/decision'
import { type ConfigOverrides, type ConfigResource, configOverrides } from '@samsa/controller/image'
import type { AlterConfigsResult, Outcome } from '@samsa/controller/requests'
import { asksForTable } from '@samsa/controller/tables/state'
import type { BrokerConfig } from '../../../../config/broker-config.ts'
import { type ControllerResult, errorFields, refusable } from '../../../shared/call-controller.ts'
import type { Services } from '../../services.ts'

interface RequestedResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** These requests state no timeout, and clients wait for 30 s. */
const fillTableMs = 10_000

const duplicate: Outcome = {
  error: 'INVALID_REQUEST',
  message: 'Each resource must appear at most once.',
}

function keyOf({ resourceType, resourceName }: RequestedResource): string {
  return `${resourceType}:${resourceName}`
}

export function unknownType(resourceType: number): Outcome {
  return { error: 'INVALID_REQUEST', message: `Unknown resource type ${resourceType}` }
}

export interface AlterSteps<R extends RequestedResource, C extends ConfigResource> {
  readonly check: (resource: R) => Outcome | null
  readonly resourceOf: (resource: R, type: ConfigResource['type']) => C
  /** Computes the new overrides of the resource. */
  readonly apply: (config: BrokerConfig, resource: C, before: ConfigOverrides) => ConfigOutcome
  readonly alter: (resources: C[]) => Promise<AlterConfigsResult[]>
}

/**
 * Changes configs: `check` returns the error of resources that need not be sent to the controller,
 * `resourceOf` converts the others.
 */
export async function alterResources<R extends RequestedResource, C extends ConfigResource>(
  services: Services,
  resources: readonly R[],
  steps: AlterSteps<R, C>,
) {
  const counts = new Map<string, number>()
  for (const resource of resources) {
    counts.set(keyOf(resource), (counts.get(keyOf(resource)) ?? 0) + 1)
  }
  const outcomes: (Outcome | null)[] = []
  const forwarded: C[] = []
  for (const resource of resources) {
    const type = resourceTypeOf(resource.resourceType)
    const repeated = (counts.get(keyOf(resource)) ?? 0) > 1
    const outcome = (repeated ? duplicate : null) ?? steps.check(resource)
    if (outcome !== null) {
      outcomes.push(outcome)
    } else if (type === undefined) {
      outcomes.push(unknownType(resource.resourceType))
    } else {
      const alteration = steps.resourceOf(resource, type)
      const refusal =
        refusedHere(services, alteration, steps) ??
        (await refusedByLeaders(services, alteration, steps))
      outcomes.push(refusal)
      if (refusal !== null) continue
      await fillEndingTable(services, alteration, steps)
      forwarded.push(alteration)
    }
  }
  const result = await refusable(
    forwarded.length === 0 ? Promise.resolve([]) : steps.alter(forwarded),
  )
  const rest = outcomesOf(result, forwarded.length)
  return {
    responses: resources.map(({ resourceType, resourceName }, index) => ({
      ...errorFields(outcomes[index] ?? rest.shift() ?? duplicate),
      resourceType,
      resourceName,
    })),
  }
}

function refusedHere<R extends RequestedResource, C extends ConfigResource>(
  services: Services,
  resource: C,
  { apply }: AlterSteps<R, C>,
): Outcome | null {
  const { type, name } = resource
  if (type !== 'broker') return null
  const outcome = apply(
    services.config(),
    resource,
    configOverrides(services.metadata(), type, name),
  )
  if (outcome.type === 'refused') return outcome
  if (name === '' || Number(name) === services.nodeId) return null
  return {
    error: 'INVALID_REQUEST',
    message: `Unexpected broker id, expected ${services.nodeId}, but received ${name}`,
  }
}

/** Only the leaders of a topic know whether records wait in it. */
async function refusedByLeaders<R extends RequestedResource, C extends ConfigResource>(
  services: Services,
  resource: C,
  { apply }: AlterSteps<R, C>,
): Promise<Outcome | null> {
  const { type, name } = resource
  if (type !== 'topic' || !services.metadata().topicsByName.has(name)) return null
  if (!services.topicConfig(name).holdsRecords) return null
  const before = configOverrides(services.metadata(), type, name)
  const outcome = apply(services.config(), resource, before)
  // The controller reports an invalid change.
  if (outcome.type === 'refused') return null
  return (await services.held()?.configRefusal(name, outcome.overrides)) ?? null
}

/** A table that stays behind refuses nothing: the topic keeps the records, and this is the way out. */
async function fillEndingTable<R extends RequestedResource, C extends ConfigResource>(
  services: Services,
  resource: C,
  { apply }: AlterSteps<R, C>,
): Promise<void> {
  const { type, name } = resource
  if (type !== 'topic' || !asksForTable(services.metadata(), name)) return
  const outcome = apply(
    services.config(),
    resource,
    configOverrides(services.metadata(), type, name),
  )
  if (outcome.type === 'refused' || isOn(outcome.overrides, 'table.enable')) return
  await services.fillTable(name, fillTableMs)
}

function outcomesOf(result: ControllerResult<AlterConfigsResult[]>, count: number): Outcome[] {
  if (result.type === 'response') return [...result.response]
  return Array.from({ length: count }, () => result.outcome)
}
