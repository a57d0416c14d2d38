// Translates a regular expression of Java into one of JavaScript that matches the same, or refuses
// it. Much of the two syntaxes looks alike and means something else. Pure.

const anEscape = String.raw`\\(?:[pP]\{[^}]*\}|x\{[^}]*\}|x..|u....|.)`
const classOf = (inner: string) => String.raw`\[\^?\]?(?:\\.|[^\\\[\]]${inner})*\]`
/** With two levels of classes within it. */
const aClass = classOf(`|${classOf(`|${classOf('')}`)}`)

/** An escape, a whole character class, the opening of a group, a quantifier, or a character. */
const token = new RegExp(
  [
    String.raw`\\Q.*?(?:\\E|$)`,
    anEscape,
    aClass,
    String.raw`\((?:\?(?:(?:[is]+|[is]*-[is]+)[:)]|<?[=!]|<[a-zA-Z][a-zA-Z0-9]*>|:))?`,
    String.raw`(?:[*+?]|\{\d+(?:,\d*)?\})[?+]?`,
    '.',
  ].join('|'),
  'gsu',
)
const inClass = new RegExp(`${anEscape}|${aClass}|&&|.`, 'gsu')

/** Java's named classes, as the contents of a class. Those of POSIX are ASCII only. */
const namedClasses: ReadonlyMap<string, string> = new Map([
  ['s', String.raw`\x20\t-\r`],
  ['p{Space}', String.raw`\x20\t-\r`],
  ['p{Lower}', 'a-z'],
  ['p{Upper}', 'A-Z'],
  ['p{Alpha}', 'a-zA-Z'],
  ['p{Digit}', '0-9'],
  ['p{Alnum}', 'a-zA-Z0-9'],
  ['p{XDigit}', '0-9a-fA-F'],
  ['p{Punct}', String.raw`!-\/:-@\[-\x60\{-~`],
  ['p{Graph}', '!-~'],
  ['p{Print}', ' -~'],
  ['p{Blank}', String.raw`\x20\t`],
  ['p{Cntrl}', String.raw`\x00-\x1f\x7f`],
  ['p{ASCII}', String.raw`\x00-\x7f`],
  ['h', String.raw`\x20\t\xa0\u1680\u180e\u2000-\u200a\u202f\u205f\u3000`],
  ['p{IsAlphabetic}', String.raw`\p{Alphabetic}`],
  ['p{IsLetter}', String.raw`\p{L}`],
  ['p{IsDigit}', String.raw`\p{Nd}`],
  ['p{IsLatin}', String.raw`\p{Script=Latin}`],
])
const lineEnds = String.raw`\n\r\x85\u2028\u2029`
const textEnd = String.raw`(?=(?:\r\n|[${lineEnds}])?$)(?!(?<=\r)\n)`
const anchors: ReadonlyMap<string, string> = new Map([
  ['^', '^'],
  ['$', textEnd],
  [String.raw`\A`, '^'],
  [String.raw`\Z`, textEnd],
  [String.raw`\z`, '$'],
  [String.raw`\b`, String.raw`\b`],
  [String.raw`\B`, String.raw`\B`],
])
const letters = Array.from('abcdefghijklmnopqrstuvwxyz', (one) => one + one.toUpperCase())

interface Flags {
  /** (?i) */
  ignoresCase: boolean
  /** (?s) */
  isDotAll: boolean
}

interface Group extends Flags {
  /** Where it begins in the translation. */
  start: number
  captures: boolean
  /** A group within it captures. */
  hasCapture: boolean
  /** It has alternatives, or a capture that may be left out. */
  hasChoice: boolean
}

