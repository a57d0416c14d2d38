// `samsa context`: saves how to reach clusters under names, and chooses the one that commands use.

import { resolve } from 'node:path'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { readClientConfig } from '../command/client-config.ts'
import { defineCommand } from '../command/command.ts'
import { readContexts, writeContexts } from '../command/contexts.ts'
import { warningPrinter, write } from '../command/io.ts'
import { flag, required, text, withShortName } from '../command/options.ts'
import { refusePassword } from '../command/schema-registry.ts'
import { UsageError } from '../errors.ts'
import { printJson, printTable } from '../format/print.ts'

export const contextAdd = defineCommand({
  positionals: '<name>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    bootstrapServer: withShortName(
      'b',
      required(text('HOST:PORT', 'Brokers to start from, separated by commas.')),
    ),
    commandConfig: text('FILE', "How to connect, in the names of Kafka's clients."),
    schemaRegistry: text('URL', 'The schema registry of its records.'),
    use: flag('Make it the current context.'),
  },
  notes: `The first context becomes the current one. Only the path of the file is saved.

Example:
  samsa context add production -b kafka.example.com:9093 --command-config admin.properties`,
  async run({ options, positionals: [name = ''], io }) {
    const { env = {} } = io
    const { bootstrapServer } = options
    parseAddresses(bootstrapServer)
    await readClientConfig(options.commandConfig, {
      bootstrapServer,
      env,
      warn: warningPrinter(io),
    })
    if (options.schemaRegistry !== undefined) refusePassword(options.schemaRegistry)
    const { current, contexts } = readContexts(env)
    const added = {
      bootstrapServer,
      commandConfig:
        options.commandConfig === undefined ? undefined : resolve(options.commandConfig),
      schemaRegistry: options.schemaRegistry,
    }
    const isCurrent = options.use || current === null
    writeContexts(env, {
      current: isCurrent ? name : current,
      contexts: new Map([...contexts, [name, added]]),
    })
    await write(io.stdout, `context ${name} saved${isCurrent ? ', and in use' : ''}\n`)
  },
})

export const contextUse = defineCommand({
  positionals: '<name>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {},
  async run({ positionals: [name = ''], io }) {
    const { env = {} } = io
    const { contexts } = readContexts(env)
    const chosen = contexts.get(name)
    if (chosen === undefined) throw unknownContext(name)
    writeContexts(env, { current: name, contexts })
    await write(io.stdout, `context ${name} in use: ${chosen.bootstrapServer}\n`)
  },
})

export const contextList = defineCommand({
  positionals: '',
  options: { json: flag('Print JSON for programs instead of text for people.') },
  async run({ options, io }) {
    const { current, contexts } = readContexts(io.env ?? {})
    const rows = [...contexts].map(([name, context]) => ({
      name,
      isCurrent: name === current,
      ...context,
    }))
    if (options.json) return await printJson(io, rows)
    if (rows.length === 0) {
      return await write(
        io.stdout,
        "no contexts; 'samsa context add --help' shows how to add one\n",
      )
    }
    await printTable<(typeof rows)[number]>(
      io,
      [
        { title: 'CURRENT', value: ({ isCurrent }) => (isCurrent ? '*' : null) },
        { title: 'NAME', value: ({ name }) => name },
        { title: 'BOOTSTRAP SERVER', value: ({ bootstrapServer }) => bootstrapServer },
        { title: 'COMMAND CONFIG', value: ({ commandConfig }) => commandConfig ?? null },
        { title: 'SCHEMA REGISTRY', value: ({ schemaRegistry }) => schemaRegistry ?? null },
      ],
      rows,
    )
  },
})

export const contextRemove = defineCommand({
  positionals: '<name>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {},
  async run({ positionals: [name = ''], io }) {
    const { env = {} } = io
    const { current, contexts } = readContexts(env)
    if (!contexts.has(name)) throw unknownContext(name)
    writeContexts(env, {
      current: current === name ? null : current,
      contexts: new Map([...contexts].filter(([one]) => one !== name)),
    })
    await write(io.stdout, `context ${name} removed\n`)
  },
})

function unknownContext(name: string): UsageError {
  return new UsageError(`there is no context '${name}'; 'samsa context list' shows them`)
}
