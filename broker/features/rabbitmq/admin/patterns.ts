// Converts between the regular expressions of RabbitMQ's permissions and the names and prefixes
// that ACLs can express. The result never covers a name that the expression does not match. Pure.

import { ApiError } from './errors.ts'
import { patternCharsMax, patternVariantsMax } from './limits.ts'

export interface Scope {
  readonly name: string
  readonly isPrefix: boolean
}

export interface ParsedPattern {
  readonly scopes: readonly Scope[]
  /** Further names that the pattern is known to match. */
  readonly listed?: readonly Scope[]
  /** Not if the pattern also matches within names, or has a dot for any character. */
  readonly isExact: boolean
}

/** Text, escaped punctuation, anchors, groups and alternatives; no quantifier but that of `.*`. */
const simple = /^(?:\\[-./_:@ *+?[\]{}$^]|\.\*|\(\?:|[^\\*+?[\]{}])*$/
const innermostGroup = /\((?:\?:)?([^()]*)\)/
const alternative = /^(\^?)((?:\\.|[^\\*+?{}()^$])*?)(\.\*)?(\$?)$/

/** An escape, or a class of characters. */
const escapeOrClass = /\\.|\[\^?\]?(?:\\.|\[:\^?[a-z]+:\]|[^\]\\])*\]/gs
/** Repeated groups, look-ahead, flags and quoted text, with which no alternative stands alone. */
const entangled = /\)[*+?{]|\(\?(?!:)|\\Q/

/** Throws unless all of the pattern is names and prefixes. */
export function scopesOf(pattern: string): ParsedPattern {
  const reading = readingOf(pattern)
  if (reading !== null) return reading
  throw new ApiError(400, `'${pattern}' is not of the form ^(name|prefix.*)$: use samsa acl add`)
}

/** Null unless all of the pattern is names and prefixes. */
export function readingOf(pattern: string): ParsedPattern | null {
  if (pattern === '') return { scopes: [], isExact: true }
  if (pattern.length > patternCharsMax || !simple.test(pattern)) return null
  const all = alternativesOf(pattern)?.map(readAlternative)
  if (all === undefined || !all.every((one) => one !== null)) return null
  return { scopes: all.flatMap(({ scopes }) => scopes), isExact: all.every((one) => one.isExact) }
}

/** Those alternatives of a valid pattern that are names or prefixes. */
export function simpleScopesOf(pattern: string): Scope[] {
  if (entangled.test(pattern)) return []
  // A `+` spoils its alternative, and hides no bar or parenthesis.
  const plain = pattern.replace(escapeOrClass, (one) => (simple.test(one) ? one : 'x+'))
  return (alternativesOf(plain) ?? []).flatMap((one) => readAlternative(one)?.scopes ?? [])
}

/** Without groups. Null if there are too many. */
function alternativesOf(pattern: string): string[] | null {
  const variants = [pattern]
  const alternatives = new Set<string>()
  for (const variant of variants) {
    const group = innermostGroup.exec(variant)
    if (group === null) for (const one of variant.split('|')) alternatives.add(one)
    for (const one of group?.[1]?.split('|') ?? []) {
      variants.push(variant.replace(innermostGroup, () => one))
      if (variants.length > patternVariantsMax) return null
    }
  }
  return [...alternatives]
}

function readAlternative(one: string): ParsedPattern | null {
  const [, start, text, rest, end] = alternative.exec(one) ?? []
  if (text === undefined) return null
  const scope = { name: text.replace(/\\(.)/g, '$1'), isPrefix: Boolean(rest) || !end }
  const isExact = isAll(scope) || (Boolean(start) && !/(?<!\\)\./.test(text))
  return { scopes: scope.name === '' && !scope.isPrefix ? [] : [scope], isExact }
}

export function patternOf(scopes: readonly Scope[]): string {
  if (scopes.some(isAll)) return '.*'
  const all = scopes.map(
    ({ name, isPrefix }) =>
      `^${name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}${isPrefix ? '.*' : '$'}`,
  )
  return all.toSorted().join('|')
}

export function isAll({ name, isPrefix }: Scope): boolean {
  return isPrefix && name === ''
}

export function covers(scope: Scope, name: string): boolean {
  return scope.isPrefix ? name.startsWith(scope.name) : name === scope.name
}
