// Describes a change of a stored definition for the audit log. Pure.

import type { Definition } from '@samsa/controller/topology/definitions'
import { decodeTable } from '@samsa/proto/amqp/field-table'
import { tableToJson } from '@samsa/proto/amqp/field-values'
import { resourceName } from './names.ts'

export function auditFields(definition: Definition): { resource: string; change: string } {
  const { type, vhost, name } = definition
  const table = JSON.stringify(tableToJson(decodeTable(definition.arguments)))
  if (type === 'vhost') return { resource: `VHOST:${vhost}`, change: type }
  if (type === 'policy') {
    return {
      resource: `VHOST:${vhost}`,
      change: `policy '${name}' for '${definition.pattern}' ${table}`,
    }
  }
  if (type === 'userSetting') {
    const { kind, key, user } = definition
    return { resource: `VHOST:${vhost}`, change: `${kind} '${key}' of user '${user}' ${table}` }
  }
  if (type !== 'binding') {
    return { resource: `TOPIC:${resourceName({ kind: type, vhost, name })}`, change: table }
  }
  const { source, destination, routingKey } = definition
  return {
    resource: `TOPIC:${resourceName({ kind: 'exchange', vhost, name: source })}`,
    change: `to '${destination}' by '${routingKey}' ${table}`,
  }
}
