// Wildcard matching: SQL's `like`, by characters, and the patterns of AMQP's topic exchanges, by
// dot-separated words. Pure; the time is at most the pattern's length times the text's.

export const one = Symbol('one')
export const any = Symbol('any')

/** `one` matches exactly one character or word; `any` matches zero or more. */
export type Wildcards = readonly (string | typeof one | typeof any)[]

/** The character after the escape character is taken literally. */
export function likeWildcards(text: string, escape: string | null): Wildcards {
  const characters = Array.from(text)
  const parts: (string | typeof one | typeof any)[] = []
  for (let index = 0; index < characters.length; index++) {
    const character = characters[index] ?? ''
    if (character === escape) parts.push(characters[++index] ?? '')
    else if (character === '%') parts.push(any)
    else parts.push(character === '_' ? one : character)
  }
  return parts
}

export function topicWildcards(text: string): Wildcards {
  return wordsOf(text).map((word) => {
    if (word === '#') return any
    return word === '*' ? one : word
  })
}

export function wordsOf(text: string): readonly string[] {
  return text === '' ? [] : text.split('.')
}

export function fits(wildcards: Wildcards, parts: readonly string[]): boolean {
  let [at, part] = [0, 0]
  // Index of the last `any`, and the end of its match so far: only it needs backtracking.
  let [anyAt, anyEnd] = [-1, 0]
  while (part < parts.length) {
    const wildcard = wildcards[at]
    if (wildcard === any) {
      anyAt = at++
      anyEnd = part
    } else if (wildcard !== undefined && (wildcard === one || wildcard === parts[part])) {
      at++
      part++
    } else if (anyAt < 0) return false
    else {
      at = anyAt + 1
      part = ++anyEnd
    }
  }
  while (wildcards[at] === any) at++
  return at === wildcards.length
}
