// `samsa schema list` and `get`: the subjects of a schema registry, their versions and schemas.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { printable } from '@samsa/base/text'
import { concurrentRequestsMax } from '@samsa/kafka-client/schema-registry/limits'
import { ifAbsent } from '@samsa/kafka-client/schema-registry/registry'
import {
  type Definition,
  linesOf,
  typeOf,
  type Version,
} from '@samsa/kafka-client/schema-registry/version'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { subjectNames } from '../command/name-sources.ts'
import { selectNames, withNameSuggestion } from '../command/named-things.ts'
import { flag, integer } from '../command/options.ts'
import { neededRegistry, schemaRegistryOption } from '../command/schema-registry.ts'
import { UsageError } from '../errors.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

const shared = {
  deleted: flag('Also what is soft-deleted.'),
  schemaRegistry: schemaRegistryOption,
}

type Row = Version & { readonly deleted: boolean }

const columns: readonly Column<Row>[] = [
  { title: 'SUBJECT', value: ({ subject }) => printable(subject) },
  { title: 'VERSION', value: ({ version }) => version },
  { title: 'ID', value: ({ id }) => id },
  { title: 'TYPE', value: typeOf },
]
const deletedColumn: Column<Row> = {
  title: 'DELETED',
  value: (row) => (row.deleted ? 'yes' : 'no'),
}

export const schemaList = defineClientCommand({
  positionals: '[subject|pattern]...',
  options: shared,
  notes: `Shows the latest version of each subject; with subjects, patterns or --deleted, all
versions. In a pattern, * is any text and ? one character.`,
  async run(invocation) {
    const { options, positionals, io, json } = invocation
    const registry = await neededRegistry(invocation)
    const source = subjectNames(registry, options.deleted)
    const subjects =
      positionals.length > 0 ? (await selectNames(source, positionals)).names : await source.list()
    const found = subjects.map((subject) => ({ subject, rows: [] as Row[] }))
    await forEachLimited(found, concurrentRequestsMax, async ({ subject, rows }) => {
      const all = await withNameSuggestion(source, subject, () =>
        registry.versions(subject, options),
      )
      const live = new Set(
        options.deleted ? await registry.versions(subject).catch(ifAbsent([])) : all,
      )
      for (const version of positionals.length > 0 || options.deleted ? all : all.slice(-1)) {
        const one = await registry.version(subject, version, options)
        rows.push({ ...withType(one), deleted: !live.has(version) })
      }
    })
    const listed = found.flatMap(({ rows }) => rows)
    const shown = options.deleted ? [...columns, deletedColumn] : columns
    await (json ? printJson(io, listed) : printTable(io, shown, listed))
  },
})

export const schemaGet = defineClientCommand({
  positionals: '[subject]',
  positionalsMax: 1,
  options: {
    version: integer('N', 'The version of the subject; the latest if left out.', { min: 1 }),
    id: integer('ID', 'The id of a schema, instead of a subject.', { min: 1 }),
    ...shared,
  },
  notes: `--json also shows its references, metadata and rules.

Example:
  samsa schema get orders-value --version 2 > order.avsc`,
  async run(invocation) {
    const { options, positionals, io, json } = invocation
    const { id, version } = options
    const [subject] = positionals
    if (id === undefined ? subject === undefined : (subject ?? version) !== undefined) {
      throw new UsageError('give a subject, with or without --version, or else --id')
    }
    const registry = await neededRegistry(invocation)
    const found = await (id === undefined
      ? withNameSuggestion(subjectNames(registry, options.deleted), subject ?? '', () =>
          registry.version(subject ?? '', version ?? 'latest', options),
        )
      : registry.byId(id))
    if (json) return await printJson(io, withType(found))
    const lines = linesOf(found).map((line) => (io.stdoutIsTerminal ? printable(line) : line))
    await write(io.stdout, Buffer.from(`${lines.join('\n')}\n`))
  },
})

/** Registries leave out the type of an Avro schema. */
function withType<D extends Definition>(definition: D): D {
  return { ...definition, schemaType: definition.schemaType ?? 'AVRO' }
}
