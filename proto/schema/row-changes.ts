// Finds the changes between versions of a schema that the columns of a table cannot follow. Pure.

import { type RowField, type RowType, type StructType, widerOf } from './rows.ts'

export interface RowChanges {
  /** Each is "PATH: what has changed, and the fix". */
  readonly problems: string[]
  /** The parts of the new types that this version or a later one has; only for the next call. */
  readonly settled: number[]
}

/**
 * Call it for each older version, the latest first, with the `settled` of the call before. A field
 * is judged only by the latest version that has it, since older ones may conflict with each other.
 */
export function rowChanges(
  types: readonly StructType[],
  older: readonly StructType[],
  settledBefore: readonly number[] = [],
): RowChanges {
  const settled = new Set(settledBefore)
  const problems = new Set<string>()
  let count = 0

  /** A version with several types of records may have several `matches` for a field. */
  function visit(type: RowType, matches: readonly RowType[], path: string, fix: string): void {
    const id = count++
    const fitting = matches.filter((one) => canFollow(one, type))
    const [match] = matches
    if (match !== undefined && !settled.has(id)) {
      settled.add(id)
      if (fitting.length === 0) {
        problems.add(`${path}: ${nameOf(match)} cannot become ${nameOf(type)}: ${fix}`)
      }
    }
    if (typeof type === 'string') return
    if (type.type !== 'struct') {
      visit(memberOf(type), fitting.map(memberOf), `${path}[]`, fix)
      return
    }
    const finders = (fitting as StructType[]).map((one) => finderIn(one, type))
    for (const field of type.fields) {
      visit(
        field.type,
        finders.flatMap((find) => find(field)?.type ?? []),
        path === '' ? field.name : `${path}.${field.name}`,
        `add a field with a new ${field.number === undefined ? 'name' : 'number'} instead`,
      )
    }
  }

  for (const type of types) visit(type, older, '', '')
  return { problems: [...problems], settled: [...settled] }
}

/** Finds the earlier form of a field of `struct`. Two numbered fields match only by number. */
function finderIn(older: StructType, struct: StructType) {
  const byName = new Map(older.fields.map((one) => [one.name, one]))
  const byNumber = new Map(older.fields.map((one) => [one.number, one]))
  const names = new Set(struct.fields.map(({ name }) => name))
  return ({ name, number, aliases = [] }: RowField): RowField | undefined => {
    if (number !== undefined && !byNumber.has(undefined)) return byNumber.get(number)
    const alias = aliases.find((one) => byName.has(one) && !names.has(one))
    return byName.get(name) ?? (alias === undefined ? undefined : byName.get(alias))
  }
}

/** Whatever their members. */
function canFollow(older: RowType, type: RowType): boolean {
  if (typeof older === 'string' && typeof type === 'string') {
    return widerOf(older, type) !== undefined
  }
  return nameOf(older) === nameOf(type)
}

function nameOf(type: RowType): string {
  if (typeof type === 'string') return type
  return type.type === 'map' ? `map with ${type.key} keys` : type.type
}

/** Of a list or a map. */
function memberOf(type: RowType): RowType {
  if (typeof type === 'string' || type.type === 'struct') return type
  return type.type === 'list' ? type.element : type.value
}
