// Connects a running broker's metadata to its copies: on its disks, and for other nodes.

import { copyOf, type MetadataCopy } from '@samsa/controller/recovery/copy'
import { nodeDisk } from '../disk/node-disk.ts'
import type { LogManager } from '../log/log-manager.ts'
import { serveMetadataCopy } from '../peer/metadata-copies.ts'
import { MetadataCopyWriter } from '../recovery/copy-writer.ts'
import { serveClaims } from '../recovery/referee.ts'
import { gaugesIn } from '../runtime/prometheus.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'
import type { BrokerParts } from './parts.ts'

function currentCopy({ nodeId, client }: BrokerParts, logs: LogManager): MetadataCopy {
  const { epoch } = client.follower.leader()
  return copyOf(client.image(), { nodeId, epoch, directoryIds: logs.onlineDirectoryIds })
}

export function serveCurrentCopy(parts: BrokerParts, logs: LogManager): void {
  serveMetadataCopy(parts.grpc, async () => currentCopy(parts, logs))
  serveClaims(parts.grpc, parts.staticConfig)
}

/** Call once the broker is registered: earlier metadata may be older than the copy. */
export function keepMetadataCopies(parts: BrokerParts, logs: LogManager): () => Promise<void> {
  const { client, image, registry, logger } = parts
  const keeper = new MetadataCopyWriter({
    disk: nodeDisk,
    directories: () => logs.onlineDirectoryPaths,
    image,
    copy: () => currentCopy(parts, logs),
    clock: systemClock,
    timers: systemTimers,
    logger,
  })
  gaugesIn(registry)(
    'samsa_metadata_copy_offset',
    "The last metadata record in the copy on this broker's disks.",
    () => keeper.savedOffset,
  )
  const unsubscribe = client.subscribe(() => keeper.changed())
  keeper.changed()
  return () => {
    unsubscribe()
    return keeper.close()
  }
}
