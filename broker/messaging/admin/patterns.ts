// Converts between the regular expressions of RabbitMQ's permissions and the names and prefixes
// that ACLs can express. The result never covers a name that the expression does not match. Pure.

import { ApiError } from './errors.ts'
import { patternCharsMax, patternVariantsMax } from './limits.ts'

export interface Scope {
  readonly name: string
  readonly isPrefix: boolean
}

/** Text, escaped punctuation, anchors, groups and alternatives; no quantifier but that of `.*`. */
const simple = /^(?:\\[-./_:@ *+?[\]{}$^]|\.\*|\(\?:|[^\\*+?[\]{}])*$/
const innermostGroup = /\((?:\?:)?([^()]*)\)/
const alternative = /^(\^?)((?:\\.|[^\\*()^$])*?)(\.\*)?(\$?)$/

/** Not exact if the pattern also matches within names, or has a dot for any character. */
export function scopesOf(pattern: string): { scopes: Scope[]; isExact: boolean } {
  const refusal = () =>
    new ApiError(400, `'${pattern}' is not of the form ^(name|prefix.*)$: use samsa acl add`)
  if (pattern === '') return { scopes: [], isExact: true }
  if (pattern.length > patternCharsMax || !simple.test(pattern)) throw refusal()
  const variants = [pattern]
  const alternatives = new Set<string>()
  for (const variant of variants) {
    const group = innermostGroup.exec(variant)
    if (group === null) for (const one of variant.split('|')) alternatives.add(one)
    for (const one of group?.[1]?.split('|') ?? []) {
      variants.push(variant.replace(innermostGroup, () => one))
      if (variants.length > patternVariantsMax) throw refusal()
    }
  }
  let isExact = true
  const scopes = [...alternatives].flatMap((one) => {
    const [, start, text, rest, end] = alternative.exec(one) ?? []
    if (text === undefined) throw refusal()
    const scope = { name: text.replace(/\\(.)/g, '$1'), isPrefix: Boolean(rest) || !end }
    if (!isAll(scope) && (!start || /(?<!\\)\./.test(text))) isExact = false
    return scope.name === '' && !scope.isPrefix ? [] : scope
  })
  return { scopes, isExact }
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
