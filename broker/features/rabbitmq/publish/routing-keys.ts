// The routing keys of a message: its own, and those of the headers CC and BCC. Pure.

import { textOf } from '@samsa/proto/amqp/field-values'
import type { Message } from '@samsa/proto/amqp/message'

export function routingKeysOf(message: Message): string[] {
  if (message.properties.headers === undefined) return [message.routingKey]
  return [message.routingKey, ...keysIn(message, 'CC'), ...keysIn(message, 'BCC')]
}

export function keysIn({ properties }: Message, header: 'CC' | 'BCC'): string[] {
  const field = properties.headers?.get(header)
  return field?.type === 'A' ? field.value.flatMap((item) => textOf(item) ?? []) : []
}
