// The credentials on the disk of a mirror's source, which no request tells. Only reads.

import { join } from 'node:path'
import { imageOfCopy } from '@samsa/controller/recovery/copy'
import { nodeDisk } from '../disk/node-disk.ts'
import { brokerCopyFile, readCopyFile } from '../recovery/copy-file.ts'
import { readMetadataFolder } from './kafka-directory.ts'
import { readKafkaMetadata } from './kafka-metadata.ts'

/** `path` is a log directory of Samsa, Kafka's `__cluster_metadata-0`, or the directory with it. */
export async function readUsersIn(path: string) {
  const copy = await readCopyFile(nodeDisk, join(path, brokerCopyFile))
  const image = copy
    ? imageOfCopy(copy)
    : (await readKafkaMetadata(await readMetadataFolder(path))).image
  return { users: [...image.scramCredentials.values()], hashes: [...image.passwordHashes.values()] }
}
