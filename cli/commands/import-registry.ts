// `samsa import --registry`: copies another schema registry into the cluster's, with its ids.

import { printable } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { throwIfStopped } from '@samsa/kafka-client/retry'
import { readContents, writePlan } from '@samsa/kafka-client/schema-registry/import'
import { planImport } from '@samsa/kafka-client/schema-registry/import-plan'
import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { scopeName } from '@samsa/kafka-client/schema-registry/version'
import { type Io, warningPrinter, write } from '../command/io.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note } from '../format/print.ts'
import { StatusLine } from '../format/status-line.ts'

interface Options {
  readonly source: SchemaRegistry
  readonly skipSubject: readonly string[]
  readonly execute: boolean
}

export async function importRegistry(cluster: Cluster, options: Options, io: Io): Promise<void> {
  const status = new StatusLine(io)
  const progress = (verb: string, what: string) => (done: number, total: number) => {
    throwIfStopped(io.signal)
    if (done > 0) status.show(`${verb} ${done} of ${counted(total, what)}`)
  }
  const print = (line: string) => write(io.stdout, `${printable(line)}\n`)
  const read = async (registry: SchemaRegistry, skipped: readonly string[]) => {
    const all = await registry.subjects({ deleted: true })
    const unknown = skipped.find((one) => !all.includes(one))
    if (unknown !== undefined) throw new UsageError(`there is no subject ${unknown} to skip`)
    const subjects = all.filter((one) => !skipped.includes(one))
    return await readContents(registry, subjects, progress('read', 'subject')).finally(() =>
      status.close(),
    )
  }
  const target = new SchemaRegistry(cluster)
  const source = await read(options.source, options.skipSubject)
  const plan = await planImport(source, await read(target, []))
  const { added, deleted, configs, conflicts } = plan
  for (const conflict of conflicts) await print(conflict)
  if (conflicts.length > 0) {
    throw new CommandError(
      `nothing was changed, as ${counted(conflicts.length, 'version')} cannot be imported: give ` +
        "--skip-subject, or remove what is in the way by 'samsa schema delete --permanent'",
    )
  }
  const total = counted(source.versions.size, 'version')
  await print(`${total}: ${added.length} to add, ${deleted.length} to mark as deleted`)
  for (const { scope, name, value } of configs) {
    await print(`config of ${scopeName(scope)}: ${name}=${JSON.stringify(value)}`)
  }
  if (!options.execute) return await note(io, 'nothing was changed; --execute imports this')
  const leftOut = await writePlan(target, plan, progress('added', 'version')).finally(() =>
    status.close(),
  )
  for (const reason of leftOut) warningPrinter(io)(reason)
  await note(io, 'imported')
}
