// Takes a command from a page, for tests that set up what the page's own test cannot.

import { readFileSync } from 'node:fs'

/** The arguments of the first command that matches, with the page's example values replaced. */
export function pageCommand(
  page: string,
  pattern: RegExp,
  values: Readonly<Record<string, string>> = {},
): string[] {
  const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8')
  const lines = text.split('\n').map((line) => line.replace(/ +#.*/, '').trim())
  const found = lines.find((line) => /^(kubectl )?samsa /.test(line) && pattern.test(line))
  if (found === undefined) throw new Error(`${page} has no command like ${pattern}`)
  const [, ...words] = found.replace(/^kubectl samsa/, 'samsa kube').split(/ +/)
  return words.map((word) => values[word] ?? word.replaceAll("'", ''))
}
