// Chooses the metadata for the first quorum of an imported cluster. Kafka's controllers did not
// stop at the same moment, so the founder waits for the copies of all, and takes the newest.

import type { Logger } from '@samsa/base/logger'
import { delay } from '@samsa/base/timers'
import {
  compareCopies,
  copyOf,
  imageOfCopy,
  type MetadataCopy,
} from '@samsa/controller/recovery/copy'
import { refound } from '@samsa/controller/recovery/refound'
import { type Address, addressText } from '@samsa/proto/address'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import type { BrokerConfig } from '../config/broker-config.ts'
import { fetchMetadataCopy } from '../peer/metadata-copies.ts'
import { PeerWarnings } from '../peer/peer-warnings.ts'
import { systemClock } from '../runtime/system-time.ts'

const retryMs = 250

export interface ImportedQuorumOptions {
  readonly config: BrokerConfig
  readonly credentials: NodeCredentials
  readonly logger: Logger
  readonly signal: AbortSignal
}

/** Null if another controller founds the quorum, or has done so. */
export async function firstMetadata(
  own: MetadataCopy,
  options: ImportedQuorumOptions,
): Promise<MetadataCopy | null> {
  const { nodeId, foundsAlone, staticVoters } = options.config
  if (!foundsAlone && nodeId !== Math.min(...staticVoters.keys())) return null
  let newest = own
  for (const [id, address] of staticVoters) {
    if (id === nodeId) continue
    const copy = await copyAt(address, own.header.clusterId, options)
    if (!copy.header.isImported) return null
    if (compareCopies(copy.header, newest.header) > 0) newest = copy
  }
  const founding = { nowMs: systemClock.nowMs(), recoveredAtMs: 0, directories: new Map() }
  const { image } = refound(imageOfCopy(newest), founding)
  return copyOf(image, { nodeId, epoch: newest.header.epoch + 1 })
}

async function copyAt(
  address: Address,
  clusterId: string,
  { credentials, logger, signal }: ImportedQuorumOptions,
): Promise<MetadataCopy> {
  const warnings = new PeerWarnings({
    clock: systemClock,
    logger,
    failing: 'the imported cluster waits for a controller',
    working: 'a controller of the imported cluster has answered',
  })
  for (;;) {
    let reason = `it has no metadata of cluster ${clusterId}: run samsa import there`
    try {
      const copy = await fetchMetadataCopy(address, credentials)
      if (copy.header.clusterId === clusterId) return copy
    } catch (error) {
      reason = (error as Error).message
    }
    warnings.failed(addressText(address), { reason })
    await delay(retryMs, signal)
  }
}
