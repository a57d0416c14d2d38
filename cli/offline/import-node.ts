// Shows the plan of an import, its progress, and its comparison with the source.

import type { Logger } from '@samsa/base/logger'
import type { Comparison } from '@samsa/broker/import/compare'
import { executeImport } from '@samsa/broker/import/execute'
import { type DirectoryImport, type ImportPlan, planImport } from '@samsa/broker/import/plan'
import { readUsersIn } from '@samsa/broker/import/users'
import { counted } from '@samsa/kafka-client/counted'
import { type Io, write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { note, printTable } from '../format/print.ts'
import { StatusLine } from '../format/status-line.ts'
import type { Column } from '../format/table.ts'
import { formatSize } from '../units.ts'
import { type NodeArguments, onStoppedNode } from './stopped-node.ts'

export interface ImportArguments extends NodeArguments {
  readonly from: string
  readonly execute: boolean
}

export function importNode(options: ImportArguments, io: Io): Promise<void> {
  return onStoppedNode(options, io, async (config, logger) => {
    const from = options.from.split(',').map((path) => path.trim())
    const plan = await planImport(from.filter(Boolean), config)
    await printPlan(plan, io)
    if (!options.execute) return note(io, "--execute imports this; Kafka's files are not changed")
    await printComparison(await execute(plan, logger, io), io)
    await note(io, `node ${config.nodeId} is imported; when all are, start them by samsa node`)
  })
}

const columns: readonly Column<DirectoryImport>[] = [
  { title: 'FROM', value: ({ from }) => from.path },
  { title: 'TO', value: ({ to }) => to },
  { title: 'REPLICAS', value: ({ from }) => from.logs.length },
  { title: 'SIZE', value: ({ bytes }) => formatSize(bytes) },
]

async function printPlan(plan: ImportPlan, io: Io): Promise<void> {
  const { image, config, logDirectories } = plan
  const users = new Set([...image.scramCredentials.values()].map(({ name }) => name))
  const contents = [
    counted(image.brokers.size, 'broker'),
    counted(image.topicsById.size, 'topic'),
    counted(image.accessControlEntries.size, 'ACL'),
    counted(users.size, 'SCRAM user'),
    counted(image.clientQuotas.size, 'quota'),
  ]
  const node = `node ${config.nodeId} of cluster ${image.clusterId}`
  await write(io.stdout, `${node}: ${contents.join(', ')}\n`)
  if (logDirectories.length > 0) await printTable(io, columns, logDirectories)
  for (const what of plan.leftOut) await write(io.stdout, `left out: ${what}\n`)
  for (const warning of plan.warnings) await note(io, `warning: ${warning}`)
}

async function printComparison(found: Comparison, io: Io): Promise<void> {
  const replicas = counted(found.replicaCount, 'replica')
  await write(io.stdout, `compared with Kafka: the metadata and ${replicas} are the same\n`)
  if (found.replicaCount === 0) return
  const contents = [
    `${counted(found.groupCount, 'group')} with ${counted(found.offsetCount, 'offset')}`,
    `${counted(found.transactionalIdCount, 'transactional id')} (${found.openCount} open)`,
    counted(found.sharePartitionCount, 'share partition'),
  ]
  await write(io.stdout, `found in these replicas: ${contents.join(', ')}\n`)
  for (const what of found.notFound) await note(io, `warning: ${what}`)
}

async function execute(plan: ImportPlan, logger: Logger, io: Io): Promise<Comparison> {
  const totalBytes = plan.logDirectories.reduce((sum, { bytes }) => sum + bytes, 0)
  const logCount = plan.logDirectories.reduce((sum, { from }) => sum + from.logs.length, 0)
  const status = new StatusLine(io)
  let [copiedBytes, checked, compared] = [0, 0, 0]
  try {
    return await executeImport(plan, {
      logger,
      signal: io.signal,
      onCopied(bytes) {
        copiedBytes += bytes
        status.show(`copied ${formatSize(copiedBytes)} of ${formatSize(totalBytes)}`)
      },
      onChecking: () => status.show(`checking replica ${++checked} of ${logCount}`),
      onComparing: () => status.show(`comparing replica ${++compared} of ${logCount}`),
    })
  } catch (error) {
    if (!io.signal.aborted) throw error
    throw new CommandError('interrupted: run it again to go on', 1, { cause: error })
  } finally {
    status.close()
  }
}

export async function readUsers(path: string) {
  try {
    return await readUsersIn(path)
  } catch (error) {
    throw new CommandError(`no users in ${path}: ${(error as Error).message}`, 1, { cause: error })
  }
}
