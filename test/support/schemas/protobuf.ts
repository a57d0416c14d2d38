// Random .proto files with all that takes an index among nested messages, and those indexes as
// Confluent's Java deserializer counts them. No two messages have the same name.

import type { Random } from '../../simulation/shared/random.ts'

export function randomProto(random: Random): string {
  const hasGroups = random.chance(0.4)
  const label = hasGroups ? 'optional' : ''
  const numbers = Array.from({ length: 2_000 }, (_, at) => at + 1)
  const number = () => numbers.splice(random.integer(0, numbers.length - 1), 1)[0]
  const name = () => `${random.pick(['A', 'Paid', 'Z'])}${number()}`
  const some = (make: () => string, min = 0) =>
    Array.from({ length: random.integer(min, 4) }, make).join(' ')
  const field = (type: string) => `${type} ${name().toLowerCase()}_x = ${number()};`
  const member = (prefix: string, depth: number) =>
    hasGroups && random.chance(0.6)
      ? `${prefix} group ${name()} = ${number()} { ${body(depth + 1)} }`
      : field(`${prefix} int32`)
  const message = (depth: number) => `message ${name()} { ${body(depth + 1)} }`
  const extend = (depth: number) =>
    hasGroups ? `extend Base { ${some(() => member(label, depth + 1), 1)} }` : message(depth)
  const statements: ((depth: number) => string)[] = [
    message,
    extend,
    () => field('map<string, Base>'),
    () => field('map<int32, bool>'),
    (depth) => member(label, depth),
    (depth) => `oneof o${number()} { ${some(() => member('', depth + 1), 1)} }`,
    () => `enum ${name()} { V${number()} = 0; }`,
  ]
  const body = (depth: number): string =>
    depth > 2 ? '' : some(() => random.pick(statements)(depth))
  const base = `message Base { ${hasGroups ? 'extensions 1 to max;' : ''} }`
  // Before a file's first message, protoc has no limit on nesting yet, and may refuse any depth.
  const types = `${message(0)} ${some(() => random.pick([message, message, extend])(0))}`
  return `syntax = "proto${hasGroups ? 2 : 3}"; package p; ${types} ${base}`
}

/** By the names of the messages. What is within a group has no such indexes. */
export function declaredIndexes(text: string): Record<string, number[]> {
  const found: Record<string, number[]> = {}
  const open: { path: number[] | null; count: number }[] = [{ path: [], count: 0 }]
  for (const [token, name] of text.matchAll(/\bmessage\s+(\w+)\s*\{|[{}]/g)) {
    const outer = open.at(-1)
    const path = name && outer?.path ? [...outer.path, outer.count++] : null
    if (name && path) found[name] = path
    if (token === '}') open.pop()
    else open.push({ path, count: 0 })
  }
  return found
}
