// The copy of the metadata on a broker's disks, which is served while it waits for a quorum.

import { join } from 'node:path'
import type { Logger } from '@samsa/base/logger'
import { emptyImage } from '@samsa/controller/image/draft'
import {
  compareCopies,
  copyOf,
  type MetadataCopy,
  withHeader,
} from '@samsa/controller/recovery/copy'
import type { BrokerConfig } from '../config/broker-config.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { readMetaProperties } from '../log/checkpoint/meta-properties.ts'
import type { OpenedKeys } from '../node/node-keys.ts'
import { GrpcServer } from '../peer/grpc-server.ts'
import { serveMetadataCopy } from '../peer/metadata-copies.ts'
import { systemTimers } from '../runtime/system-time.ts'
import { brokerCopyFile, readCopyFile } from './copy-file.ts'
import { serveClaims } from './referee.ts'

/** Longer than an ordinary start waits, in which a closed port tells peers that it is not back. */
const serveAfterMs = 3_000

/** The newest readable copy; an empty one if there is none. */
export async function storedCopy(
  { nodeId, logDirs }: Pick<BrokerConfig, 'nodeId' | 'logDirs'>,
  logger: Pick<Logger, 'warn'>,
): Promise<MetadataCopy> {
  let newest = copyOf(emptyImage, { nodeId })
  const directoryIds: string[] = []
  for (const directory of logDirs) {
    try {
      const { directoryId } = (await readMetaProperties(nodeDisk, directory)) ?? {}
      if (directoryId === undefined) continue
      directoryIds.push(directoryId)
      const copy = await readCopyFile(nodeDisk, join(directory, brokerCopyFile))
      if (copy !== null && compareCopies(copy.header, newest.header) > 0) newest = copy
    } catch (error) {
      logger.warn({ directory, error }, 'a copy of the metadata cannot be read')
    }
  }
  return withHeader(newest, { directoryIds })
}

export interface WaitingOptions {
  readonly config: BrokerConfig
  readonly keys: OpenedKeys
  readonly logger: Logger
}

/** Serves the stored copy at the broker's gRPC port until `quorum` settles. */
export async function serveCopyUntil(
  quorum: Promise<void>,
  { config, keys, logger }: WaitingOptions,
): Promise<void> {
  const { grpcListener, isBroker } = config
  if (!isBroker || grpcListener === null) return quorum
  const server = new GrpcServer()
  serveMetadataCopy(server, () => storedCopy(config, logger))
  serveClaims(server, config)
  let opening: Promise<unknown> = Promise.resolve()
  const timer = systemTimers.schedule(serveAfterMs, () => {
    opening = server
      .start(grpcListener, keys.ofBrokers)
      .catch((error: unknown) => logger.warn({ error }, 'the copy of the metadata is not served'))
  })
  try {
    await quorum
  } finally {
    timer.cancel()
    await opening
    await server.close(0)
  }
}
