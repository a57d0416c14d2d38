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
  options: { ...nodeOptions, json: flag('Print JSON.') },
  notes: `Reads a server.properties as samsa node does, or without a file the environment. Each key
works, has no effect, or is refused; the exit code is 2 if anything is refused. It needs no cluster
and changes nothing. Key stores, ports and data directories are not opened.

Example:
  samsa config check server.properties`,
  async run({ positionals: [configFile], options, io }) {
    const { examineNodeConfig } = await import('../serve/node-config.ts')
    const { override: overrides, initialControllers } = options
    const rows = examineNodeConfig({ configFile, overrides, initialControllers }, io.env)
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
