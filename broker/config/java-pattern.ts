// Translates a regular expression of Java into one of JavaScript that matches the same, or refuses
// it. Much of the two syntaxes looks alike and means something else. Pure.

/** An escape, a whole character class, the opening of a group, a quantifier, or a character. */
const token = new RegExp(
  [
    String.raw`\\Q.*?(?:\\E|$)`,
    String.raw`\\(?:[pP]\{[^}]*\}|x\{[^}]*\}|x..|u....|.)`,
    String.raw`\[\^?\]?(?:\\.|[^\\\]])*\]`,
    String.raw`\((?:\?(?:-?i[:)]|<?[=!]|<[a-zA-Z][a-zA-Z0-9]*>|:))?`,
    String.raw`(?:[*+?]|\{\d+(?:,\d*)?\})[?+]?`,
    '.',
  ].join('|'),
  'gsu',
)
const inClass = /\\(?:[pP]\{[^}]*\}|x\{[^}]*\}|x..|u....|.)|&&|./gsu

/** Java's classes that are ASCII only, as the contents of a class. */
const asciiClasses: ReadonlyMap<string, string> = new Map([
  ['s', String.raw`\x20\t-\r`],
  ['p{Space}', String.raw`\x20\t-\r`],
  ['p{Lower}', 'a-z'],
  ['p{Upper}', 'A-Z'],
  ['p{Alpha}', 'a-zA-Z'],
  ['p{Digit}', '0-9'],
  ['p{Alnum}', 'a-zA-Z0-9'],
  ['p{XDigit}', '0-9a-fA-F'],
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

interface Group {
  /** Where it begins in the translation. */
  start: number
  ignoresCase: boolean
  captures: boolean
  /** A group within it captures. */
  hasCapture: boolean
  /** It has alternatives, or a capture that may be left out. */
  hasChoice: boolean
}

/** The source of a RegExp with the flag `u`. Throws a SyntaxError that names what is refused. */
export function fromJava(pattern: string): string {
  if (/(?<!\\)\(\?-?i\)[*+?{]/.test(pattern)) refuse('a quantifier after (?i)')
  const outer: Group[] = []
  let group = newGroup({ ignoresCase: false }, 0, false)
  let closed: Group | undefined
  let source = ''
  for (const [text] of pattern.matchAll(token)) {
    const before = closed
    closed = undefined
    if (/^\(\?-?i\)$/.test(text)) {
      group.ignoresCase = text === '(?i)'
    } else if (text.startsWith('(')) {
      outer.push(group)
      group = newGroup(group, source.length, /^\((\?<\w+>)?$/.test(text))
      if (text.endsWith('i:')) group.ignoresCase = text === '(?i:'
      source += text.endsWith('i:') ? '(?:' : text
    } else if (text === ')') {
      closed = group
      group = outer.pop() ?? refuse('a ) without its (')
      group.hasCapture ||= closed.captures || closed.hasCapture
      group.hasChoice ||= closed.hasCapture && closed.hasChoice
      source += text
    } else if (text === '|') {
      group.hasChoice = true
      source += text
    } else if (/^([*+?]|\{\d)/.test(text)) {
      if (/.\+$/.test(text)) refuse(`the possessive ${text}`)
      if (source.endsWith('(')) refuse('a group or flag that begins with (?')
      if (before !== undefined) checkRepetition(before, source.slice(before.start), text)
      if ((before?.captures || before?.hasCapture) && /^([*?]|\{0)/.test(text)) {
        group.hasChoice = true
      }
      source += text
    } else {
      source += anchors.get(text) ?? characters(text, group.ignoresCase)
    }
  }
  // Throws for what is malformed in both.
  return new RegExp(source, 'u').source
}

function newGroup(
  { ignoresCase }: Pick<Group, 'ignoresCase'>,
  start: number,
  captures: boolean,
): Group {
  return { start, ignoresCase, captures, hasCapture: false, hasChoice: false }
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
function characters(text: string, ignoresCase: boolean): string {
  if (text.startsWith('\\Q')) {
    const quoted = Array.from(text.slice(2).replace(/\\E$/, ''), literal)
    return quoted.map((one) => (ignoresCase ? inAnyCase(one) : one)).join('')
  }
  if (ignoresCase && /\\[pP]\{/.test(text)) refuse(String.raw`\p after (?i)`)
  const source = character(text)
  return ignoresCase ? inAnyCase(source) : source
}

function character(text: string): string {
  if (text === '.') return `[^${lineEnds}]`
  if (text === '[' || text === '{') return refuse(`a ${text} that is not closed`)
  if (text.startsWith('[')) {
    const [, negation = '', content = ''] = /^\[(\^?)(.*)\]$/su.exec(text) ?? []
    if (content === '') refuse('an empty class')
    return `[${negation}${classContent(content)}]`
  }
  const negated = /^\\[SP]/.test(text) ? text.charAt(1).toLowerCase() + text.slice(2) : ''
  const excluded = asciiClasses.get(negated)
  if (excluded !== undefined) return `[^${excluded}]`
  return text.startsWith('\\') ? `[${classPart(text)}]` : literal(text)
}

/** After a set such as \w, which cannot begin a range, Java takes a hyphen as itself. */
function classContent(content: string): string {
  const parts = content.match(inClass) ?? []
  const followsSet = (index: number) => /^\\[dDwWspP]/.test(parts[index - 1] ?? '')
  return parts
    .map((part, index) => (part === '-' && followsSet(index) ? literal(part) : classPart(part)))
    .join('')
}

function classPart(text: string): string {
  if (text === '[' || text === '&&') return refuse(`${text} within a class`)
  if (!text.startsWith('\\')) return text === '-' ? text : literal(text)
  const name = text.slice(1)
  if (/^([dDwWtnrf]|x[\da-fA-F]{2}|u[\da-fA-F]{4}|[pP]\{[A-Z][a-z]?\})$/.test(name)) return text
  if (/^[^a-zA-Z0-9]$/u.test(name)) return literal(name)
  return asciiClasses.get(name) ?? refuse(text)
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
