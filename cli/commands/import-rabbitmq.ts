// `samsa import --rabbitmq`: sends a definitions.json to a running cluster, and prints its report.

import { readFile } from 'node:fs/promises'
import { fileText, visible } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import {
  type ImportedItem,
  type ImportOptions,
  importDefinitions,
} from '@samsa/kafka-client/queues/queues'
import { type Io, write } from '../command/io.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printTable } from '../format/print.ts'

export async function importRabbitmq(
  cluster: Cluster,
  options: ImportOptions & { readonly file: string },
  io: Io,
): Promise<void> {
  const items = await importDefinitions(cluster, await readJson(options.file), options)
  await printTable<[string, ImportedItem[]]>(
    io,
    [
      { title: 'KIND', value: ([kind]) => visible(kind) },
      { title: 'NEW', value: ([, all]) => countOf(all, 'new') },
      { title: 'EXISTING', value: ([, all]) => countOf(all, 'exists') },
      { title: 'LEFT-OUT', value: ([, all]) => countOf(all, 'left out') },
    ],
    [...Map.groupBy(items, ({ kind }) => kind)],
  )
  for (const { kind, vhost, name, outcome, remark } of items) {
    if (remark === null) continue
    const label = outcome === 'new' || outcome === 'exists' ? 'note' : outcome
    const where = vhost === null ? '' : ` in ${vhost}`
    await write(io.stdout, `${visible(`${label}: ${kind} '${name}'${where}: ${remark}`)}\n`)
  }
  const failed = countOf(items, 'failed')
  if (failed > 0) throw new CommandError(`${counted(failed, 'item')} failed: repeat the import`)
  await note(io, options.execute ? 'imported' : 'nothing was changed; --execute imports this')
}

function countOf(items: readonly ImportedItem[], outcome: ImportedItem['outcome']): number {
  return items.filter((item) => item.outcome === outcome).length
}

async function readJson(file: string): Promise<unknown> {
  try {
    return JSON.parse(fileText(await readFile(file)))
  } catch (error) {
    // Some errors of the parser quote the text, which has passwords.
    const reason = (error as Error).message.replace(/, (\.\.\.)?".*/s, '')
    throw new UsageError(
      `cannot read ${file} as the JSON of 'rabbitmqctl export_definitions': ${visible(reason)}`,
    )
  }
}
