// Divides a node among its brokers (samsa.brokers): how many there are on this machine, and what
// becomes of the folders of those that it had before.

import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Logger } from '@samsa/base/logger'
import type { BrokerConfig } from '@samsa/broker/config/broker-config'
import {
  limitText,
  memoryLimitBytesMin,
  supervisorBytes,
} from '@samsa/broker/config/memory-budgets'
import { brokerConfigsOf, brokersFolder } from '@samsa/broker/config/node-brokers'
import { lockDirectory } from '@samsa/broker/disk/directory-lock'
import { isSystemError } from '@samsa/broker/disk/disk-errors'
import { tablesConfig, tablesMemoryBytesMin } from '@samsa/broker/features/tables/config'
import {
  metadataLogFolder,
  parseFutureDirectory,
  parsePartitionDirectory,
  parseStrayDirectory,
} from '@samsa/broker/log/file-names'
import { usableCores } from '@samsa/broker/node/kernel-limits'
import { brokerIdsOf, brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { CommandError } from '../../errors.ts'
import { limitPerNode } from '../memory-limit.ts'

const MiB = 2 ** 20
/** With less, a further broker would take the buffers that make the others fast. */
const autoBytesPerBroker = 512 * MiB

export interface Host {
  readonly cores: number
  readonly sharesPorts: boolean
}

export function thisHost(): Host {
  return { cores: usableCores(), sharesPorts: process.platform === 'linux' }
}

/** The first is the node's own id. Throws if a broker with partitions would be left out. */
export function brokersOf(
  node: BrokerConfig,
  host: Host,
  setBy = 'samsa.brokers=',
): BrokerConfig[] {
  const holders = foldersOf(node).filter(({ names }) => names?.some(isReplica) ?? true)
  const needed = Math.max(1, ...holders.map(({ count }) => count))
  const isAuto = node.values.string('samsa.brokers') === 'auto' && node.isBroker
  const count = isAuto ? Math.max(needed, fitting(node, host)) : node.brokerCount
  if (count < needed) {
    const ids = [...new Set(holders.filter((one) => one.count > count).map(({ id }) => id))]
    // The operator reads the number from these words.
    throw new CommandError(
      `${setBy}${count} leaves out brokers that have partitions (${ids.join(', ')}): start ` +
        `with ${setBy}${needed}, and first move them to the brokers that stay: samsa ` +
        'partition rebalance --brokers LIST --execute',
      2,
    )
  }
  if (count === 1) return [node]
  const { limitBytes } = node.memory
  if (limitBytes !== null && limitBytes < count * memoryLimitBytesMin) {
    throw new CommandError(
      `a memory limit of ${limitText(limitBytes)} is too small for ${count} brokers: raise it to ` +
        `${limitText(count * memoryLimitBytesMin)} or more, or lower samsa.brokers`,
      2,
    )
  }
  const memoryLimitBytes = limitPerNode(limitBytes && limitBytes - supervisorBytes, count)
  return brokerConfigsOf(node, { count, memoryLimitBytes, sharesPorts: host.sharesPorts })
}

/** One core is left for the kernel, the controller and the threads that write. */
function fitting(node: BrokerConfig, { cores }: Host): number {
  const limitBytes = node.memory.limitBytes ?? Infinity
  // Any topic may get a table at any time, and brokers that have partitions cannot be merged then.
  const mayHaveTables = node.of(tablesConfig).obstacle === null
  const byTables = mayHaveTables ? (limitBytes - supervisorBytes) / tablesMemoryBytesMin : Infinity
  const byMemory = Math.floor(Math.min(limitBytes / autoBytesPerBroker, byTables))
  return Math.min(cores - 1, byMemory, brokersPerNodeMax)
}

/** They may hold deleted logs and a copy of the metadata, which nothing else would remove. */
export async function removeFormerBrokers(
  node: BrokerConfig,
  brokerCount: number,
  logger: Logger,
): Promise<void> {
  for (const { count, path, names } of foldersOf(node)) {
    if (count <= brokerCount) continue
    if (names?.some((name) => isReplica(name) || parseStrayDirectory(name) !== null) ?? true) {
      logger.warn({ path }, 'a former broker has left logs that it had set aside')
      continue
    }
    const unlock = await lockDirectory(path)
    rmSync(path, { recursive: true })
    await unlock()
    logger.info({ path }, 'the folder of a former broker was removed')
  }
}

/** `count` is the least number of brokers that includes the folder's. */
function foldersOf({ nodeId, logDirs, metadataLogDir }: BrokerConfig) {
  const ids = brokerIdsOf(nodeId, brokersPerNodeMax)
  return [...new Set([...logDirs, metadataLogDir])].flatMap((directory) =>
    (namesIn(join(directory, brokersFolder)) ?? []).flatMap((name) => {
      const index = ids.findIndex((id) => String(id) === name)
      const path = join(directory, brokersFolder, name)
      return index < 1 ? [] : [{ id: name, count: index + 1, path, names: namesIn(path) }]
    }),
  )
}

/** Null if it cannot be read: a node starts although one of its disks has failed. */
function namesIn(path: string): string[] | null {
  try {
    return readdirSync(path)
  } catch (error) {
    if (isSystemError(error)) return null
    throw error
  }
}

function isReplica(name: string): boolean {
  const partition = parsePartitionDirectory(name) ?? parseFutureDirectory(name)
  return partition !== null && name !== metadataLogFolder
}
