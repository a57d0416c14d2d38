// Random Avro schemas, some of them invalid, and our answers in the form of AvroVerdicts.java.

import { AvroSchema } from '@samsa/proto/schema/avro/schema'
import { primitives } from '@samsa/proto/schema/avro/types'
import { SchemaError } from '@samsa/proto/schema/schema-error'
import type { Random } from '../../simulation/shared/random.ts'

/** Lines of a reader, a writer and Java's answer, split by tabs. */
export const avroVectorsFile = new URL('../../vectors/avro-1.12.2.tsv.br', import.meta.url)

const values = [
  ...'null true 0 -0 -0.0 1.50 1e2 1E7 0.0001 12345678.9 9223372036854775807 1e999'.split(' '),
  '"NaN"',
  '"1.5"',
  '[ ]',
  '{"b": 1, "2": [2.0], "__proto__": {}}',
  String.raw`"\u001f\/\u00e9\n😀\\u001f"`,
]

export function avro(text: string, ...referenced: string[]): AvroSchema {
  const references = referenced.map((one) => ({ name: '', text: one }))
  return new AvroSchema({ type: 'AVRO', text, references })
}

export function avroResponse(pair: readonly string[]): string {
  const [reader, writer] = pair.map((text) => {
    try {
      return avro(text)
    } catch (error) {
      if (error instanceof SchemaError) return undefined
      throw error
    }
  })
  const problems = writer && reader?.incompatibilities(writer)
  const verdict = problems?.length === 0 ? 'COMPATIBLE' : 'INCOMPATIBLE'
  return `${reader?.print() ?? null}\t${writer?.print() ?? null}\t${problems ? verdict : 'INVALID'}`
}

export function randomAvro(random: Random): string {
  return type(random, 'T', [], random.pick(['record', 'record', 'record', 'union', 'any']))
}

/** A type is named after its place, so that two versions mostly agree on names. */
function type(outer: Random, place: string, names: string[], wanted = 'any'): string {
  const random = outer.fork()
  const nested = place.length > 3 ? [] : ['record', 'record', 'array', 'map']
  const unions = wanted === 'branch' ? [] : ['union', 'union']
  const any = random.pick([
    'plain',
    'plain',
    'number',
    'name',
    'enum',
    'fixed',
    ...nested,
    ...unions,
  ])
  const kind = wanted === 'any' || wanted === 'branch' ? any : wanted
  const inner = (step: string, as?: string) => type(random, place + step, names, as)
  if (kind === 'name') return `"${random.pick([...names, random.chance(0.1) ? 'Tc' : 'null'])}"`
  if (kind === 'number') return `"${random.pick(['int', 'long', 'float', 'double'])}"`
  if (kind === 'plain') return object(random, { type: `"${random.pick(primitives)}"` })
  if (kind === 'array') return object(random, { type: '"array"', items: inner('i') })
  if (kind === 'map') return object(random, { type: '"map"', values: inner('v') })
  if (kind === 'union')
    return `[${random
      .some(
        ['a', 'b', 'c'].map((one) => inner(one, 'branch')),
        0.7,
      )
      .join()}]`

  const name = random.chance(0.8) ? place : random.pick([`É${place}`, `n.${place}`, 'n.map'])
  const namespace = sometimes(random, 0.25, ['', 'n', 'n.m'])
  if (random.chance(0.5)) names.push(namespace && name === place ? `${namespace}.${name}` : name)
  const named = {
    type: `"${kind === 'record' && random.chance(0.1) ? 'error' : kind}"`,
    name: `"${random.chance(0.005) ? 'no-name' : name}"`,
    namespace: JSON.stringify(namespace),
    aliases: sometimes(random, 0.3, ['[]', `["É${place}", "${place}"]`, `["n.${place}"]`]),
  }
  if (kind === 'fixed') return object(random, { ...named, size: random.pick(['0', '4', '16']) })
  if (kind === 'enum') {
    const symbols = JSON.stringify(random.some(['A', 'B', 'C', 'D'], 0.8))
    return object(random, { ...named, symbols, default: sometimes(random, 0.2, ['"A"']) })
  }
  const fields = ['a', 'b', 'c'].flatMap((one) => field(random.fork(), one, place, names))
  return object(random, { ...named, fields: `[${fields.join()}]` })
}

function field(random: Random, name: string, place: string, names: string[]): string[] {
  if (random.chance(0.25)) return []
  const [own, other] = random.chance(0.7) ? [name, `${name}2`] : [`${name}2`, name]
  const attributes = {
    name: `"${own}"`,
    type: type(random, place + name, names),
    default: sometimes(random, 0.4, values),
    order: sometimes(random, 0.1, ['"ascending"', '"DESCENDING"', '"ignore"']),
    aliases: sometimes(random, 0.3, [`["${other}"]`, `["z", "${other}", "z"]`]),
  }
  return [object(random, attributes)]
}

function object(random: Random, attributes: Record<string, string | undefined>): string {
  const extras = random
    .some(['doc', 'logicalType', 'z', '1', '__proto__', 'values'], 0.08)
    .flatMap((key) => (key in attributes && key === 'values' ? [] : [[key, random.pick(values)]]))
  const entries = [...extras, ...Object.entries(attributes)].filter(([, value]) => value)
  if (random.chance(0.5)) entries.reverse()
  const text = entries.map(([key, value]) => `"${key}": ${value}`).join(', ')
  return `{${random.chance(0.05) ? '/* " */' : ''}${text}}`
}

function sometimes(random: Random, chance: number, from: readonly string[]): string | undefined {
  const picked = random.pick(from)
  return random.chance(chance) ? picked : undefined
}
