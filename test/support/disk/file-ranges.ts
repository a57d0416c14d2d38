// Whether this machine can send records directly from their files. That needs proto/native,
// unencrypted segments and a file system with non-blocking reads, which tmpfs lacks.

import { join } from 'node:path'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { suiteDisk } from './encryption.ts'

export async function sendsFromFiles(folder: string): Promise<boolean> {
  if ((await suiteDisk(nodeDisk)) !== nodeDisk) return false
  const path = join(folder, 'probe')
  const file = await nodeDisk.open(path, 'create')
  try {
    await file.write([Buffer.from('x')], 0)
    return file.cached?.read(Buffer.alloc(1), 0, 1, 0) === 1
  } finally {
    await file.close()
    await nodeDisk.remove(path)
  }
}
