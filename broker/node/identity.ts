// Reads this node's identity from its disks: the cluster id, the id of the metadata log directory,
// and the broker epoch of the last clean shutdown. Creates the directory id before the first start,
// because it is part of a controller's voter id: a node's first write, which Kafka's directories
// must not get.

import { join, resolve } from 'node:path'
import type { BrokerConfig } from '../config/broker-config.ts'
import { ConfigError } from '../config/value.ts'
import { readFileIfExists } from '../disk/atomic-file.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import {
  type MetaProperties,
  readMetaProperties,
  requireMember,
  requireOwner,
  writeMetaProperties,
} from '../log/checkpoint/meta-properties.ts'
import { cleanShutdownFile } from '../log/file-names.ts'
import { randomUuid } from '../runtime/uuid.ts'
import { requireCluster } from './configured-cluster.ts'
import { refuseForeignDirectory } from './foreign-directory.ts'
import { refuseUnfinishedImport, takeOverImported } from './import-marks.ts'

export interface NodeIdentity {
  /** Null before the node has joined a cluster, unless it was given an id. */
  readonly clusterId: string | null
  readonly directoryId: string
  /** -1 unless all log directories were closed cleanly in the same epoch. */
  readonly previousBrokerEpoch: number
}

export async function readIdentity(
  config: BrokerConfig,
  configuredId?: string,
): Promise<NodeIdentity> {
  const { metadataLogDir, nodeId } = config
  const found = await checkDirectories(config, configuredId)
  await takeOverImported([metadataLogDir, ...config.logDirs])
  const directoryId = found.directoryId ?? (await newDirectoryId(metadataLogDir, nodeId, found))
  return {
    clusterId: found.clusterId ?? configuredId ?? null,
    directoryId,
    previousBrokerEpoch: await cleanStopEpoch(config.logDirs),
  }
}

/** Only reads. Rejects if they are not for this node; returns what the metadata's says. */
export async function checkDirectories(
  config: BrokerConfig,
  configuredId: string | undefined,
): Promise<Partial<MetaProperties>> {
  const { metadataLogDir, logDirs, nodeId } = config
  const directories = new Set([metadataLogDir, ...logDirs])
  for (const directory of directories) await refuseUnfinishedImport(directory)
  for (const directory of directories) await refuseForeignDirectory(directory)
  const found = (await readMetaProperties(nodeDisk, metadataLogDir)) ?? {}
  requireOwner(found, metadataLogDir, nodeId)
  if (configuredId !== undefined) requireCluster(found.clusterId ?? configuredId, configuredId)
  if (!config.isBroker) return found
  if (new Set(logDirs.map((path) => resolve(path))).size < logDirs.length) {
    throw new ConfigError(`log.dirs=${logDirs.join()} names a directory twice`)
  }
  for (const directory of logDirs) {
    // An unreadable directory goes offline when the logs are opened.
    const ofLogs = await readMetaProperties(nodeDisk, directory).catch(() => null)
    requireOwner(ofLogs, directory, nodeId)
    const clusterId = found.clusterId ?? configuredId
    if (clusterId !== undefined) requireMember(ofLogs, directory, clusterId)
  }
  return found
}

async function newDirectoryId(
  directory: string,
  nodeId: number,
  found: Partial<MetaProperties>,
): Promise<string> {
  const directoryId = randomUuid()
  await nodeDisk.makeDirectory(directory)
  await writeMetaProperties(nodeDisk, directory, { nodeId, ...found, directoryId })
  return directoryId
}

/** Read before the logs are opened, which deletes the clean shutdown files. */
export async function cleanStopEpoch(logDirs: readonly string[]): Promise<number> {
  const epochs = new Set<number>()
  for (const directory of logDirs) {
    // An unreadable directory goes offline when the logs are opened.
    const mark = readFileIfExists(nodeDisk, join(directory, cleanShutdownFile))
    const content = await mark.catch(() => null)
    epochs.add(content === null ? -1 : brokerEpochOf(content.toString('utf8')))
  }
  const [epoch = -1] = epochs
  return epochs.size === 1 ? epoch : -1
}

function brokerEpochOf(content: string): number {
  try {
    const { brokerEpoch } = JSON.parse(content) as { brokerEpoch?: unknown }
    return Number.isSafeInteger(brokerEpoch) ? (brokerEpoch as number) : -1
  } catch {
    // An unknown format: a clean shutdown without an epoch.
    return -1
  }
}
