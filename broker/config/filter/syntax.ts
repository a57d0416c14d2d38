// A parsed filter on headers (share.filter of a group). queues/filter applies it to records.

export interface FilterSyntax {
  /** Names of the headers that the filter uses; conditions name them by index in this list. */
  readonly headers: readonly string[]
  readonly condition: Condition
}

export type Condition =
  | { readonly kind: 'all' | 'any'; readonly of: readonly Condition[] }
  | { readonly kind: 'not'; readonly of: Condition }
  | { readonly kind: 'missing'; readonly header: number }
  | {
      readonly kind: 'compare'
      readonly header: number
      readonly by: Comparison
      readonly value: Value
    }
  | {
      readonly kind: 'like'
      readonly header: number
      readonly pattern: string
      readonly escape: string | null
    }
  | { readonly kind: 'matches'; readonly header: number; readonly pattern: string }

export type Comparison = '=' | '<>' | '<' | '<=' | '>' | '>='

/**
 * A string is compared with the header's text, a number with its value parsed as a number. Numbers
 * keep their digits, which a double may not hold.
 */
export type Value = string | { readonly number: string }
