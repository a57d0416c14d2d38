// A caller's change of the metadata: asks the controller, and records the outcome in the audit log.

import type { Outcome } from '@samsa/controller/requests'
import type { ConfigCatalog } from '../../../config/catalog.ts'
import { clientMetricsConfigs, groupConfigs } from '../../../config/group-configs.ts'
import { topicConfigs } from '../../../config/topic-configs.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { callController, errorText } from '../call-controller.ts'
import type { BrokerServices } from '../services.ts'
import type { Caller } from './caller.ts'

export type ChangeServices = Pick<BrokerServices, 'config' | 'metadata' | 'controller' | 'timers'>

/** Outlasts an election of the controllers. */
export const changeWithinMs = 10_000

/** A null value deletes the config. */
export interface ConfigValue {
  readonly name: string
  readonly value: string | null
}

/** The outcome of a request with one item. */
export async function askController(
  services: Pick<ChangeServices, 'timers'>,
  request: () => Promise<readonly Outcome[]>,
): Promise<Outcome> {
  const result = await callController(services, changeWithinMs, request)
  if (result.type === 'refused') return result.outcome
  return result.response[0] ?? { error: 'UNKNOWN_SERVER_ERROR', message: null }
}

/** Records the change in the audit log, and throws a BrokerError if it has failed. */
export function finishChange(caller: Caller, resource: string, change: string, outcome: Outcome) {
  caller.recordChange(resource, change, outcome.error)
  if (outcome.error !== 'NONE') throw new BrokerError(outcome.error, errorText(outcome))
}

/** Checks no right. Rejects with a BrokerError. */
export async function changeConfigs(
  services: ChangeServices,
  caller: Caller,
  { type, name }: { readonly type: 'topic' | 'group'; readonly name: string },
  configs: readonly ConfigValue[],
): Promise<void> {
  const changes = configs.map(
    ({ name, value }) => ({ name, value, operation: value === null ? 'delete' : 'set' }) as const,
  )
  const request = { resources: [{ type, name, changes }], validateOnly: false }
  const outcome = await askController(services, () =>
    services.controller.incrementalAlterConfigs(request),
  )
  const { catalog } = services.config()
  const shown = configs.map((one) =>
    one.value === null ? `${one.name} deleted` : shownConfig(one, catalog),
  )
  finishChange(caller, `${type.toUpperCase()}:${name}`, shown.join(' '), outcome)
}

/** Resolves with false if this node's metadata has not come to it in time. */
export function untilKnown(
  { controller, timers }: Pick<ChangeServices, 'controller' | 'timers'>,
  isKnown: () => boolean,
  timeoutMs = changeWithinMs,
): Promise<boolean> {
  if (isKnown()) return Promise.resolve(true)
  return new Promise((resolve) => {
    const end = () => {
      timer.cancel()
      unsubscribe()
      resolve(isKnown())
    }
    const timer = timers.schedule(timeoutMs, end)
    const unsubscribe = controller.subscribe(() => {
      if (isKnown()) end()
    })
  })
}

/** For the audit log. The value of an unknown config may be a secret. */
export function shownConfig({ name, value }: ConfigValue, catalog: ConfigCatalog): string {
  const definition =
    topicConfigs.get(name) ??
    catalog.definitionOf(name) ??
    groupConfigs.get(name) ??
    clientMetricsConfigs.get(name)
  const isSecret = definition === undefined || definition.type === 'password'
  return `${name}=${isSecret ? '(hidden)' : value}`
}
