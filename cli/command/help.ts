// Help texts of the program, of a command family (`samsa topic`), and of a single command.

import type { Command, CommandEntry, CommandGroup } from './command.ts'
import { helpOption } from './command.ts'
import { type OptionTable, optionName } from './options.ts'
import { wrap } from './wrap.ts'

const columnsMax = 96

export function programHelp(groups: readonly CommandGroup[]): string {
  const width = widthOf(groups.flatMap(({ commands }) => commands))
  const lists = groups.map(({ title, commands }) => `${title}:\n${commandList(commands, width)}`)
  return `samsa: event streaming that every Kafka client can use

Usage: samsa <command> [options]

${lists.join('\n\n')}

Options:
  --help, -h      Show help; after a command, that of the command.
  --version, -V   Show the version.

Most commands that talk to a cluster work against any Kafka: --bootstrap-server names it.
'ls' is short for 'list', and 'rm' for 'delete' or 'remove'.
`
}

export function familyHelp(family: string, entries: readonly CommandEntry[]): string {
  return `Usage: samsa ${family} <command> [options]

Commands:
${commandList(entries, widthOf(entries))}

'samsa ${family} <command> --help' shows the options of a command.
`
}

function widthOf(entries: readonly CommandEntry[]): number {
  return Math.max(...entries.map(({ name }) => name.length)) + 2
}

function commandList(entries: readonly CommandEntry[], width: number): string {
  return entries.map(({ name, summary }) => `  ${name.padEnd(width)}${summary}`).join('\n')
}

export function commandHelp(entry: CommandEntry, command: Command): string {
  const positionals = command.positionals === '' ? '' : ` ${command.positionals}`
  const notes = command.notes === '' ? '' : `\n${command.notes.trim()}\n`
  return `${entry.summary}

Usage: samsa ${entry.name}${positionals} [options]

Options:
${optionList({ ...command.options, ...helpOption })}
${notes}`
}

function optionList(options: OptionTable): string {
  const rows = Object.entries(options).map(([key, option]) => {
    const value = option.placeholder === undefined ? '' : ` ${option.placeholder}`
    const repeats = option.repeats === true ? ' May be repeated.' : ''
    const short = option.short === undefined ? '' : `, -${option.short}`
    return { left: `${optionName(key)}${short}${value}`, right: option.help + repeats }
  })
  const width = Math.min(34, Math.max(...rows.map(({ left }) => left.length)) + 2)
  return rows
    .map(({ left, right }) => {
      const lines = wrap(right, columnsMax - width - 2)
      // An option too wide for its column gets a separate line.
      const first =
        left.length + 2 <= width ? [`  ${left.padEnd(width)}${lines.shift() ?? ''}`] : [`  ${left}`]
      return [...first, ...lines.map((line) => `  ${' '.repeat(width)}${line}`)].join('\n')
    })
    .join('\n')
}
