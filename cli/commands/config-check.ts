// `samsa config check`: tells what a node would make of each key of a configuration.

import { defineCommand } from '../command/command.ts'
import { nodeOptions } from '../command/node-options.ts'
import { flag } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

const order = ['works', 'no effect', 'warning', 'refused']

export const configCheck = defineCommand({
  positionals: '[file]',
  positionalsMax: 1,
  options: {
    ...nodeOptions,
    syntaxOnly: flag("Leave out this machine's key files, directories, ports and memory."),
    json: flag('Print JSON.'),
  },
  notes: `Reads a server.properties as samsa node does, or without a file the environment. Each key
works, has no effect, or is refused; the exit code is 2 if anything is refused. It needs no cluster
and changes nothing. If no key is refused, it tries the key files, data directories and ports as a
start would; a port that is in use gets a warning. For a file that is meant for another machine,
pass --syntax-only.

Example:
  samsa config check server.properties`,
  async run({ positionals: [configFile], options, io }) {
    const { checkNode } = await import('../serve/check-node.ts')
    const { override: overrides, initialControllers, syntaxOnly: isSyntaxOnly } = options
    const rows = (
      await checkNode({ configFile, overrides, initialControllers, isSyntaxOnly }, io.env)
    )
      .map(({ name, verdict, message }) => ({
        key: name,
        verdict: verdict === 'passed over' ? 'no effect' : verdict,
        note: message.replace(`${name} has no effect here`, '').replace(/^: |^ \((.*)\)$/, '$1'),
      }))
      .toSorted((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict))
    type Row = (typeof rows)[number]
    const columns = [
      { title: 'KEY', value: (row: Row) => row.key },
      { title: 'VERDICT', value: (row: Row) => row.verdict },
      { title: 'NOTE', value: (row: Row) => row.note },
    ]
    await (options.json ? printJson(io, rows) : printTable(io, columns, rows))
    const refused = rows.filter(({ verdict }) => verdict === 'refused').length
    if (refused > 0) throw new CommandError(`a node would not start: ${refused} refused`, 2)
    await note(io, 'nothing is refused')
  },
})
