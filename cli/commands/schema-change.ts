// `samsa schema check`, `register` and `delete`.

import { readFile } from 'node:fs/promises'
import { extname } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { fileText, printable } from '@samsa/base/text'
import { refuseUnseen } from '@samsa/kafka-client/access/new-names'
import { ifAbsent, path } from '@samsa/kafka-client/schema-registry/registry'
import {
  type Definition,
  nameOf,
  type Reference,
  type Version,
} from '@samsa/kafka-client/schema-registry/version'
import { type ClientInvocation, defineClientCommand } from '../command/client-command.ts'
import { confirm, isAsking, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { subjectNames } from '../command/name-sources.ts'
import { forEachName, selectNames } from '../command/named-things.ts'
import { choice, flag, integer, repeated } from '../command/options.ts'
import { neededRegistry, schemaRegistryOption } from '../command/schema-registry.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

const withFile = {
  positionals: '<subject> <file>',
  positionalsMin: 2,
  positionalsMax: 2,
  options: {
    type: choice(['avro', 'protobuf', 'json'], "The format; if left out, by the file's ending."),
    reference: repeated('NAME=SUBJECT:VERSION', 'A type, import or $ref from another subject.'),
    normalize: flag('Ignore differences without meaning, such as the order of properties.'),
    schemaRegistry: schemaRegistryOption,
  },
}

export const schemaCheck = defineClientCommand({
  ...withFile,
  notes: `Changes nothing. Ends with 0 if the schema meets the subject's level of compatibility, or
if the subject is new. Otherwise it prints what breaks, and ends with 1.

Example:
  samsa schema check orders-value order.avsc`,
  async run(invocation) {
    const { io, json } = invocation
    const { subject, registry, post } = await offerOf(invocation)
    const { is_compatible: isCompatible, messages = [] } = await post<Verdict>(
      path`/compatibility/subjects/${subject}/versions`,
    )
    // A misspelt subject passes every check, so say that it is new.
    const isNew = (await registry.versions(subject).catch(ifAbsent([]))).length === 0
    const verdict = isNew ? `valid; ${subject} has no versions yet` : `compatible with ${subject}`
    const lines = isCompatible ? [verdict] : messages
    if (json) await printJson(io, { subject, isNew, isCompatible, messages })
    else await write(io.stdout, lines.map((line) => `${printable(line)}\n`).join(''))
    if (!isCompatible) throw new CommandError(`the schema is not compatible with ${subject}`)
  },
})

interface Verdict {
  readonly is_compatible: boolean
  readonly messages?: readonly string[]
}

export const schemaRegister = defineClientCommand({
  ...withFile,
  notes: `A schema that the subject has already keeps its version. The file - is standard input.

Examples:
  samsa schema register orders-value order.avsc
  samsa schema register orders-value order.proto --reference money.proto=money:1`,
  async run(invocation) {
    const { io, json } = invocation
    const { subject, post } = await offerOf(invocation)
    const added = await post<Version>(path`/subjects/${subject}/versions`)
    // Older registries answer with the id alone.
    const { id, version } = added.version ? added : await post<Version>(path`/subjects/${subject}`)
    if (json) await printJson(io, { subject, version, id })
    else await write(io.stdout, `${nameOf({ subject, version })} has id ${id}\n`)
  },
})

const typesByEnding = new Map([
  ['.avsc', 'avro'],
  ['.proto', 'protobuf'],
  ['.json', 'json'],
])

/** Reads the schema that a command line names; `post` sends it to a path of the registry. */
async function offerOf(invocation: ClientInvocation<typeof withFile.options>) {
  const { options, positionals, io } = invocation
  const [subject = '', file = ''] = positionals
  refuseUnseen('subject', subject)
  const type = options.type ?? typesByEnding.get(extname(file).toLowerCase())
  if (type === undefined) {
    throw new UsageError(`give --type, as '${file}' does not end in .avsc, .proto or .json`)
  }
  const schema = await (file === '-' ? buffer(io.stdin) : readFile(file))
    .then(fileText)
    .catch((error: Error) => {
      throw new UsageError(`cannot read ${file}: ${error.message}`)
    })
  const references = options.reference.map(referenceOf)
  const definition: Definition = { schemaType: type.toUpperCase(), schema, references }
  const registry = await neededRegistry(invocation)
  const query = `?verbose=true${options.normalize ? '&normalize=true' : ''}`
  const what = `${file} (--type ${type})`
  const post = <T>(url: string) => registry.call<T>('POST', url + query, what, definition)
  return { subject, registry, post }
}

function referenceOf(text: string): Reference {
  const [, name, subject, version] = /^([^=]+)=(.+):(\d+)$/.exec(text) ?? []
  if (name && subject) return { name, subject, version: Number(version) }
  throw new UsageError(`--reference '${text}' is not NAME=SUBJECT:VERSION, as shop.Money=money:1`)
}

export const schemaDelete = defineClientCommand({
  positionals: '<subject|pattern>...',
  positionalsMin: 1,
  options: {
    version: integer('N', 'Only this version.', { min: 1 }),
    permanent: flag('Delete for good, also what is soft-deleted.'),
    dryRun: flag('Only show which subjects would be deleted.'),
    schemaRegistry: schemaRegistryOption,
    yes: yesOption,
  },
  notes: 'Without --permanent the deletion is soft: consumers still find the schemas by their ids.',
  async run(invocation) {
    const { options, positionals, io, json } = invocation
    const { version, permanent, dryRun } = options
    const registry = await neededRegistry(invocation)
    const source = subjectNames(registry, permanent)
    const { names, isSingle } = await selectNames(source, positionals)
    const whatOf = (subject: string) =>
      printable(version === undefined ? `subject ${subject}` : nameOf({ subject, version }))
    // A mistyped name is reported before the question, and before any other subject is deleted.
    if (dryRun || !isSingle || isAsking(invocation)) {
      await forEachName(source, names, (subject) =>
        registry.versions(subject, { deleted: permanent }),
      )
    }
    if (dryRun) {
      if (json) return await printJson(io, { chosen: names })
      return await write(
        io.stdout,
        names.map((one) => `${whatOf(one)} would be deleted\n`).join(''),
      )
    }
    await confirm(invocation, () => [
      `This deletes ${names.map(whatOf).join(', ')} from the schema registry ${registry.where}.`,
      ...(permanent ? ['Records that were written with it may become unreadable for good.'] : []),
    ])
    const rows = await forEachName(source, names, async (subject) => {
      const what = whatOf(subject)
      const url = path`/subjects/${subject}` + (version === undefined ? '' : `/versions/${version}`)
      const remove = (query: string) => registry.call('DELETE', url + query, `to delete ${what}`)
      // Registries demand a soft deletion first.
      if (permanent) await remove('').catch(ifAbsent(null))
      const versions = [await remove(`?permanent=${permanent}`)].flat()
      if (!json) await write(io.stdout, `${permanent ? 'deleted' : 'soft-deleted'} ${what}\n`)
      return { subject, versions, permanent }
    })
    if (json) await printJson(io, isSingle ? rows[0] : rows)
  },
})
