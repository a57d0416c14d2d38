// Queues, exchanges, bindings and policies to and from RabbitMQ's JSON, which is the same in
// requests, lists and definitions.json. Pure.

import { tableToJson } from '@samsa/proto/amqp/field-values'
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
import type { Fields } from './fields.ts'

function declarationOf(name: string, fields: Fields) {
  if (name === '') throw new ApiError(400, 'name must not be empty')
  return {
    name,
    isDurable: fields.flag('durable', false),
    isAutoDelete: fields.flag('auto_delete', false),
    arguments: fields.table('arguments'),
  }
}

export function declarationJson(declared: Queue | Exchange) {
  const { name, vhost, type, isDurable: durable, isAutoDelete: auto_delete } = declared
  return { name, vhost, type, durable, auto_delete, arguments: tableToJson(declared.arguments) }
}

export function queueOf(name: string, fields: Fields): QueueDeclaration {
  if (fields.flag('exclusive', false)) {
    throw new ApiError(400, 'an exclusive queue needs a connection: declare it by AMQP')
  }
  return { ...declarationOf(name, fields), isExclusive: false }
}

export function exchangeOf(name: string, fields: Fields): ExchangeDeclaration {
  const isInternal = fields.flag('internal', false)
  return { ...declarationOf(name, fields), type: fields.name('type', 'direct'), isInternal }
}

export function exchangeJson(exchange: Exchange) {
  return { ...declarationJson(exchange), internal: exchange.isInternal }
}

export type BindingEnds = Pick<BindingDeclaration, 'source' | 'destination' | 'destinationKind'>

export function bindingOf(ends: BindingEnds, fields: Fields): BindingDeclaration {
  return {
    ...ends,
    routingKey: fields.name('routing_key', ''),
    arguments: fields.table('arguments'),
  }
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

export function policyOf(name: string, fields: Fields): PolicyDeclaration {
  return {
    name,
    pattern: fields.text('pattern'),
    applyTo: fields.name('apply-to', 'all'),
    priority: fields.integer('priority', { min: -(2 ** 31), max: 2 ** 31 - 1, byDefault: 0 }),
    definition: fields.table('definition'),
  }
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
