// A record names its message by indexes, and clients count in two ways. Those that work from
// descriptors count the entry of each map among the nested messages; Confluent's Java deserializer
// counts the `message` declarations of the text that it gets. Printing must keep both counts. Pure.

import type { MessageIndexes } from '../schema.ts'
import type { Field, File, Message } from './model.ts'
import { emptyMessage, entryName, isMapEntry, nameOf, sortedBy } from './model.ts'

/** The message that a group or a map defines beside its field. */
export function inlineTypeOf(field: Field): Message | undefined {
  const { name, fullName = '', type, label, message } = field
  if (!message || message.fullName !== fullName.slice(0, -name.length) + message.name) {
    return undefined
  }
  if (type === 'group') return message
  if (label !== 'repeated' || !isMapEntry(message) || message.name !== entryName(name)) {
    return undefined
  }
  const shape = message.field.map((one) => `${one.label} ${one.type} ${one.name} ${one.number}`)
  const usual = /^optional (string|bool|\w+\d) key 1,optional \w+ value 2$/
  const isBare = message.nestedType.length + message.enumType.length === 0
  return isBare && usual.test(shape.join()) ? message : undefined
}

export function typesIn(parent: File | Message): Message[] {
  return 'field' in parent ? parent.nestedType : parent.messageType
}

/** The entries that are printed as `map<>`. */
export function entriesIn(parent: File | Message): ReadonlySet<Message> {
  const maps = 'field' in parent ? parent.field.filter(({ type }) => type !== 'group') : []
  return new Set(maps.flatMap((field) => inlineTypeOf(field) ?? []))
}

export function isPlaceholder({ name, field, nestedType, enumType }: Message): boolean {
  return (
    /Entry_Placeholder_*$/.test(name) && field.length + nestedType.length + enumType.length === 0
  )
}

/**
 * The types whose order matters; the other entries may follow in any order. A declared entry gives
 * its index to an empty message, because protoc and Go's clients refuse a text that declares one.
 */
export function withPlaceholders(parent: File | Message): Message[] {
  const [types, entries] = [typesIn(parent), entriesIn(parent)]
  const others = 'field' in parent ? [...parent.field, ...parent.oneofDecl] : []
  const all = [...types, ...others, ...parent.enumType, ...parent.extension]
  const taken = new Set(all.map(({ name }) => name))
  return types.slice(0, types.findLastIndex((one) => !entries.has(one)) + 1).map((type) => {
    if (type.isImplied || !entries.has(type)) return type
    let name = `${type.name}_Placeholder`
    while (taken.has(name)) name += '_'
    return emptyMessage(name)
  })
}

export function indexesOf(file: File): MessageIndexes {
  const found: { type: Message; declared: number; counted: number }[] = []
  const parts = new Set<Message | undefined>()
  const visit = (parent: File | Message) => {
    const entries = entriesIn(parent)
    let declared = 0
    for (const [counted, type] of typesIn(parent).entries()) {
      if (!entries.has(type) && !isPlaceholder(type)) found.push({ type, declared, counted })
      if (!type.isImplied) declared++
      for (const { message } of type.field) parts.add(message)
      visit(type)
    }
  }
  visit(file)
  const sorted = sortedBy(found, ({ type }) => nameOf(type))
  const declaredOf = (some: typeof found) => some.map(({ declared }) => declared).join()
  return {
    counted: sorted.map(({ counted }) => counted).join(),
    declared: declaredOf(sorted),
    standalone: declaredOf(sorted.filter(({ type }) => !parts.has(type))),
  }
}

/** A part of a printed block, with the types that it defines. */
export interface Statement {
  readonly text: string
  readonly types: readonly Message[]
}

/**
 * Moves statements forward, so that they define `types` in that order, and before any other type.
 * Returns the lines of each section.
 */
export function inOrderOf(types: readonly Message[], sections: readonly Statement[][]): string[][] {
  const owners = new Map(sections.flat().flatMap((one) => one.types.map((type) => [type, one])))
  const positions = new Map(types.map((type, at) => [type, at]))
  const waiting = new Set(sections.flat())
  let next = 0
  return sections.map((section) =>
    section.flatMap((statement) => {
      const [first] = statement.types
      const end = first === undefined ? 0 : (positions.get(first) ?? types.length)
      const earlier = types.slice(next, end).flatMap((type) => owners.get(type) ?? [])
      next = Math.max(next, end)
      return [...earlier, statement].filter((one) => waiting.delete(one)).map(({ text }) => text)
    }),
  )
}
