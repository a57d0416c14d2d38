// Plans the import of vhosts, exchanges, queues, bindings and policies. What exists stays as it is.

import { defaultVhost, reservedPrefix } from '@samsa/controller/topology/definitions'
import { sameTable } from '@samsa/proto/amqp/field-values'
import { checkBinding, checkExchange, checkQueue, checkVhost } from '../topology/declarations.ts'
import { defaultTypeOf, withDefaultType } from '../topology/default-type.ts'
import type { BindingDeclaration } from '../topology/model.ts'
import { topicName } from '../topology/names.ts'
import { checkPolicy, matcherOf, winnerFor } from '../topology/policies.ts'
import { api, type Call } from './call.ts'
import { ApiError } from './errors.ts'
import { keyOf } from './exchanges.ts'
import type { Planner } from './import-plan.ts'
import { supportedPart } from './import-policy.ts'
import { bindingOf, exchangeOf, policyOf, queueOf } from './json.ts'
import { vhostSettings } from './vhosts.ts'

export const planVhost: Planner = ({ call: { actor, messaging }, name, fields }) => {
  checkVhost(name)
  const { catalog, topology } = messaging
  const { queueType, remarks } = vhostSettings(fields)
  const known = defaultTypeOf(catalog, name)
  if (known !== null && known !== (queueType ?? known))
    remarks.push(`its default queue type stays ${known}`)
  const isNew = !catalog.hasVhost(name) || (known === null && queueType === 'quorum')
  return {
    create: isNew ? () => topology.putVhost({ ...actor, vhost: name }, queueType) : null,
    remarks,
  }
}

export const planExchange: Planner = ({ call: { actor, messaging }, name, fields }) => {
  const { vhost } = actor
  const [wanted, known] = [exchangeOf(name, fields), messaging.catalog.exchange(vhost, name)]
  messaging.rights.check(actor, 'create', { kind: 'exchange', vhost, name }, api)
  checkExchange(vhost, wanted, known)
  return { create: known ? null : () => messaging.topology.declareExchange(actor, wanted) }
}

export const planQueue: Planner = ({ call: { actor, messaging, services }, name, fields }) => {
  const { vhost } = actor
  const [wanted, known] = [queueOf(name, fields), messaging.catalog.queue(vhost, name)]
  messaging.rights.check(actor, 'create', { kind: 'queue', vhost, name }, api)
  checkQueue(vhost, withDefaultType(messaging.catalog, vhost, wanted), known)
  if (known) return { create: null }
  // Its bindings would let RabbitMQ's users write to that topic.
  if (services.metadata().topicsByName.has(topicName({ vhost, name }))) {
    throw new ApiError(
      400,
      'a topic has this name: to use it as the queue, declare the queue first',
    )
  }
  return { create: () => messaging.topology.declareQueue(actor, wanted) }
}

export function bindingPlanner({ messaging: { catalog, topology } }: Call): Planner {
  const idOf = (vhost: string, one: BindingDeclaration) =>
    JSON.stringify([vhost, one.source, one.destinationKind, one.destination, keyOf(one)])
  const all = catalog.vhosts().flatMap((vhost) => catalog.bindings(vhost))
  const known = new Set(all.map((binding) => idOf(binding.vhost, binding)))
  return ({ call: { actor }, fields, accepted }) => {
    const { vhost } = actor
    const [source, destination] = [fields.name('source'), fields.name('destination')]
    const destinationKind = fields.word('destination_type', ['queue', 'exchange'])
    const wanted = bindingOf({ source, destination, destinationKind }, fields)
    const existing = (kind: typeof destinationKind, name: string) => {
      // In a dry run the vhost may not exist; all have the same built-in exchanges.
      const isBuiltIn = kind === 'exchange' && name.startsWith(reservedPrefix)
      const type =
        catalog[kind](isBuiltIn ? defaultVhost : vhost, name)?.type ??
        accepted(kind).get(name)?.text('type', '')
      if (type === undefined) throw new ApiError(404, `${kind} '${name}' does not exist`)
      return type
    }
    checkBinding(wanted, existing('exchange', source) === 'headers' ? 'headers' : undefined)
    existing(destinationKind, destination)
    return { create: known.has(idOf(vhost, wanted)) ? null : () => topology.bind(actor, wanted) }
  }
}

export const planPolicy: Planner = ({ call: { actor, messaging }, name, fields, accepted }) => {
  const { catalog, topology } = messaging
  const given = policyOf(name, fields)
  const { definition, remarks } = supportedPart(given.definition)
  const wanted = { ...given, definition }
  checkPolicy(wanted)
  const known = catalog.policies(actor.vhost).find((policy) => policy.name === name)
  if (known !== undefined) {
    const keys = ['pattern', 'applyTo', 'priority'] as const
    const isSame =
      keys.every((key) => known[key] === wanted[key]) && sameTable(known.definition, definition)
    if (isSame) return { create: null, remarks }
    throw new ApiError(400, 'a different policy has this name')
  }
  const policy = {
    ...wanted,
    vhost: actor.vhost,
    matches: matcherOf(wanted.pattern),
    ttlSinceMs: 0,
  }
  const others = catalog.queues(actor.vhost).filter((queue) => !accepted('queue').has(queue.name))
  const other = others.find((queue) => winnerFor(queue, [policy], queue.policy) === policy)
  if (other) remarks.push(`it also applies to queues that are not in the file, as '${other.name}'`)
  return { create: () => topology.putPolicy(actor, wanted), remarks }
}
