// The row of ../methods.ts that concerns tables.

import { boolean, nullable, struct } from '@samsa/proto/wire/types'
import { outcome, repeatable, singleArgument } from '../method-codecs.ts'
import type { Outcome } from '../requests.ts'
import { type Table, tableFields } from './fields.ts'

export interface TableSwapped extends Outcome {
  readonly isSwapped: boolean
  /** As it is now. */
  readonly table: Table | null
}

export const tableMethods = {
  /** Replaces the table if that still has the id and the version of the request. */
  swapTable: repeatable<[Table], TableSwapped>(
    singleArgument<Table>(struct(tableFields)),
    struct({ ...outcome, isSwapped: boolean, table: nullable(struct(tableFields)) }),
  ),
}
