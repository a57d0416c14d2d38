// Everything that the docs mention exists: commands and their options, also in prose and in blocks
// that are not run, and the pages, sections and files that links point to.

import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { CommandEntry } from '@samsa/cli/command/command'
import { findCommand } from '@samsa/cli/command/find'
import { optionName } from '@samsa/cli/command/options'
import { commands } from '@samsa/cli/command/table'
import { describe, expect, it } from 'vitest'
import { commandsPage } from '../../../scripts/gen-commands.ts'

const pages = [
  'README.md',
  'CONTRIBUTING.md',
  'SECURITY.md',
  ...globSync([
    'docs/**/*.md',
    'examples/{,*/}README.md',
    'client/README.md',
    '{base,broker,cli,console,controller,doctor,kafka-client,operator,proto,broker/*}/README.md',
  ]),
]
/** Code blocks, which may be indented. */
const block = /^ *```\w*\n([^]*?)^ *```$/gm

/** Everything from `samsa` to the end of the command, in blocks and in text. */
function mentionsOf(page: string): string[] {
  const text = readFileSync(page, 'utf8')
  const lines = [...text.matchAll(block)].flatMap(([, code = '']) =>
    code.replace(/\\\n/g, ' ').split('\n'),
  )
  const spans = [...text.replace(block, '').matchAll(/`([^`]+)`/g)].map(([, code = '']) => code)
  return [...lines, ...spans].flatMap((code) => {
    const plain = code.replace(/\s+/g, ' ').replaceAll('\\|', '|')
    const parts = plain.replace('kubectl samsa', 'samsa kube').split(/ \| | # |; | "\$@"/)
    // `helm install samsa` and `helm upgrade samsa` are about the chart.
    return parts.flatMap(
      (part) => /(?:^|(?<!install|upgrade)[ (])samsa ([a-z].*)/.exec(part)?.[1] ?? [],
    )
  })
}

/** The commands in a mention, such as both of `topic create|list`; none for `samsa topic`. */
function entriesOf(first: string, second: string): (CommandEntry | undefined)[] {
  const single = commands.find(({ name }) => name === first)
  if (single !== undefined) return [single]
  const isFamily = commands.some(({ name }) => name.startsWith(`${first} `))
  if (second === '' && isFamily) return []
  return second.split('|').map((one) => findCommand([first, one], commands)?.entry)
}

/** Returns null if the mentioned commands and options exist. */
async function mistakeIn(mention: string): Promise<string | null> {
  const [first = '', second = ''] = mention.split(' ')
  const given = mention.match(/(?<= )--?[a-z][a-z-]*/g) ?? []
  for (const entry of entriesOf(first, second)) {
    if (entry === undefined) return `no such command: samsa ${mention}`
    const options = Object.entries((await entry.load()).options)
    const names = options.flatMap(([key, { short }]) => [optionName(key), `-${short}`])
    const unknown = given.filter((name) => !names.includes(name) && name !== '--help')
    if (unknown.length > 0) return `no option ${unknown.join(', ')}: samsa ${mention}`
  }
  return null
}

/** A page's heading anchors, as GitHub generates them. */
function anchorsOf(page: string): string[] {
  const headings =
    readFileSync(page, 'utf8')
      .replace(block, '')
      .match(/^#+ .*$/gm) ?? []
  return headings.map((heading) =>
    heading
      .replace(/^#+ /, '')
      .toLowerCase()
      .replace(/[^\p{L}\d _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}

function isThere(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#')
  const target = path === '' ? page : join(dirname(page), path)
  if (!existsSync(target)) return false
  return anchor === undefined || anchorsOf(target).includes(anchor)
}

describe.each(pages)('%s', (page) => {
  it('mentions commands and options that exist', async () => {
    const mentions = mentionsOf(page).filter((mention) => !mention.startsWith('ready'))
    const mistakes = await Promise.all(mentions.map(mistakeIn))
    expect(mistakes.filter((mistake) => mistake !== null)).toEqual([])
  })

  it('links only to files and headings that exist', () => {
    const links = [...readFileSync(page, 'utf8').matchAll(/\]\(([^)\s]+)\)/g)]
    const inside = links.map(([, link = '']) => link).filter((link) => !/^\w+:/.test(link))
    expect(inside.filter((link) => !isThere(page, link))).toEqual([])
  })
})

it('the table of contents lists every page once', () => {
  const listed = [...readFileSync('docs/README.md', 'utf8').matchAll(/^- \[.+?\]\((.+?)\)/gm)]
  const all = globSync('**/*.md', { cwd: 'docs' }).filter((page) => page !== 'README.md')
  expect(listed.map(([, page = '']) => page).sort()).toEqual(all.sort())
})

it('COMMANDS.md matches what npm run gen generates from the table of commands', () => {
  expect(readFileSync('docs/reference/COMMANDS.md', 'utf8')).toBe(commandsPage())
})
