// Tries a definition of another cluster before it is stored: every broker's catalog must be able to
// read what the metadata has.

import type { Definition } from '@samsa/controller/topology/definitions'
import { decodeTable } from '@samsa/proto/amqp/field-table'
import { bindingOf, exchangeOf, policyOf, queueOf } from './effective.ts'
import { keyMatchersOf } from './user-settings.ts'

/** Throws for one that this release cannot read. */
export function checkForeign(definition: Definition): void {
  if (definition.type === 'queue') queueOf(definition, null)
  else if (definition.type === 'exchange') exchangeOf(definition)
  else if (definition.type === 'binding') bindingOf(definition)
  else if (definition.type === 'policy') policyOf(definition)
  else if (definition.type === 'userSetting') keyMatchersOf(definition)
  else decodeTable(definition.arguments)
}
