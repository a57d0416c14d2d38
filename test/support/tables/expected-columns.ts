// The columns that the guide promises for the versions of a schema, and a row's values in them.
// Independent of the broker's code.

import type { RowField, RowType, StructType } from '@samsa/proto/schema/rows'
import { type PlainRow, plainValue } from './engines.ts'

const identityOf = ({ number, aliases, name }: RowField) => number ?? aliases?.at(-1) ?? name

function innerOf(type: RowType): RowType {
  if (typeof type === 'string' || type.type === 'struct') return type
  return innerOf(type.type === 'list' ? type.element : type.value)
}

/** Those of one struct. */
export class ExpectedColumns {
  readonly #columns = new Map<string, { field: string; name: string; inner: ExpectedColumns }>()

  /** In the order of the versions. */
  add({ fields }: StructType): void {
    for (const field of fields) {
      const before = this.#columns.get(identityOf(field))
      const name = before?.field === field.name ? before.name : this.#freeName(field.name)
      const [inner, type] = [before?.inner ?? new ExpectedColumns(), innerOf(field.type)]
      this.#columns.set(identityOf(field), { field: field.name, name, inner })
      if (typeof type !== 'string' && type.type === 'struct') inner.add(type)
    }
  }

  rowOf({ fields }: StructType, values: readonly unknown[]): PlainRow {
    const entries = this.#columns.entries().map(([identity, { name, inner }]) => {
      const at = fields.findIndex((field) => identityOf(field) === identity)
      const field = fields[at]
      return [name, field ? inner.#valueOf(field.type, values[at]) : null]
    })
    return Object.fromEntries(entries)
  }

  #valueOf(type: RowType, value: unknown): unknown {
    if (value === null) return null
    if (typeof type === 'string') return plainValue(type, value)
    const items = value as unknown[][]
    if (type.type === 'struct') return this.rowOf(type, items)
    if (type.type === 'list') return items.map((item) => this.#valueOf(type.element, item))
    return items.map(([key, item]) => [plainValue(type.key, key), this.#valueOf(type.value, item)])
  }

  #freeName(field: string): string {
    const name = field.replaceAll('.', '_')
    const taken = ['__proto__', ...this.#columns.values().map((one) => one.name)]
    return taken.includes(name) ? `${name}_2` : name
  }
}
