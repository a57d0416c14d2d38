// Turns a message that a queue gives up into its dead letter, with RabbitMQ's headers. Pure.

import type { FieldValue } from '@samsa/proto/amqp/field-table'
import { integerOf, longField, textField, textOf } from '@samsa/proto/amqp/field-values'
import type { DeadMessage } from '../../../queues/push/types.ts'
import { keysIn } from './routing-keys.ts'
import type { Routed } from './stored.ts'

export interface Death {
  readonly queue: string
  readonly reason: DeadMessage['reason']
  readonly nowMs: number
}

export function deadLetterOf(
  message: Routed,
  death: Death,
  { exchange, routingKey }: { readonly exchange: string; readonly routingKey: string | null },
): Routed {
  const { queue, reason } = death
  const headers = new Map(message.properties.headers)
  headers.set('x-death', { type: 'A', value: deathsAfter(message, death) })
  for (const which of headers.has('x-first-death-queue') ? ['last'] : ['first', 'last']) {
    headers.set(`x-${which}-death-queue`, textField(queue))
    headers.set(`x-${which}-death-reason`, textField(reason))
    headers.set(`x-${which}-death-exchange`, textField(message.exchange))
  }
  if (routingKey !== null) for (const name of ['CC', 'BCC']) headers.delete(name)
  return {
    exchange,
    routingKey: routingKey ?? message.routingKey,
    properties: { ...message.properties, headers, expiration: undefined },
    body: message.body,
    path: reason === 'rejected' ? [] : [...(message.path ?? []), queue],
    // No consumer has seen the mark yet.
    isRepeat: message.isRepeat === true && (reason === 'expired' || reason === 'maxlen'),
  }
}

/** One table for each queue and reason, newest first. Those that a publisher sent count on. */
function deathsAfter(message: Routed, { queue, reason, nowMs }: Death): FieldValue[] {
  const { headers, expiration } = message.properties
  const provided = headers?.get('x-death')
  const deaths = provided?.type === 'A' ? provided.value.filter((one) => one.type === 'F') : []
  const same = deaths.find(
    ({ value }) => textOf(value.get('queue')) === queue && textOf(value.get('reason')) === reason,
  )
  const count = Math.min(integerOf(same?.value.get('count')) ?? 0, Number.MAX_SAFE_INTEGER - 1)
  const keys = [message.routingKey, ...keysIn(message, 'CC')]
  const table = new Map<string, FieldValue>([
    ['reason', textField(reason)],
    ['queue', textField(queue)],
    ['time', { type: 'T', value: BigInt(Math.floor(nowMs / 1000)) }],
    ['exchange', textField(message.exchange)],
    ['routing-keys', { type: 'A', value: keys.map(textField) }],
    ...(same?.value ?? []),
    ['count', longField(count + 1)],
  ])
  if (same === undefined && expiration !== undefined) {
    table.set('original-expiration', textField(expiration))
  }
  return [{ type: 'F', value: table }, ...deaths.filter((one) => one !== same)]
}