/** The source of a RegExp with the flag `u`. Throws a SyntaxError that names what is refused. */
export function fromJava(pattern: string): string {
  if (/(?<!\\)\(\?[is-]+\)[*+?{]/.test(pattern)) refuse('a quantifier after (?i) or (?s)')
  const outer: Group[] = []
  let group = newGroup({ ignoresCase: false, isDotAll: false }, 0, false)
  let closed: Group | undefined
  /** The translation of the last token, if that matches one character. */
  let single: string | undefined
  let source = ''
  for (const [text] of pattern.matchAll(token)) {
    const [before, repeated] = [closed, single]
    closed = undefined
    single = undefined
    if (/^\(\?[is-]+\)$/.test(text)) {
      setFlags(group, text)
    } else if (text.startsWith('(')) {
      outer.push(group)
      group = newGroup(group, source.length, /^\((\?<\w+>)?$/.test(text))
      if (text.endsWith(':')) setFlags(group, text)
      source += text.endsWith(':') ? '(?:' : text
    } else if (text === ')') {
      closed = group
      group = outer.pop() ?? refuse('a ) without its (')
      group.hasCapture ||= closed.captures || closed.hasCapture
      group.hasChoice ||= closed.hasCapture && closed.hasChoice
      source += text
    } else if (text === '|') {
      group.hasChoice = true
      source += text
    } else if (isPossessive(text)) {
      const one = repeated ?? refuse(`the possessive ${text} after more than one character`)
      source = source.slice(0, -one.length) + possessive(one, text.slice(0, -1))
    } else if (/^([*+?]|\{\d)/.test(text)) {
      if (source.endsWith('(')) refuse('a group or flag that begins with (?')
      if (before !== undefined) checkRepetition(before, source.slice(before.start), text)
      if ((before?.captures || before?.hasCapture) && /^([*?]|\{0)/.test(text)) {
        group.hasChoice = true
      }
      source += text
    } else {
      const translated = anchors.get(text) ?? characters(text, group)
      if (!anchors.has(text) && !text.startsWith('\\Q')) single = translated
      source += translated
    }
  }
  // Throws for what is malformed in both.
  return new RegExp(source, 'u').source
}

/** Whether the pattern has forms that `fromJava` translates, and RE2 lacks or reads otherwise. */
export function goesBeyondRe2(pattern: string): boolean {
  return Array.from(pattern.matchAll(token)).some(([text]) => {
    const parts = text.startsWith('[') ? partsOf(text).parts : [text]
    const isCombined = text.startsWith('[') && parts.some((one) => /^(\[|&&)/.test(one))
    return isPossessive(text) || isCombined || parts.some((one) => /^\\[hH]$/.test(one))
  })
}

function newGroup({ ignoresCase, isDotAll }: Flags, start: number, captures: boolean): Group {
  return { start, ignoresCase, isDotAll, captures, hasCapture: false, hasChoice: false }
}

/** `text` is as (?is) or (?i-s: is. */
function setFlags(flags: Flags, text: string): void {
  const [on = '', off = ''] = text.split('-')
  const isOn = (flag: string, was: boolean) => !off.includes(flag) && (was || on.includes(flag))
  flags.ignoresCase = isOn('i', flags.ignoresCase)
  flags.isDotAll = isOn('s', flags.isDotAll)
}

function isPossessive(text: string): boolean {
  return /^([*+?]|\{[\d,]+\})\+$/.test(text)
}

/** It gives nothing back: it ends at its maximum, or where the character does not match. */
function possessive(one: string, quantifier: string): string {
  const most = quantifier === '?' ? '1' : /(\d+)\}$/.exec(quantifier)?.[1]
  const full = most === undefined ? '' : `${one}{${most}}|`
  // {1} makes a further quantifier an error.
  return `(?:${full}${one}${quantifier}(?!${one})){1}`
}

/** Java keeps what an earlier round has captured, and counts a round that matches nothing. */
function checkRepetition(group: Group, source: string, quantifier: string): void {
  const isOnce = quantifier.startsWith('?')
  if (!isOnce && group.hasCapture && group.hasChoice) {
    refuse('a repeated group in which a capture may be left out')
  }
  const prefersNothing = /\||[*?}]\?/.test(source)
  if ((!isOnce || prefersNothing) && new RegExp(`^${source}$`, 'u').test('')) {
    refuse(`${quantifier} after a group that may match nothing`)
  }
}

/** A token that matches one character, or quoted text. */
function characters(text: string, flags: Flags): string {
  const { ignoresCase, isDotAll } = flags
  if (text === '.' && isDotAll) return '[^]'
  if (text.startsWith('\\Q')) {
    const quoted = Array.from(text.slice(2).replace(/\\E$/, ''), literal)
    return quoted.map((one) => (ignoresCase ? inAnyCase(one) : one)).join('')
  }
  if (ignoresCase && /\\[pP]\{(Lower|Upper|L[lut])\}/.test(text)) refuse(`${text} after (?i)`)
  if (text.startsWith('[') && partsOf(text).parts.some(isOwnClass)) return combined(text, flags)
  const source = character(text)
  return ignoresCase ? inAnyCase(source) : source
}

function character(text: string): string {
  if (text === '.') return `[^${lineEnds}]`
  if (text === '[' || text === '{') return refuse(`a ${text} that is not closed`)
  if (text.startsWith('[')) {
    const { negation, parts } = partsOf(text)
    return `[${negation}${classContent(parts)}]`
  }
  const negated = /^\\[SPH]/.test(text) ? text.charAt(1).toLowerCase() + text.slice(2) : ''
  const excluded = namedClasses.get(negated)
  if (excluded !== undefined) return `[^${excluded}]`
  return text.startsWith('\\') ? `[${classPart(text)}]` : literal(text)
}

function partsOf(text: string): { negation: string; parts: string[] } {
  const [, negation = '', content = ''] = /^\[(\^?)(.*)\]$/su.exec(text) ?? []
  return { negation, parts: content.match(inClass) ?? [] }
}

/** What cannot stand in a class of JavaScript. */
function isOwnClass(part: string): boolean {
  return /^(\[|&&|\\[SPH])/.test(part)
}

/** A class with unions and intersections. Lookaheads decide, since nothing backtracks into them. */
function combined(text: string, flags: Flags): string {
  const { negation, parts } = partsOf(text)
  const operands: string[][] = [[]]
  for (const part of parts) {
    if (part === '&&') operands.push([])
    else operands.at(-1)?.push(part)
  }
  const all = operands.map((operand) => `(?=${union(operand, flags)})`).join('')
  return negation === '' ? `(?:${all}[^])` : `(?:(?!${all})[^])`
}

function union(parts: readonly string[], flags: Flags): string {
  if (parts.length === 0 || parts.includes('&'))
    refuse('&& without a class on each side, or beside &')
  const runs: string[][] = [[]]
  for (const part of parts) {
    if (isOwnClass(part)) runs.push([])
    else runs.at(-1)?.push(part)
  }
  const plain = runs.filter((run) => run.length > 0).map((run) => `[${classContent(run)}]`)
  const own = parts.filter(isOwnClass).map((part) => characters(part, flags))
  return [...(flags.ignoresCase ? plain.map(inAnyCase) : plain), ...own].join('|')
}

/** After a set such as \w, which cannot begin a range, Java takes a hyphen as itself. */
function classContent(parts: readonly string[]): string {
  if (parts.length === 0) refuse('an empty class')
  const followsSet = (index: number) => /^\\[dDwWshp]/.test(parts[index - 1] ?? '')
  return parts
    .map((part, index) => (part === '-' && followsSet(index) ? literal(part) : classPart(part)))
    .join('')
}

function classPart(text: string): string {
  if (!text.startsWith('\\')) return text === '-' ? text : literal(text)
  const name = text.slice(1)
  if (/^([dDwWtnrf]|x[\da-fA-F]{2}|u[\da-fA-F]{4}|[pP]\{[A-Z][a-z]?\})$/.test(name)) return text
  if (/^[^a-zA-Z0-9]$/u.test(name)) return literal(name)
  return namedClasses.get(name) ?? refuse(text)
}

function literal(char: string): string {
  return `\\u{${char.codePointAt(0)?.toString(16)}}`
}

/** Java's (?i) pairs only the letters of ASCII. */
function inAnyCase(source: string): string {
  const one = new RegExp(source, 'u')
  const matches = (letter: string) => one.test(letter)
  const matched = letters.filter(([lower = '', upper = '']) =>
    source.startsWith('[^') ? matches(lower) && matches(upper) : matches(lower) || matches(upper),
  )
  return `(?:(?![a-zA-Z])${source}|[${matched.join('')}])`
}

function refuse(what: string): never {
  throw new SyntaxError(`${what} is not supported here: write the pattern without it`)
}
