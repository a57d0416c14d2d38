// The rows of ../methods.ts that concern tables.

import { boolean, nullable, struct } from '@samsa/proto/wire/types'
import { noArguments, outcome, repeatable, singleArgument } from '../method-codecs.ts'
import type { Outcome } from '../requests.ts'
import { type Table, tableFields } from './fields.ts'

export interface TableSwapped {
  readonly isSwapped: boolean
  /** As it is now. */
  readonly table: Table | null
}

export const tableMethods = {
  /** Replaces the table if that still has the id and the version of the request. */
  swapTable: repeatable<[Table], TableSwapped>(
    singleArgument<Table>(struct(tableFields)),
    struct({ isSwapped: boolean, table: nullable(struct(tableFields)) }),
  ),
  /** Does nothing if the cluster has one. */
  createCatalogSecret: repeatable<[], Outcome>(noArguments, struct(outcome)),
}
