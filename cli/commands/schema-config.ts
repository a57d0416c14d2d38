// `samsa schema config`: shows or changes the level of compatibility and the mode, of the whole
// schema registry or of subjects.

import { printable } from '@samsa/base/text'
import { ifAbsent, type SchemaRegistry, scoped } from '@samsa/kafka-client/schema-registry/registry'
import { defineClientCommand } from '../command/client-command.ts'
import { subjectNames } from '../command/name-sources.ts'
import { nearestName, selectNames } from '../command/named-things.ts'
import { choice, flag, type Option } from '../command/options.ts'
import { neededRegistry, schemaRegistryOption } from '../command/schema-registry.ts'
import { UsageError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

const levels = ['BACKWARD', 'FORWARD', 'FULL'].flatMap((one) => [one, `${one}_TRANSITIVE`])

/** The registry's words are in capitals, which people need not type. */
function keyword(words: readonly string[], help: string): Option<string | undefined> {
  const option = choice(words, help)
  const normalized = (input: string) => input.toUpperCase().replaceAll('-', '_')
  return { ...option, read: (texts, name) => option.read(texts.map(normalized), name) }
}

interface Row {
  /** Null for the registry's defaults. */
  readonly subject: string | null
  readonly compatibility: string | null
  readonly isInherited: boolean
  readonly mode: string | null
}

const columns: readonly Column<Row>[] = [
  { title: 'SUBJECT', value: ({ subject }) => printable(subject ?? '(default)') },
  { title: 'COMPATIBILITY', value: ({ compatibility }) => compatibility },
  { title: 'INHERITED', value: ({ isInherited }) => (isInherited ? 'yes' : 'no') },
  { title: 'MODE', value: ({ mode }) => mode },
]

export const schemaConfig = defineClientCommand({
  positionals: '[subject|pattern]...',
  options: {
    compatibility: keyword(['NONE', ...levels], 'Set what a new version must be compatible with.'),
    mode: keyword(['READWRITE', 'READONLY', 'IMPORT'], 'Set whether schemas can be registered.'),
    reset: flag("Remove the subjects' own config and mode, so that they inherit the defaults."),
    schemaRegistry: schemaRegistryOption,
  },
  notes: `Without a subject, it shows or changes the defaults of the registry. A subject can get its
settings before its first version. A pattern chooses among the subjects that exist now.

Examples:
  samsa schema config
  samsa schema config orders-value --compatibility full`,
  async run(invocation) {
    const { options, positionals, io, json } = invocation
    const { compatibility, mode, reset } = options
    if (reset && (positionals.length === 0 || (compatibility ?? mode) !== undefined)) {
      throw new UsageError(
        '--reset needs a subject, and goes with neither --compatibility nor --mode',
      )
    }
    const registry = await neededRegistry(invocation)
    const source = subjectNames(registry)
    const scopes = positionals.length === 0 ? [''] : (await selectNames(source, positionals)).names
    const rows: Row[] = []
    for (const scope of scopes) {
      const change = (method: string, setting: 'config' | 'mode', body?: object) =>
        registry.call(method, scoped(setting, scope), `to change the ${setting}`, body)
      // A read-only subject refuses changes of its config, so the order depends on the new mode.
      if (reset) await change('DELETE', 'mode').catch(ifAbsent(null))
      if (reset) await change('DELETE', 'config').catch(ifAbsent(null))
      if (mode !== undefined && mode !== 'READONLY') await change('PUT', 'mode', { mode })
      if (compatibility !== undefined) await change('PUT', 'config', { compatibility })
      if (mode === 'READONLY') await change('PUT', 'mode', { mode })
      rows.push(await settingsOf(registry, scope))
    }
    await (json ? printJson(io, rows) : printTable(io, columns, rows))
    // A mistyped subject is accepted like any new one.
    for (const subject of positionals.filter((one) => scopes.includes(one))) {
      if ((await registry.versions(subject).catch(ifAbsent([]))).length > 0) continue
      const near = await nearestName(source, subject)
      const hint = near === undefined ? '' : `; did you mean '${near}'?`
      await note(io, `subject ${subject} has no versions yet${hint}`)
    }
  },
})

async function settingsOf(registry: SchemaRegistry, scope: string): Promise<Row> {
  const levelOf = async (of: string, inherited: boolean) => {
    const { compatibilityLevel: level } = await registry.config(of, { inherited })
    return typeof level === 'string' ? printable(level) : null
  }
  const own = await levelOf(scope, false)
  const url = `${scoped('mode', scope)}?defaultToGlobal=true`
  const { mode } = await registry
    .call<{ mode?: unknown }>('GET', url, 'mode')
    .catch(ifAbsent({ mode: null }))
  return {
    subject: scope === '' ? null : scope,
    // Some registries ignore defaultToGlobal.
    compatibility: own ?? (await levelOf(scope, true)) ?? (await levelOf('', true)),
    isInherited: own === null,
    mode: typeof mode === 'string' ? printable(mode) : null,
  }
}
