// What is left of an imported policy without the keys that Samsa lacks. It must apply to the same
// queues as in RabbitMQ, or its limits, or another policy's, would drop messages there. Pure.

import type { FieldTable } from '@samsa/proto/amqp/field-table'
import { textField } from '@samsa/proto/amqp/field-values'
import { policyRules } from '../topology/arguments.ts'

/** A type of queue passes over a policy with such `keys`, and so it does with the `hint`. */
const standIns = [
  {
    type: 'classic',
    keys: 'target-group-size$',
    hint: ['dead-letter-strategy', 'at-least-once'],
  },
  { type: 'quorum', keys: 'ha-|max-priority$', hint: ['queue-mode', 'default'] },
] as const

export function supportedPart(declared: FieldTable) {
  const dropped = [...declared.keys()].filter((key) => !policyRules.has(key))
  const definition = new Map([...declared].filter(([key]) => policyRules.has(key)))
  const remarks = dropped.length === 0 ? [] : [`without ${dropped.join(', ')}: not supported`]
  for (const { type, keys, hint } of standIns) {
    const [key, value] = hint
    if (definition.has(key) || !dropped.some((one) => new RegExp(`^(${keys})`).test(one))) continue
    definition.set(key, textField(value))
    remarks.push(`with ${key}, so that ${type} queues still pass it over`)
  }
  // It still hides other policies, by a hint that all queues take.
  if (definition.size === 0) definition.set('queue-leader-locator', textField('client-local'))
  return { definition, remarks }
}
