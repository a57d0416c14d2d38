// Splits a filter into tokens with their positions. Pure.

import { FilterError } from './filter-error.ts'

export interface Token {
  readonly kind: 'name' | 'quoted-name' | 'text' | 'number' | 'symbol' | 'end'
  /** Without quotation marks. */
  readonly text: string
  /** Position in the filter, counted from 1. */
  readonly column: number
}

/** Matches one token or white space. A quotation mark inside a text or name is doubled. */
const pattern =
  /(?<space>\s+)|(?<text>'(?:[^']|'')*')|(?<quoted>"(?:[^"]|"")+")|(?<name>[A-Za-z_][\w.-]*)|(?<number>-?\d+(?:\.\d+)?)|(?<symbol><>|!=|<=|>=|[=<>(),])/y

export function tokensOf(filter: string): readonly Token[] {
  const tokens: Token[] = []
  pattern.lastIndex = 0
  for (let at = 0; at < filter.length; at = pattern.lastIndex) {
    const { space, text, quoted, name, number, symbol } = pattern.exec(filter)?.groups ?? {}
    const column = at + 1
    if (text !== undefined) tokens.push({ kind: 'text', text: unquoted(text), column })
    else if (quoted !== undefined) {
      tokens.push({ kind: 'quoted-name', text: unquoted(quoted), column })
    } else if (name !== undefined) tokens.push({ kind: 'name', text: name, column })
    else if (number !== undefined) tokens.push({ kind: 'number', text: number, column })
    else if (symbol !== undefined) tokens.push({ kind: 'symbol', text: symbol, column })
    else if (space === undefined) throw unknown(filter, at)
  }
  tokens.push({ kind: 'end', text: '', column: filter.length + 1 })
  return tokens
}

function unquoted(text: string): string {
  const mark = text.charAt(0)
  return text.slice(1, -1).replaceAll(mark + mark, mark)
}

function unknown(filter: string, at: number): FilterError {
  const found = String.fromCodePoint(filter.codePointAt(at) ?? 0)
  const isQuote = found === "'" || found === '"'
  return new FilterError(isQuote ? `a ${found} that is not closed` : `unexpected ${found}`, at + 1)
}
