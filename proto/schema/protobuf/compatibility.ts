// Finds what keeps one Protobuf schema from reading another's records, by the rules that Confluent
// documents. Messages are matched by name and fields by number; enums may change freely.

import { isPlaceholder } from './indexes.ts'
import type { Field, File, Message } from './model.ts'
import { isMapEntry, isNumeric, nameOf, oneofOf, scalarOf } from './model.ts'
import { scalars } from './scalars.ts'

/** The messages to compare: for each of the writer's, that of the reader. */
type Pairs = Map<Message, Message>

export function* incompatibilities(reader: File, writer: File): Generator<string> {
  const [ours, theirs] = [reader.package ?? 'no package', writer.package ?? 'no package']
  if (ours !== theirs) {
    yield `package: the reader has ${ours}, the writer ${theirs}`
    return
  }
  const pairs: Pairs = new Map()
  yield* pairByName(reader.messageType, writer.messageType, pairs)
  // Fields add pairs on the way: the entries of maps, and imported messages.
  for (const [written, read] of pairs) {
    yield* compareFields(read, written, pairs)
    yield* compareOneofs(read, written)
  }
}

function* pairByName(readers: Message[], writers: Message[], pairs: Pairs): Generator<string> {
  const byName = new Map(readers.map((one) => [one.name, one]))
  for (const writer of writers.filter((one) => !isMapEntry(one) && !isPlaceholder(one))) {
    const reader = byName.get(writer.name)
    if (reader === undefined) yield `${nameOf(writer)}: the reader lacks this message of the writer`
    else yield* pairByName(reader.nestedType, writer.nestedType, pairs.set(writer, reader))
  }
}

function* compareFields(reader: Message, writer: Message, pairs: Pairs): Generator<string> {
  for (const read of reader.field) {
    const written = writer.byNumber?.get(read.number)
    if (read.isRequired && !written?.isRequired) {
      yield `${pathOf(read)} is required by the reader, but not by the writer`
    } else if (written === undefined) continue
    else if (!canRead(read, written)) {
      yield `${pathOf(read)} is ${typeOf(read)} in the reader, but ${typeOf(written)} in the writer`
    } else if (isNumeric(read) && labelOf(read) !== labelOf(written)) {
      yield `${pathOf(read)} is ${labelOf(read)} in the reader, ${labelOf(written)} in the writer`
    } else if (read.message && written.message && !pairs.has(written.message)) {
      pairs.set(written.message, read.message)
    }
  }
  for (const written of writer.field) {
    if (written.isRequired && !reader.byNumber?.has(written.number)) {
      yield `${pathOf(written)} is required by the writer, but the reader lacks it`
    }
  }
}

function canRead(read: Field, written: Field): boolean {
  if (!read.message && !written.message) {
    return scalars[scalarOf(read)].family === scalars[scalarOf(written)].family
  }
  if (read.isDelimited !== written.isDelimited) return false
  // An entry is named after its field, which may be renamed.
  const areMaps = isMapEntry(read.message) && isMapEntry(written.message)
  return areMaps || read.typeName === written.typeName
}

function* compareOneofs(reader: Message, writer: Message): Generator<string> {
  const oneofs = Map.groupBy(reader.field, (field) => oneofOf(reader, field)?.name)
  oneofs.delete(undefined)
  for (const written of writer.field) {
    const name = oneofOf(writer, written)?.name
    if (oneofs.get(name)?.every(({ number }) => number !== written.number)) {
      yield `${pathOf(written)} is in the writer's oneof ${name}, but not in the reader's`
    }
  }
  for (const [name, fields] of oneofs) {
    const [first, ...rest] = fields.flatMap(({ number }) => writer.byNumber?.get(number) ?? [])
    if (first === undefined) continue
    for (const other of rest) {
      if ((oneofOf(writer, other) ?? other) === oneofOf(writer, first)) continue
      const shares = `shares the reader's oneof ${name} with ${first.name}`
      yield `${pathOf(other)} ${shares}, but the writer may set both`
    }
  }
}

function pathOf(field: Field): string {
  return `${nameOf(field)}: field ${field.number}`
}

function typeOf({ type, typeName, message, isDelimited }: Field): string {
  if (isMapEntry(message)) return 'a map'
  return typeName ? `${isDelimited ? 'group' : type} ${typeName.slice(1)}` : type
}

function labelOf({ label, isRequired }: Field): string {
  return isRequired ? 'required' : label.replace('optional', 'singular')
}
