// Reads and writes files with a copy of the metadata.

import { decodeCopyFile, encodeCopyFile, type MetadataCopy } from '@samsa/controller/recovery/copy'
import { readFileIfExists, replaceFile } from '../disk/atomic-file.ts'
import type { Disk } from '../disk/disk.ts'
import { inTimeSlices } from '../runtime/time-slices.ts'

/** In each log directory of a broker. */
export const brokerCopyFile = 'metadata.copy'
/** In the folder of the metadata log: what replaces that log at the next start. */
export const nextQuorumFile = 'next-quorum'
/** Beside it after a recovery: the `recoveredAtMs` of the latest quorum that its plan has seen. */
export const replacedQuorumFile = 'replaced-quorum'
/** In the folder of the metadata log, from an import until the controller is in a quorum. */
export const importedFile = 'imported'

export async function readCopyFile(disk: Disk, path: string): Promise<MetadataCopy | null> {
  const bytes = await readFileIfExists(disk, path)
  return bytes === null ? null : decodeCopyFile(bytes)
}

export async function writeCopyFile(disk: Disk, path: string, copy: MetadataCopy): Promise<void> {
  await replaceFile(disk, path, await inTimeSlices(encodeCopyFile(copy)), 'durable')
}
