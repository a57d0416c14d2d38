// Loads a schema with its imports, resolves the names of types, and checks the rules that a grammar
// cannot express.

import type { Schema } from '../schema.ts'
import { SchemaError } from '../schema-error.ts'
import { builtIn } from './built-in.ts'
import { isBase64, readDescriptor } from './descriptor.ts'
import { enumNumberMax, fieldNumberMax } from './limits.ts'
import type { Element, Enum, Field, File, Message, Named } from './model.ts'
import { camelCase, isMapEntry, nameOf, optionOf } from './model.ts'
import { interpretOptions } from './options.ts'
import { parseFile } from './parse.ts'
import { isScalar } from './scalars.ts'
import { type Definition, Symbols } from './symbols.ts'

export interface Linked {
  readonly own: Symbols
  /** Direct and indirect imports, each after its own. */
  readonly imported: ReadonlyMap<string, Symbols>
}

/** Options that need no import: Protobuf's, and Confluent's, which its converters use so. */
const standard = linkWith({ text: builtIn.get('confluent/meta.proto') ?? '', references: [] }).own

export function link(schema: Schema): Linked {
  return linkWith(schema, standard)
}

function linkWith({ text, references }: Omit<Schema, 'type'>, known?: Symbols): Linked {
  const texts = new Map(references.map((one) => [one.name, one.text]))
  const imported = new Map<string, Symbols>()
  const begun = new Set<string>()

  function read(source: string): Symbols {
    const symbols = new Symbols(isBase64(source) ? readDescriptor(source) : parseFile(source), load)
    for (const one of symbols.definitions) resolve(one, symbols)
    for (const one of symbols.definitions) interpretOptions(one, symbols, known ?? symbols)
    for (const one of symbols.definitions) {
      if (one.kind === 'Field') finishField(one.element, one.scope, symbols)
      if (one.kind === 'Message') checkNumbers(one.element, one.element.field)
      if (one.kind === 'Enum') checkEnum(one.element, symbols.file)
    }
    return symbols
  }

  function load(name: string): Symbols | undefined {
    const source = texts.get(name) ?? builtIn.get(name)
    if (source === undefined || imported.has(name)) return imported.get(name)
    if (begun.has(name)) throw new SchemaError(`${name} imports itself`)
    begun.add(name)
    try {
      return imported.set(name, read(source)).get(name)
    } catch (error) {
      throw error instanceof SchemaError ? new SchemaError(`in ${name}: ${error.message}`) : error
    }
  }

  return { own: read(text), imported }
}

function resolve({ kind, element, scope }: Definition, symbols: Symbols): void {
  function typeOf(name = '', kinds = ['Message']) {
    const found = symbols.find(name, scope, (one) => kinds.includes(one.kind))
    if (found !== undefined) return found.element as (Message | Enum) & { fullName: string }
    const missing = [...symbols.missing].join(', ')
    const fix = missing === '' ? 'define it, or import its file' : `add a reference for ${missing}`
    return refuse(element as Named, `the type ${name} is unknown: ${fix}`)
  }

  if (kind === 'Message') element.byNumber = new Map(element.field.map((one) => [one.number, one]))
  if (kind === 'Method') {
    element.inputType = typeOf(element.inputType).fullName
    element.outputType = typeOf(element.outputType).fullName
  }
  if (kind !== 'Field') return
  if (element.extendee) element.extendee = typeOf(element.extendee).fullName
  else if (symbols.file.syntax === 'proto3' && element.label === 'optional') {
    element.omitsZero = element.oneofIndex === undefined
  }
  if (isScalar(element.type)) return
  const type = typeOf(element.typeName, ['Message', 'Enum'])
  element.writtenType = element.typeName ?? ''
  element.typeName = type.fullName
  if ('value' in type) {
    element.type = 'enum'
    element.enum = type
  } else {
    element.message = type
    element.isDelimited = element.type === 'group'
  }
}

function finishField(field: Field, scope: string, symbols: Symbols): void {
  const { number, defaultValue, message } = field
  const { file } = symbols
  if (!(number >= 1 && number <= fieldNumberMax) || (number >= 19_000 && number <= 19_999)) {
    refuse(field, `its number must be from 1 to ${fieldNumberMax}, but not from 19000 to 19999`)
  }
  if (defaultValue !== undefined) {
    if (file.syntax === 'proto3' || field.label === 'repeated' || message) {
      refuse(field, 'repeated fields, messages and fields of proto3 cannot have a default')
    }
    if (field.enum?.value.every(({ name }) => name !== defaultValue)) {
      refuse(field, `its default ${defaultValue} is not a value of ${nameOf(field.enum)}`)
    }
  }
  field.jsonName ??= camelCase(field.name)
  const feature = (name: string) => featureOf(field, name) ?? featureOf(file, name)
  field.isRequired = field.label === 'required' || feature('field_presence') === 'LEGACY_REQUIRED'
  const isImplicit = field.omitsZero || feature('field_presence') === 'IMPLICIT'
  field.hasPresence = !isImplicit || field.oneofIndex !== undefined
  field.isUtf8 =
    field.type === 'string' && file.syntax !== 'proto2' && feature('utf8_validation') !== 'NONE'
  if (message && feature('message_encoding') === 'DELIMITED') {
    field.isDelimited = !isMapEntry(message) && !isMapEntry(symbols.get(scope)?.element)
  }
}

function featureOf({ normalOptions }: Element, name: string): unknown {
  const features = optionOf(normalOptions, 'features')
  const isMessage = typeof features === 'object' && 'fields' in features
  return isMessage ? optionOf(features.fields, name) : undefined
}

function checkEnum(type: Enum, { syntax }: File): void {
  const [first = refuse(type, 'an enum needs a value')] = type.value
  if (syntax === 'proto3' && first.number !== 0) refuse(first, 'the first value must be 0')
  const outside = type.value.find(({ number }) => number !== (number | 0))
  if (outside) refuse(outside, `its number must be from ${-enumNumberMax - 1} to ${enumNumberMax}`)
  checkNumbers(type, type.value)
}

function checkNumbers(type: Message | Enum, members: Enum['value']): void {
  const isEnum = 'value' in type
  const mayRepeat = isEnum && optionOf(type.normalOptions, 'allow_alias') === 'true'
  const ranges = isEnum ? type.reservedRange : [...type.reservedRange, ...type.extensionRange]
  const reservedNames = new Set(type.reservedName)
  const used = new Map<number, string>()
  for (const member of members) {
    const { name, number } = member
    if (used.has(number) && !mayRepeat) refuse(member, `${used.get(number)} has the same number`)
    if (reservedNames.has(name)) refuse(member, 'its name is reserved')
    if (ranges.some(({ start, end }) => number >= start && number < end + Number(isEnum))) {
      refuse(member, `its number ${number} is reserved`)
    }
    used.set(number, name)
  }
}

function refuse(element: Named, problem: string): never {
  throw new SchemaError(`${nameOf(element)}: ${problem}`)
}
