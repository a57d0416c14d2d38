// The folder of this node's metadata log.

import { join } from 'node:path'
import type { BrokerConfig } from '../config/broker-config.ts'
import { metadataLogFolder } from '../log/file-names.ts'

export function metadataLogPath({ metadataLogDir }: BrokerConfig): string {
  return join(metadataLogDir, metadataLogFolder)
}
