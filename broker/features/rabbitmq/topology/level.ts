// The definitions that need samsa.queue.version 2. An earlier broker would take a stream for a
// queue and a consistent hash for a direct exchange, apply a policy to other queues, and
// cannot read a user's settings. Pure.

import type { Definition } from '@samsa/controller/topology/definitions'
import { decodeTable } from '@samsa/proto/amqp/field-table'
import { textOf } from '@samsa/proto/amqp/field-values'
import { hashType, streamKeys } from './arguments.ts'
import { queueType, routingOf } from './declarations.ts'
import { isOperatorPolicy } from './policies.ts'
import { limitNames } from './vhost-settings.ts'

export function levelOf(definition: Definition): 1 | 2 {
  return isOfSecondLevel(definition) ? 2 : 1
}

function isOfSecondLevel(definition: Definition): boolean {
  if (definition.type === 'binding') return false
  if (definition.type === 'userSetting') return true
  const table = decodeTable(definition.arguments)
  if (definition.type === 'queue') return queueType(table) === 'stream'
  if (definition.type === 'exchange') return routingOf(definition.exchangeType, table) === hashType
  if (definition.type === 'vhost') {
    const isEnforced = [...limitNames, 'protected_from_deletion'].some((key) => table.has(key))
    return isEnforced || textOf(table.get('default_queue_type')) === 'stream'
  }
  const isOfStreams = definition.applyTo === 'streams' || streamKeys.some((key) => table.has(key))
  return isOfStreams || isOperatorPolicy(definition.name)
}
