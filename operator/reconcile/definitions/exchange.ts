// The row of KafkaExchange. Clients bind to an exchange, too, so of its bindings only those are
// removed that the status has as the resource's own.

import { path } from '@samsa/kafka-client/schema-registry/registry'
import type { BindingInfo } from '@samsa/proto/kafka/management'
import { unlessAbsent } from '../../cluster/api-requests.ts'
import { kinds } from '../../kube/objects.ts'
import {
  type KafkaExchange,
  kafkaExchange,
  ownBindingsMax,
} from '../../resources/kafka-exchange.ts'
import { bad, type Finding, good } from '../../status/conditions.ts'
import { isOwnName, isOwnTopic, isOwnVhost, type Tenant } from '../tenant-limits.ts'
import { canonical } from '../write-status.ts'
import { adoptedOf, created, differenceOf, isEmpty, recreated, type Table } from './declaration.ts'
import { attempt, management, reconcileVhost } from './requests.ts'
import type { Outcome, Pass, Row } from './row.ts'

type Binding = NonNullable<KafkaExchange['spec']['bindings']>[number]

interface ExchangeInfo {
  readonly type: string
  readonly durable: boolean
  readonly auto_delete: boolean
  readonly internal: boolean
  readonly arguments: Table
}

const nameOf = ({ spec, metadata }: KafkaExchange) => spec.name ?? metadata.name
const urlOf = (one: KafkaExchange) => path`/api/exchanges/${one.spec.vhost}/${nameOf(one)}`
/** Such exchanges come with each vhost, and cannot be deleted. */
const isBuiltIn = (one: KafkaExchange) => nameOf(one).startsWith('amq.')
const typeOf = ({ destinationType }: Binding) => destinationType ?? 'queue'

export const exchangeRow: Row<KafkaExchange> = {
  kind: kinds.kafkaExchange,
  definition: kafkaExchange,
  identity: (one) => ({ noun: 'exchange', vhost: one.spec.vhost, name: nameOf(one) }),
  needs: ({ spec: { vhost, bindings = [] } }) =>
    bindings.map((one) => ({ noun: typeOf(one), vhost, name: one.destination })),
  isWithin: (tenant, one) =>
    one.spec.vhost === '/' ? isOwnName(tenant, nameOf(one)) : isOwnVhost(tenant, one.spec.vhost),
  foreign,
  keep,

  async remove(pass, exchange) {
    if ((await management.find(pass, urlOf(exchange))) === null) return null
    if (isBuiltIn(exchange)) {
      await pass.announce(`the bindings of this resource from ${pass.what}`)
      const present = await presentBindings(pass, exchange)
      for (const one of exchange.status?.bindings ?? []) await unbind(pass, exchange, one, present)
      return null
    }
    await pass.announce(`${pass.what} with its bindings`)
    await management.remove(pass, urlOf(exchange))
    return null
  },
}

function foreign(tenant: Tenant, { spec }: KafkaExchange): string[] {
  if (spec.vhost !== '/') return []
  const isOwn = (name: unknown) => typeof name === 'string' && isOwnName(tenant, name)
  const alternate = spec.arguments?.['alternate-exchange']
  const others = (spec.bindings ?? []).filter((one) =>
    typeOf(one) === 'queue' ? !isOwnTopic(tenant, one.destination) : !isOwn(one.destination),
  )
  return [
    ...others.map((one) => `a binding to the ${typeOf(one)} ${one.destination}`),
    ...(alternate === undefined || isOwn(alternate)
      ? []
      : [`alternate-exchange=${JSON.stringify(alternate)}`]),
  ]
}

async function keep(
  pass: Pass,
  exchange: KafkaExchange,
  predecessor: KafkaExchange | undefined,
): Promise<Outcome<KafkaExchange>> {
  const { spec, status: before = {} } = exchange
  const { arguments: named = {} } = spec
  const isKnown = before.name !== undefined
  const found = await management.find<ExchangeInfo>(pass, urlOf(exchange))
  const present = found ?? (await declare(pass, exchange))
  const { type, durable, auto_delete: autoDelete, internal, arguments: has } = present
  const adopted = adoptedOf(has, named, { isKnown, adopted: before.adoptedArguments })
  const difference = differenceOf(
    pass.what,
    { ...has, type, durable, autoDelete, internal },
    {
      ...adopted,
      ...named,
      type: spec.type ?? type,
      durable: spec.durable ?? durable,
      autoDelete: spec.autoDelete ?? autoDelete,
      internal: spec.internal ?? internal,
    },
  )
  if (difference !== null) return { finding: difference }
  const own = new Map((predecessor?.status ?? before).bindings?.map((one) => [keyOf(one), one]))
  const finding = await attempt(pass, reconcileBindings(pass, exchange, own))
  const status = {
    name: nameOf(exchange),
    type,
    ...(!isEmpty(adopted) && { adoptedArguments: adopted }),
    ...(own.size > 0 && { bindings: [...own.values()].slice(-ownBindingsMax) }),
  }
  const isLost = isKnown && found === null && !autoDelete
  return { finding, status, loss: isLost ? recreated('Exchange', pass.what) : null }
}

