// Plans the import of vhosts, exchanges, queues, bindings and policies. What exists stays as it is.

import { anyObject, objectOf, oneOf, text } from '@samsa/base/json-shape'
import { defaultVhost, reservedPrefix } from '@samsa/controller/topology/definitions'
import { sameTable } from '@samsa/proto/amqp/field-values'
import {
  checkBinding,
  checkExchange,
  checkQueue,
  checkVhost,
  routingOf,
} from '../topology/declarations.ts'
import { withDefaultType } from '../topology/default-type.ts'
import type { BindingDeclaration } from '../topology/model.ts'
import { topicName } from '../topology/names.ts'
import { checkPolicy, matcherOf, type PolicyRole, winnerFor } from '../topology/policies.ts'
import type { VhostSettings } from '../topology/vhost-settings.ts'
import { api, type Call, inVhost } from './call.ts'
import { ApiError } from './errors.ts'
import { keyOf } from './exchanges.ts'
import type { Item, Plan, Planner } from './import-plan.ts'
import { supportedPart } from './import-policy.ts'
import { bindingOf, exchangeOf, policyOf, queueOf } from './json.ts'
import { storedName } from './policies.ts'
import { limitsShape, parsed, shortText } from './shapes.ts'
import { limitsIn, settingsOf, vhostSettings } from './vhosts.ts'

const endsShape = objectOf({
  source: shortText,
  destination: shortText,
  destination_type: oneOf(['queue', 'exchange']),
})
const parameterShape = objectOf({ component: text, name: shortText })

export const planVhost: Planner = ({ call: outside, name, json }) => {
  checkVhost(name)
  const call = inVhost(outside, name)
  const { settings, remarks } = vhostSettings(json, settingsOf(call))
  return planSettings(call, settings, remarks)
}

/** Adds the settings that the vhost lacks. */
function planSettings(call: Call, desired: VhostSettings, remarks: string[] = []): Plan {
  const { actor, messaging } = call
  const known: Record<string, unknown> = settingsOf(call)
  const isEmpty = (value: unknown) => ['""', '[]', undefined].includes(JSON.stringify(value))
  const added = Object.entries(desired).filter(([key, value]) => {
    if (isEmpty(value) || isEmpty(known[key])) return !isEmpty(value)
    const shown = JSON.stringify(known[key])
    if (shown !== JSON.stringify(value)) remarks.push(`its ${key} stays ${shown}`)
    return false
  })
  const isNew = added.length > 0 || !messaging.catalog.hasVhost(actor.vhost)
  const create = () => messaging.topology.putVhost(actor, Object.fromEntries(added))
  return { create: isNew ? create : null, remarks }
}

export const planExchange: Planner = ({ call: { actor, messaging }, name, json }) => {
  const { vhost } = actor
  const [desired, known] = [exchangeOf(name, json), messaging.catalog.exchange(vhost, name)]
  messaging.rights.check(actor, 'create', { kind: 'exchange', vhost, name }, api)
  checkExchange(vhost, desired, known)
  return { create: known ? null : () => messaging.topology.declareExchange(actor, desired) }
}

export const planQueue: Planner = ({ call: { actor, messaging, services }, name, json }) => {
  const { vhost } = actor
  const [desired, known] = [queueOf(name, json), messaging.catalog.queue(vhost, name)]
  messaging.rights.check(actor, 'create', { kind: 'queue', vhost, name }, api)
  checkQueue(vhost, withDefaultType(messaging.catalog, vhost, desired), known)
  if (known) return { create: null }
  // Its bindings would let RabbitMQ's users write to that topic.
  if (services.metadata().topicsByName.has(topicName({ vhost, name }))) {
    throw new ApiError(
      400,
      'a topic has this name: to use it as the queue, declare the queue first',
    )
  }
  return { create: () => messaging.topology.declareQueue(actor, desired) }
}

export function bindingPlanner({ messaging: { catalog, topology } }: Call): Planner {
  const idOf = (vhost: string, one: BindingDeclaration) =>
    JSON.stringify([vhost, one.source, one.destinationKind, one.destination, keyOf(one)])
  const all = catalog.vhosts().flatMap((vhost) => catalog.bindings(vhost))
  const known = new Set(all.map((binding) => idOf(binding.vhost, binding)))
  return ({ call: { actor }, json, accepted }) => {
    const { vhost } = actor
    const { source, destination, destination_type: destinationKind } = parsed(endsShape, json)
    const desired = bindingOf({ source, destination, destinationKind }, json)
    const existing = (kind: typeof destinationKind, name: string) => {
      // In a dry run the vhost may not exist; all have the same built-in exchanges.
      const isBuiltIn = kind === 'exchange' && name.startsWith(reservedPrefix)
      const planned = accepted(kind).get(name)
      const end =
        catalog[kind](isBuiltIn ? defaultVhost : vhost, name) ??
        (planned && exchangeOf(name, planned))
      if (end === undefined) throw new ApiError(404, `${kind} '${name}' does not exist`)
      return end
    }
    const { type, arguments: table } = existing('exchange', source)
    checkBinding(desired, routingOf(type, table))
    existing(destinationKind, destination)
    return { create: known.has(idOf(vhost, desired)) ? null : () => topology.bind(actor, desired) }
  }
}

export const planParameter: Planner = (item) => {
  const { component, name } = parsed(parameterShape, item.json)
  const value = item.json.value ?? {}
  if (component === 'vhost-limits') {
    return planSettings(item.call, limitsIn(parsed(limitsShape, value, 'value')))
  }
  if (component !== 'operator_policy') throw new ApiError(400, 'not supported')
  return planPolicy({ ...item, name, json: parsed(anyObject, value, 'value') }, 'operatorPolicy')
}

export function planPolicy(item: Item, role: PolicyRole = 'policy'): Plan {
  const { call, json, accepted } = item
  const { actor, messaging } = call
  const { catalog, topology } = messaging
  const name = storedName(item.name, role)
  const declared = policyOf(name, json)
  const { definition, remarks } = supportedPart(declared.definition)
  const desired = { ...declared, definition }
  checkPolicy(desired)
  const known = catalog.policies(actor.vhost).find((policy) => policy.name === name)
  if (known !== undefined) {
    const keys = ['pattern', 'applyTo', 'priority'] as const
    const isSame =
      keys.every((key) => known[key] === desired[key]) && sameTable(known.definition, definition)
    if (isSame) return { create: null, remarks }
    throw new ApiError(400, 'a different policy has this name')
  }
  const policy = {
    ...desired,
    vhost: actor.vhost,
    matches: matcherOf(desired.pattern),
    ttlSinceMs: 0,
  }
  const others = catalog.queues(actor.vhost).filter((queue) => !accepted('queue').has(queue.name))
  const other = others.find((queue) => winnerFor(queue, [policy], role, queue[role]) === policy)
  if (other) remarks.push(`it also applies to queues that are not in the file, as '${other.name}'`)
  return { create: () => topology.putPolicy(actor, desired), remarks }
}
