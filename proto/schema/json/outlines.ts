// What a JSON Schema says about the form of its values, through $ref, allOf, anyOf and oneOf. Each
// part is visited once, however many others refer to it. Pure.

import {
  anything,
  type ConnectAnnotation,
  connectType,
  declaredFormat,
  type Rules,
  typeNames,
} from './rules.ts'

export interface Outline {
  /** The types that `type` keywords allow. With "number" it has "integer", too. */
  readonly types: readonly string[]
  /** As `types`, but where that keyword is missing, from `enum`, `properties` or `items`. */
  readonly implied: readonly string[]
  readonly format: string | undefined
  readonly connect: ConnectAnnotation | undefined
  readonly properties: ReadonlyMap<string, Rules>
  /** For the properties without a name, and for all items; undefined if those can be anything. */
  readonly others: Rules | undefined
  readonly items: Rules | undefined
  /** Numbers for the parts that describe its members. Where they repeat, a schema recurs. */
  readonly sources: ReadonlySet<number>
}

export class Outlines {
  readonly #known = new Map<Rules, Outline>()

  of(rules: Rules): Outline {
    const known = this.#known.get(rules)
    if (known !== undefined) return known
    const own = ownOutline(rules, this.#known.size)
    // A schema may include itself.
    this.#known.set(rules, own)
    const outlinesOf = (parts: readonly Rules[] = []) => parts.map((one) => this.of(one))
    const unions = [rules.anyOf, rules.oneOf].flatMap((one) => (one ? anyOf(outlinesOf(one)) : []))
    const whole = allOf([own, ...outlinesOf(rules.allOf), ...unions])
    this.#known.set(rules, whole)
    return whole
  }
}

/** The type of all values besides null; undefined if there are several, or none. */
export function soleTypeOf({ types, implied }: Outline): string | undefined {
  const all = types.length < typeNames.length ? types : implied
  const left = all.filter((one) => one !== 'null' && !(one === 'integer' && all.includes('number')))
  return left.length === 1 ? left[0] : undefined
}

function ownOutline(rules: Rules, id: number): Outline {
  const { type, properties, patternProperties, additionalProperties, prefixItems } = rules
  const rest = (listed: Iterable<Rules> | undefined, last: Rules | undefined) =>
    listed ? joined('anyOf', [...listed, last ?? anything]) : last
  const others = rest(patternProperties?.values(), additionalProperties)
  const items = rest(prefixItems, rules.items)
  const byMembers = [...(properties ? ['object'] : []), ...(items ? ['array'] : [])]
  const implied = type ?? rules.enum?.map(typeOfValue) ?? (byMembers[0] ? byMembers : typeNames)
  return {
    types: withIntegers(type ?? typeNames),
    implied: withIntegers(implied),
    format: rules[declaredFormat],
    connect: rules[connectType],
    properties: properties ?? new Map(),
    others,
    items,
    sources: new Set(properties || others || items ? [id] : []),
  }
}

function withIntegers(types: readonly string[]): string[] {
  return typeNames.filter(
    (one) => types.includes(one) || (one === 'integer' && types.includes('number')),
  )
}

function typeOfValue(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  return Number.isInteger(value) ? 'integer' : typeof value
}

function allOf(parts: readonly Outline[]): Outline {
  const common = (key: 'types' | 'implied') =>
    typeNames.filter((type) => parts.every((one) => one[key].includes(type)))
  const members = (key: 'others' | 'items') =>
    joined(
      'allOf',
      parts.flatMap((one) => one[key] ?? []),
    )
  return {
    types: common('types'),
    implied: common('implied'),
    format: parts.find(({ format }) => format !== undefined)?.format,
    connect: parts.find(({ connect }) => connect !== undefined)?.connect,
    properties: propertiesOf('allOf', parts),
    others: members('others'),
    items: members('items'),
    sources: sourcesOf(parts),
  }
}

function anyOf(branches: readonly Outline[]): Outline {
  const having = (type: string) => branches.filter(({ implied }) => implied.includes(type))
  const members = (key: 'others' | 'items', type: string) => {
    const all = having(type).map((one) => one[key])
    return all.every((one) => one !== undefined) ? joined('anyOf', all) : undefined
  }
  const filled = branches.filter(({ implied }) => implied.some((type) => type !== 'null'))
  const formats = new Set(having('string').map(({ format }) => format))
  return {
    types: withIntegers(branches.flatMap(({ types }) => types)),
    implied: withIntegers(branches.flatMap(({ implied }) => implied)),
    format: formats.size === 1 ? [...formats][0] : undefined,
    connect: filled.length === 1 ? filled[0]?.connect : undefined,
    properties: propertiesOf('anyOf', having('object')),
    others: members('others', 'object'),
    items: members('items', 'array'),
    sources: sourcesOf(branches),
  }
}

function propertiesOf(keyword: 'allOf' | 'anyOf', parts: readonly Outline[]) {
  const entries = parts.flatMap(({ properties }) => [...properties])
  const properties = new Map<string, Rules>()
  for (const [name, group] of Map.groupBy(entries, ([key]) => key)) {
    const all = group.map(([, rules]) => rules)
    properties.set(name, joined(keyword, all) ?? anything)
  }
  return properties
}

function sourcesOf(parts: readonly Outline[]): Set<number> {
  return new Set(parts.flatMap(({ sources }) => [...sources]))
}

function joined(keyword: 'allOf' | 'anyOf', parts: readonly Rules[]): Rules | undefined {
  const distinct = [...new Set(parts)]
  return distinct.length > 1 ? { [keyword]: distinct } : distinct[0]
}