async function declare(pass: Pass, exchange: KafkaExchange): Promise<ExchangeInfo> {
  const { spec, status } = exchange
  await reconcileVhost(pass, spec.vhost)
  const builtIn =
    isBuiltIn(exchange) && (await management.find<ExchangeInfo>(pass, urlOf(exchange)))
  if (builtIn) return builtIn
  await management.call(pass, 'PUT', urlOf(exchange), {
    type: spec.type ?? status?.type ?? 'direct',
    durable: spec.durable ?? true,
    auto_delete: spec.autoDelete ?? false,
    internal: spec.internal ?? false,
    arguments: { ...status?.adoptedArguments, ...spec.arguments },
  })
  await pass.record(created('Exchange', pass.what))
  return await management.call(pass, 'GET', urlOf(exchange))
}

/** Updates `own` as it goes. */
async function reconcileBindings(pass: Pass, exchange: KafkaExchange, own: Map<string, Binding>) {
  const desired = new Map(exchange.spec.bindings?.map((one) => [keyOf(one), one]))
  if (desired.size + own.size === 0) return good('Ready')
  const present = await presentBindings(pass, exchange)
  for (const key of own.keys()) if (!present.has(key)) own.delete(key)
  const missing = new Set<string>()
  for (const [key, one] of desired) {
    if (present.has(key) || (await bind(pass, exchange, one))) own.set(key, one)
    else missing.add(`${typeOf(one)} ${one.destination}`)
  }
  // The old bindings stay until the new ones are there, so that no message is without a route.
  if (missing.size > 0) return notFound([...missing])
  for (const [key, one] of own) {
    if (desired.has(key)) continue
    const note = `deleting the binding ${JSON.stringify(one)} of ${pass.what}: it has left the spec`
    await pass.record({ type: 'Normal', reason: 'DeletingBinding', action: 'Delete', note })
    await unbind(pass, exchange, one, present)
    own.delete(key)
  }
  return good('Ready')
}

function notFound(destinations: readonly string[]): Finding {
  return bad('DestinationNotFound', `bindings wait for the ${destinations.join(', ')}`)
}

function keyOf(binding: Binding): string {
  const { destination, routingKey = '', arguments: table = {} } = binding
  return canonical([typeOf(binding), destination, routingKey, table])
}

/** The API's key of each binding, by `keyOf`. */
async function presentBindings(pass: Pass, exchange: KafkaExchange): Promise<Map<string, string>> {
  type Listed = BindingInfo & { readonly properties_key: string }
  const all = await management.call<Listed[]>(pass, 'GET', `${urlOf(exchange)}/bindings/source`)
  return new Map(
    all.map(({ destination_type: destinationType, routing_key: routingKey, ...rest }) => [
      keyOf({ ...rest, destinationType, routingKey }),
      rest.properties_key,
    ]),
  )
}

function endsOf(exchange: KafkaExchange, binding: Binding): string {
  const [{ vhost }, letter] = [exchange.spec, typeOf(binding).charAt(0)]
  return path`/api/bindings/${vhost}/e/${nameOf(exchange)}/${letter}/${binding.destination}`
}

/** False if the destination does not exist. */
async function bind(pass: Pass, exchange: KafkaExchange, binding: Binding): Promise<boolean> {
  const json = { routing_key: binding.routingKey, arguments: binding.arguments }
  const response = management.call(pass, 'POST', endsOf(exchange, binding), json)
  return (await response.then(() => true, unlessAbsent)) ?? false
}

async function unbind(
  pass: Pass,
  exchange: KafkaExchange,
  binding: Binding,
  present: ReadonlyMap<string, string>,
): Promise<void> {
  const key = present.get(keyOf(binding))
  if (key !== undefined) await management.remove(pass, endsOf(exchange, binding) + path`/${key}`)
}
