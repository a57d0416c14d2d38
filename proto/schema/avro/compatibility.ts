// Whether one Avro schema can read what another writes: the specification's schema resolution, with
// the verdicts of Apache Avro's Java library. Logical types and namespaces do not count, and
// neither does a default that a reader could not use. Pure.

import { below, type Problems, problem, problemUnless } from '../problems.ts'
import { hasUsableDefault } from './defaults.ts'
import { type EnumType, nameOf, type RecordType, shortName, type Type } from './types.ts'

/** What a type can read besides itself. */
const promotions: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
}

/** Results by the names of two records. */
type Known = Map<string, Problems>

export function compareAvro(reader: Type, writer: Type, known: Known = new Map()): Problems {
  if (writer.kind === 'union') {
    return writer.branches.flatMap((one) => compareAvro(reader, one, known))
  }
  if (reader.kind === 'union') {
    const candidates = reader.branches.filter((one) => matches(one, writer))
    const results = candidates.map((one) => compareAvro(one, writer, known))
    if (results.some((one) => one.length === 0)) return []
    return results[0] ?? problem(`the reader's union lacks the writer's ${described(writer)}`)
  }
  if (!matches(reader, writer)) {
    const fix = reader.kind === writer.kind ? `: give it the alias ${nameOf(writer)}` : ''
    return problem(
      `the reader's ${described(reader)} cannot read the writer's ${described(writer)}${fix}`,
    )
  }
  if ('items' in reader && 'items' in writer) {
    return below('[]', compareAvro(reader.items, writer.items, known))
  }
  if (reader.kind === 'record' && writer.kind === 'record') return records(reader, writer, known)
  if (reader.kind === 'enum' && writer.kind === 'enum') return enums(reader, writer)
  if (reader.kind === 'fixed' && writer.kind === 'fixed' && reader.size !== writer.size) {
    return problem(`the reader's size is ${reader.size}, the writer's ${writer.size}`)
  }
  return []
}

function matches(reader: Type, writer: Type): boolean {
  if (reader.kind !== writer.kind) return promotions[reader.kind]?.includes(writer.kind) ?? false
  if (!('name' in reader && 'name' in writer)) return true
  return shortName(reader.name) === shortName(writer.name) || reader.aliases.includes(writer.name)
}

function records(reader: RecordType, writer: RecordType, known: Known): Problems {
  const pair = JSON.stringify([reader.name, writer.name])
  const earlier = known.get(pair)
  if (earlier !== undefined) return earlier
  // Where a record contains itself, the outer comparison decides.
  known.set(pair, [])
  const written = new Map(writer.fields.map((one) => [one.name, one]))
  const problems = reader.fields.flatMap((field) => {
    const step = `.${field.name}`
    const [source, other] = [field.name, ...field.aliases].flatMap((one) => written.get(one) ?? [])
    if (source === undefined) {
      const need = field.default === undefined ? 'for it' : 'that fits its type'
      const text = `the writer lacks this field, so the reader needs a default ${need}`
      return below(step, problemUnless(hasUsableDefault(field), text))
    }
    if (other === undefined) return below(step, compareAvro(field.type, source.type, known))
    const text = `it matches both ${source.name} and ${other.name} of the writer: remove an alias`
    return below(step, problem(text))
  })
  known.set(pair, problems)
  return problems
}

function enums(reader: EnumType, writer: EnumType): Problems {
  const symbols = new Set(reader.symbols)
  const missing = writer.symbols.find((one) => !symbols.has(one))
  if (missing === undefined || reader.default !== undefined) return []
  return problem(`the reader's enum lacks the writer's symbol ${missing}, and has no default`)
}

function described(type: Type): string {
  return 'name' in type ? `${type.kind} ${type.name}` : type.kind
}
