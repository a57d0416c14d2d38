// Indents JSON and splits it into tokens for syntax colouring. Numbers keep their original text, as
// a parser would round those beyond 2^53. Pure.

export interface Piece {
  readonly kind: 'key' | 'string' | 'number' | 'word' | 'mark'
  readonly text: string
}

const token = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*|true|false|null|[{}[\],:]|\s+/y

/** Indentation grows with the square of the depth: 100 kB of brackets would take gigabytes. */
const depthMax = 64

/** Undefined for invalid JSON, and for JSON that is nested too deeply to indent. */
export function jsonPieces(text: string): Piece[] | undefined {
  try {
    JSON.parse(text)
  } catch {
    return undefined
  }
  const pieces: Piece[] = []
  const add = (kind: Piece['kind'], one: string) => pieces.push({ kind, text: one })
  let depth = 0
  const line = () => `\n${'  '.repeat(depth)}`
  const tokens = [...tokensOf(text)]
  for (const [index, one] of tokens.entries()) {
    const next = tokens[index + 1]
    if (one === '{' || one === '[') {
      if (++depth > depthMax) return undefined
      add('mark', next === '}' || next === ']' ? one : one + line())
    } else if (one === '}' || one === ']') {
      depth--
      const isEmpty = tokens[index - 1] === '{' || tokens[index - 1] === '['
      add('mark', isEmpty ? one : line() + one)
    } else if (one === ',') add('mark', one + line())
    else if (one === ':') add('mark', ': ')
    else if (one.startsWith('"')) add(next === ':' ? 'key' : 'string', one)
    else add(/^[-\d]/.test(one) ? 'number' : 'word', one)
  }
  return pieces
}

function* tokensOf(text: string): Generator<string> {
  token.lastIndex = 0
  for (let match = token.exec(text); match !== null; match = token.exec(text)) {
    if (match[0].trim() !== '') yield match[0]
  }
}
