// Parses the code blocks of the documentation pages, and the HTML comments, invisible to readers,
// that say how to run their commands.

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export const checkout = fileURLToPath(new URL('../../..', import.meta.url))

export interface CodeBlock {
  readonly page: string
  /** 1-based line of its fence. */
  readonly line: number
  readonly language: string
  readonly text: string
  readonly notRun?: string | undefined
  readonly before: string
  readonly until?: string | undefined
  readonly prints?: string | undefined
}

/**
 * The supported comments, each placed right before its block:
 *
 *     <!-- not run: REASON -->        it needs more than Node; names a test that runs it, if any
 *     <!-- run first: COMMANDS -->    sets up what readers already have, such as a topic
 *     <!-- run until: TEXT -->        the command runs until Ctrl-C, and prints TEXT
 *     <!-- prints: TEXT -->           the block prints TEXT
 *
 * With an empty line after it, `not run` applies to all blocks of its section.
 */
const marks = new Set(['not run', 'run first', 'run until', 'prints'])
/** A heading, a comment with the line after it, a code block, or a line of text. */
const part =
  /^(#{1,6}) .+$|^ *<!-- ([a-z ]+):\s([^]*?) ?-->\n(\n?)|^ *```(\w*)\n([^]*?)^ *```$|^.*\S.*$/gm

export function codeBlocksOf(page: string): CodeBlock[] {
  const text = readFileSync(`${checkout}/${page}`, 'utf8')
  const blocks: CodeBlock[] = []
  /** Reasons not to run the blocks of the open sections, by the level of their headings. */
  let notRun: (string | undefined)[] = [undefined]
  let said = new Map<string, string>()
  for (const match of text.matchAll(part)) {
    const [whole, level, mark, value = '', emptyLine, language, code = ''] = match
    const line = text.slice(0, match.index).split('\n').length
    const wrong = (why: string) => new Error(`${page}:${line}: ${why}: ${whole.split('\n')[0]}`)
    if (level !== undefined) {
      notRun = notRun.slice(0, level.length)
      notRun[level.length] = undefined
    } else if (mark === 'not run' && emptyLine !== '') {
      notRun[notRun.length - 1] = value
    } else if (mark !== undefined) {
      if (marks.has(mark) && emptyLine !== '') throw wrong('only `not run` is for a section')
      said.set(mark, value)
      continue
    } else if (language !== undefined) {
      const unknown = [...said.keys()].find((one) => !marks.has(one))
      if (unknown !== undefined && language === 'sh') throw wrong(`'${unknown}' is no such comment`)
      blocks.push({
        page,
        line,
        language,
        text: code,
        notRun: said.get('not run') ?? notRun.findLast((reason) => reason !== undefined),
        before: said.get('run first') ?? '',
        until: said.get('run until'),
        prints: said.get('prints'),
      })
    } else if ([...said.keys()].some((one) => marks.has(one))) {
      throw wrong('no block follows the comment')
    }
    said = new Map()
  }
  return blocks
}
