// The kinds of resources that declare a definition, and the keys by which they find each other.

import { clusterKeyOf } from '../cluster-ref.ts'
import { exchangeRow } from './exchange.ts'
import { policyRow } from './policy.ts'
import { queueRow } from './queue.ts'
import type { DefinitionResource, Identity, Row } from './row.ts'
import { schemaRow } from './schema.ts'

export const rows: readonly Row[] = [queueRow, exchangeRow, policyRow, schemaRow]

function keyIn(resource: DefinitionResource, { noun, vhost, name }: Identity): string {
  return JSON.stringify([clusterKeyOf(resource), noun, vhost, name])
}

/** The same for all resources that declare one definition of one cluster. */
export function claimKey(row: Row, resource: DefinitionResource): string {
  return keyIn(resource, row.identity(resource))
}

export function neededKeys(row: Row, resource: DefinitionResource): string[] {
  return row.needs(resource).map((one) => keyIn(resource, one))
}
