// Opens the log manager of a node with the node's configuration, disk and clocks.

import { randomBytes } from 'node:crypto'
import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { CurrentConfig } from '../config/current-config.ts'
import { EncryptedDisk, type Encryption } from '../disk/encryption/encrypted-disk.ts'
import { MasterKeys } from '../disk/encryption/master-keys.ts'
import { JournalledDisk } from '../disk/journal/journalled-disk.ts'
import { LeasedDisk, waitingForLease } from '../disk/lease/leased-disk.ts'
import { nodeDisk, startReads } from '../disk/node-disk.ts'
import type { CleanerConfig } from '../log/cleaner/log-cleaner.ts'
import { CleanerThread } from '../log/cleaner-thread/cleaner-thread.ts'
import { openLogManager } from '../log/lifecycle/open-log-manager.ts'
import type { LogManager } from '../log/log-manager.ts'
import type { Clock } from '../runtime/clock.ts'
import { systemTimers } from '../runtime/system-time.ts'
import { openNamed } from './named-files.ts'

export interface NodeLogsOptions {
  readonly staticConfig: BrokerConfig
  readonly current: Pick<CurrentConfig, 'broker' | 'topic'>
  readonly image: () => MetadataImage
  readonly clock: Clock
  readonly heapBytesMax: number
  readonly openFilesMax: number
  readonly staysClosed?: (topicId: string) => boolean
  readonly logger: Logger
}

export async function openNodeLogs(options: NodeLogsOptions): Promise<LogManager> {
  const { staticConfig, current, image, clock, logger } = options
  const encryption = await openEncryption(staticConfig, logger)
  const thread = new CleanerThread(systemTimers, encryption)
  const leased = new LeasedDisk(nodeDisk, {
    onWait: (directory, holder) => logger.warn({ directory, holder }, waitingForLease),
  })
  const uniqueHex = () => randomBytes(16).toString('hex')
  const disk = new JournalledDisk(leased, { timers: systemTimers, logger, uniqueHex })
  const open = () =>
    openLogManager(new EncryptedDisk(disk, encryption), {
      logDirs: staticConfig.logDirs,
      nodeId: staticConfig.nodeId,
      clusterId: image().clusterId,
      config: () => {
        const { broker } = current
        return {
          retentionCheckIntervalMs: broker.logRetentionCheckIntervalMs,
          flushSchedulerIntervalMs: broker.logFlushSchedulerIntervalMs,
          flushOffsetCheckpointIntervalMs: broker.logFlushOffsetCheckpointIntervalMs,
          flushStartOffsetCheckpointIntervalMs: broker.logFlushStartOffsetCheckpointIntervalMs,
          highWatermarkCheckpointIntervalMs: broker.replicaHighWatermarkCheckpointIntervalMs,
          producerIdExpirationMs: broker.producerIdExpirationMs,
          producerIdExpirationCheckIntervalMs: broker.producerIdExpirationCheckIntervalMs,
          logDirReserveBytes: broker.logDirReserveBytes,
          recoverySnapshots: {
            intervalMs: broker.logRecoverySnapshotIntervalMs,
            bytesMin: broker.logRecoverySnapshotBytesMin,
          },
          cordonedLogDirs: broker.cordonedLogDirs,
          moveBytesPerSecond: broker.replicaAlterLogDirsIoMaxBytesPerSecond,
          cleaner: cleanerConfig(broker),
        }
      },
      topicConfig: (topic) => current.topic(topic),
      isKnown: ({ topic, topicId }) => image().topicsByName.get(topic)?.id === topicId,
      staysClosed: (topicId) => options.staysClosed?.(topicId) === true,
      clock,
      timers: systemTimers,
      random: Math.random,
      logger,
      cleanWorker: thread,
      heapBytesMax: options.heapBytesMax,
      openFilesMax: options.openFilesMax,
      concurrentMovesMax: staticConfig.numReplicaAlterLogDirsThreads ?? staticConfig.logDirs.length,
    })
  return startReads.during(open)
}

export async function openEncryption(
  staticConfig: BrokerConfig,
  logger: Logger,
): Promise<Encryption> {
  const { isOn, keyFile } = staticConfig.logEncryption
  if (keyFile === null) return { keys: null, isOn }
  const opening = MasterKeys.open(nodeDisk, keyFile, (error) => {
    logger.warn({ keyFile, error }, 'the keys of logs cannot be read; those from before are used')
  })
  const key = 'samsa.log.encryption.key.file'
  // Must not suggest creating a new key: existing segments need the old one.
  const fix = 'put the keys back, or make the first as docs/operating/encryption.md says'
  return { keys: await openNamed({ key, fix }, opening), isOn }
}

function cleanerConfig(broker: BrokerConfig): CleanerConfig {
  return {
    enabled: broker.logCleanerEnable,
    backoffMs: broker.logCleanerBackoffMs,
    limits: {
      mapBytes: broker.logCleanerDedupeBufferBytes,
      mapLoadFactor: broker.logCleanerIoBufferLoadFactor,
      ioBytes: broker.logCleanerIoBufferBytes,
      bytesPerSecond: broker.logCleanerIoMaxBytesPerSecond,
    },
  }
}
