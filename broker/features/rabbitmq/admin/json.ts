// Queues, exchanges, bindings and policies to and from RabbitMQ's JSON, which is the same in
// requests, lists and definitions.json. Pure.

import { anyObject, flag, integers, objectOf, text, type ValuesOf } from '@samsa/base/json-shape'
import { tableFromJson, tableToJson } from '@samsa/proto/amqp/field-values'
import type { BindingInfo } from '@samsa/proto/kafka/management'
import type {
  BindingDeclaration,
  Exchange,
  ExchangeDeclaration,
  Policy,
  PolicyDeclaration,
  Queue,
  QueueDeclaration,
} from '../topology/model.ts'
import { ApiError } from './errors.ts'
import { parsed, shortText } from './shapes.ts'

const declaration = { durable: flag, auto_delete: flag, arguments: anyObject }
const queueShape = objectOf({}, { ...declaration, exclusive: flag })
const exchangeShape = objectOf({}, { ...declaration, type: shortText, internal: flag })
const bindingShape = objectOf({}, { routing_key: shortText, arguments: anyObject })
const policyShape = objectOf(
  { pattern: text },
  { 'apply-to': shortText, priority: integers(-(2 ** 31), 2 ** 31 - 1), definition: anyObject },
)

function declarationOf(name: string, body: Partial<ValuesOf<typeof declaration>>) {
  if (name === '') throw new ApiError(400, 'name must not be empty')
  const { durable = false, auto_delete = false, arguments: table = {} } = body
  return { name, isDurable: durable, isAutoDelete: auto_delete, arguments: tableFromJson(table) }
}

export function declarationJson(declared: Queue | Exchange) {
  const { name, vhost, type, isDurable: durable, isAutoDelete: auto_delete } = declared
  return { name, vhost, type, durable, auto_delete, arguments: tableToJson(declared.arguments) }
}

export function queueOf(name: string, json: unknown): QueueDeclaration {
  const body = parsed(queueShape, json)
  if (body.exclusive) {
    throw new ApiError(400, 'an exclusive queue needs a connection: declare it by AMQP')
  }
  return { ...declarationOf(name, body), isExclusive: false }
}

export function exchangeOf(name: string, json: unknown): ExchangeDeclaration {
  const { type = 'direct', internal = false, ...body } = parsed(exchangeShape, json)
  return { ...declarationOf(name, body), type, isInternal: internal }
}

export function exchangeJson(exchange: Exchange) {
  return { ...declarationJson(exchange), internal: exchange.isInternal }
}

export type BindingEnds = Pick<BindingDeclaration, 'source' | 'destination' | 'destinationKind'>

export function bindingOf(ends: BindingEnds, json: unknown): BindingDeclaration {
  const { routing_key = '', arguments: table = {} } = parsed(bindingShape, json)
  return { ...ends, routingKey: routing_key, arguments: tableFromJson(table) }
}

export function bindingJson(binding: BindingDeclaration & { vhost: string }): BindingInfo {
  const { vhost, source, destination } = binding
  return {
    vhost,
    source,
    destination,
    destination_type: binding.destinationKind,
    routing_key: binding.routingKey,
    arguments: tableToJson(binding.arguments),
  }
}

export function policyOf(name: string, json: unknown): PolicyDeclaration {
  const body = parsed(policyShape, json)
  const { pattern, 'apply-to': applyTo = 'all', priority = 0, definition = {} } = body
  return { name, pattern, applyTo, priority, definition: tableFromJson(definition) }
}

export function policyJson({ vhost, name, pattern, applyTo, priority, definition }: Policy) {
  return {
    vhost,
    name,
    pattern,
    'apply-to': applyTo,
    priority,
    definition: tableToJson(definition),
  }
}
