// The routes of exchanges and bindings.

import { objectOf, text } from '@samsa/base/json-shape'
import { emptyTable } from '@samsa/proto/amqp/field-table'
import { tableToJson } from '@samsa/proto/amqp/field-values'
import { described } from '../errors.ts'
import type { BindingDeclaration, Exchange } from '../topology/model.ts'
import { digestOf } from '../topology/names.ts'
import { api, type Call, isSet, putResponse, Response, type Routes, vhostsOf } from './call.ts'
import { ApiError, found } from './errors.ts'
import { type BindingEnds, bindingJson, bindingOf, exchangeJson, exchangeOf } from './json.ts'
import { listed } from './lists.ts'
import { visibleQueue } from './queues.ts'
import { parsed } from './shapes.ts'

const unbindShape = objectOf({}, { properties_key: text })

export const exchangeRoutes: Routes = {
  'GET exchanges/:vhost?': (call) => listed(call, visibleExchanges(call).map(exchangeView)),
  'GET exchanges/:vhost/:name': (call, name) => exchangeView(visibleExchange(call, name)),
  'PUT exchanges/:vhost/:name': async (call, name) => {
    const { actor, messaging } = call
    const hasExisted = messaging.catalog.exchange(actor.vhost, name) !== undefined
    await messaging.topology.declareExchange(actor, exchangeOf(name, call.body()))
    return putResponse(hasExisted)
  },
  'DELETE exchanges/:vhost/:name': async (call, inPath) => {
    const { name } = visibleExchange(call, inPath)
    const ifUnused = isSet(call, 'if-unused')
    await call.messaging.topology.deleteExchange(call.actor, name, { ifUnused })
  },
  'GET bindings/:vhost?': (call) => bindings(call, {}).map(bindingView),
  'GET exchanges/:vhost/:name/bindings/source': (call, name) =>
    bindings(call, { source: visibleExchange(call, name).name }).map(bindingView),
  'GET exchanges/:vhost/:name/bindings/destination': (call, name) => {
    const destination = visibleExchange(call, name).name
    return bindings(call, { destination, destinationKind: 'exchange' }).map(bindingView)
  },
  'GET queues/:vhost/:name/bindings': (call, name) => {
    const destination = visibleQueue(call, name).name
    return bindings(call, { destination, destinationKind: 'queue' }).map(bindingView)
  },
  ...bindingRoutes('queue'),
  ...bindingRoutes('exchange'),
}

function bindingRoutes(destinationKind: BindingEnds['destinationKind']): Routes {
  const path = `bindings/:vhost/e/:source/${destinationKind[0]}/:destination`
  const endsOf = ([source = '', destination = '']: string[]) => {
    return { source: exchangeName(source), destination, destinationKind }
  }
  const one = (call: Call, names: string[]) => {
    const all = bindings(call, endsOf(names))
    const key = names[2] ?? ''
    // Tools make the key of a binding without arguments themselves, and escape it in their own way.
    const isNamed = ({ routingKey, arguments: table }: Listed) =>
      table.size === 0 && routingKey === unescaped(key)
    return found(all.find((binding) => keyOf(binding) === key) ?? all.find(isNamed), 'such binding')
  }
  const unbind = async (call: Call, source = '', destination = '', inPath = '') => {
    // AMQPStorm escapes no key, so its path ends at a `#`. Its body has the whole key.
    const { properties_key: key = inPath } = parsed(unbindShape, call.body())
    if (key === '') throw new ApiError(400, "the path must end with the binding's properties_key")
    await call.messaging.topology.unbind(call.actor, one(call, [source, destination, key]))
  }
  return {
    [`GET ${path}`]: (call, ...names) => bindings(call, endsOf(names)).map(bindingView),
    [`POST ${path}`]: async (call, ...names) => {
      const binding = bindingOf(endsOf(names), call.body())
      await call.messaging.topology.bind(call.actor, binding)
      const location = [binding.destination, keyOf(binding)].map(encodeURIComponent).join('/')
      return new Response(201, undefined, location)
    },
    [`GET ${path}/:key`]: (call, ...names) => bindingView(one(call, names)),
    [`DELETE ${path}`]: unbind,
    [`DELETE ${path}/:key`]: unbind,
  }
}

function unescaped(key: string): string {
  const bytesOf = (run: string) => Buffer.from(run.replaceAll('%', ''), 'hex')
  return key.replace(/(?:%[\da-f]{2})+/gi, (run) => bytesOf(run).toString())
}

export function exchangeName(inPath: string): string {
  return inPath === 'amq.default' ? '' : inPath
}

export function visibleExchanges(call: Call): Exchange[] {
  const { catalog, rights } = call.messaging
  const all = vhostsOf(call).flatMap((vhost) => catalog.exchanges(vhost))
  return all.filter((exchange) => rights.may(call.actor, 'describe', exchange))
}

function visibleExchange({ actor, messaging }: Call, name: string): Exchange {
  const named = { kind: 'exchange', vhost: actor.vhost, name: exchangeName(name) } as const
  messaging.rights.check(actor, 'describe', named, api)
  return found(messaging.catalog.exchange(actor.vhost, named.name), described(named))
}

function exchangeView(exchange: Exchange) {
  return { ...exchangeJson(exchange), policy: exchange.policy?.name }
}

type Listed = BindingDeclaration & { readonly vhost: string }

/** With those of the default exchange, and only those whose ends the caller may see. */
function bindings(call: Call, ends: Partial<BindingEnds>): Listed[] {
  const { catalog, rights } = call.messaging
  const implicit = { source: '', destinationKind: 'queue', arguments: emptyTable } as const
  const all = vhostsOf(call).flatMap((vhost): Listed[] => [
    ...catalog.queues(vhost).map(({ name }) => {
      return { ...implicit, vhost, destination: name, routingKey: name }
    }),
    ...catalog.bindings(vhost),
  ])
  return all.filter(
    ({ vhost, source, destination, destinationKind: kind }) =>
      source === (ends.source ?? source) &&
      destination === (ends.destination ?? destination) &&
      kind === (ends.destinationKind ?? kind) &&
      rights.may(call.actor, 'describe', { kind, vhost, name: destination }) &&
      (source === '' ||
        rights.may(call.actor, 'describe', { kind: 'exchange', vhost, name: source })),
  )
}

function bindingView(binding: Listed) {
  return { ...bindingJson(binding), properties_key: keyOf(binding) }
}

/** Tells apart the bindings between the same ends. */
export function keyOf({ routingKey, arguments: table }: BindingDeclaration): string {
  const key = encodeURIComponent(routingKey).replaceAll('~', '%7E')
  if (table.size === 0) return key || '~'
  const entries = Object.entries(tableToJson(table)).map((entry) => JSON.stringify(entry))
  return `${key}~${digestOf(entries.toSorted().join())}`
}
