// The bindings of a headers exchange, indexed by the headers that they ask for, so that a message
// is compared only with those that it may match. Pure.

import type { FieldTable, FieldValue } from '@samsa/proto/amqp/field-table'
import { sameValue, textOf, valueToJson } from '@samsa/proto/amqp/field-values'
import { SetMap } from '../../../runtime/set-map.ts'
import { argumentsBytesMax } from '../topology/limits.ts'

/** Of bindings that ask for no header, and so match every message. */
const always = ''

export class HeaderIndex<Binding extends { readonly arguments: FieldTable }> {
  readonly #candidates = new SetMap<Binding>()

  /** A headers exchange ignores routing keys. */
  add(_routingKey: string, binding: Binding): void {
    const keys = keysOf(binding.arguments)
    const countOf = (key: string) => this.#candidates.get(key).size
    // If all headers must match, the rarest is enough to find the binding.
    const chosen = isAny(binding.arguments)
      ? keys
      : [keys.toSorted((a, b) => countOf(a) - countOf(b))[0] ?? always]
    for (const key of chosen) this.#candidates.add(key, binding)
  }

  delete(_routingKey: string, binding: Binding): void {
    for (const key of [always, ...keysOf(binding.arguments)]) this.#candidates.delete(key, binding)
  }

  match(headers: FieldTable): Binding[] {
    const found = new Set(this.#candidates.get(always))
    for (const [name, field] of headers) {
      for (const binding of this.#candidates.get(nameKey(name))) found.add(binding)
      for (const binding of this.#candidates.get(keyOf(name, field))) found.add(binding)
    }
    return [...found].filter((binding) => matchesHeaders(binding.arguments, headers))
  }
}

export function matchesHeaders(expected: FieldTable, headers: FieldTable): boolean {
  const fits = ([name, field]: [string, FieldValue]) =>
    field.type === 'V' ? headers.has(name) : sameValue(field, headers.get(name))
  return isAny(expected) ? conditionsOf(expected).some(fits) : conditionsOf(expected).every(fits)
}

function modeOf(expected: FieldTable): string {
  return textOf(expected.get('x-match')) ?? 'all'
}

function isAny(expected: FieldTable): boolean {
  return modeOf(expected).startsWith('any')
}

function conditionsOf(expected: FieldTable): [string, FieldValue][] {
  const withX = modeOf(expected).endsWith('-with-x')
  return [...expected].filter(([name]) => !name.startsWith('x-') || (withX && name !== 'x-match'))
}

function keysOf(expected: FieldTable): string[] {
  return conditionsOf(expected).map(([name, field]) => keyOf(name, field))
}

function nameKey(name: string): string {
  return `${name}=`
}

/** Values that `sameValue` finds equal have the same key. Tables and arrays go by their name. */
function keyOf(name: string, field: FieldValue): string {
  const isLong = Buffer.isBuffer(field.value) && field.value.length > argumentsBytesMax
  if (isLong || 'VFA'.includes(field.type)) return nameKey(name)
  return `${name}=${JSON.stringify(valueToJson(field))}`
}
