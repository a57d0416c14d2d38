// Keeps `samsa dev` from writing its files into a data directory of Apache Kafka.

import { join } from 'node:path'
import { refuseForeignDirectory } from '@samsa/broker/node/foreign-directory'
import { CommandError } from '../errors.ts'
import { logDirOf } from './dev-properties.ts'

export async function refuseDataOfKafka(nodes: number, dataDir: string): Promise<void> {
  const nodeDirs = Array.from({ length: nodes }, (_, index) => join(dataDir, `node-${index + 1}`))
  for (const directory of [dataDir, ...nodeDirs, ...nodeDirs.map(logDirOf)]) {
    await refuseForeignDirectory(directory).catch((error: Error) => {
      throw new CommandError(error.message, 1, { cause: error })
    })
  }
}
