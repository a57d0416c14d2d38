// Ranges of files: a stand-in, and whether this machine has real ones.

import { randomUUID } from 'node:crypto'
import { closeSync, openSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import type { FileRange } from '@samsa/broker/runtime/file-range'
import { native } from '@samsa/proto/record/native'
import { onTestFinished } from 'vitest'
import { suiteDisk } from './encryption.ts'

/** A range with these bytes, in a file that lasts until the end of the test. */
export function rangeOf(bytes: Buffer): FileRange {
  const path = join(tmpdir(), `samsa-range-${randomUUID()}`)
  const descriptor = openSync(path, 'w+')
  rmSync(path)
  onTestFinished(() => {
    native.forgetFile?.(descriptor)
    closeSync(descriptor)
  })
  const position = 1_000
  writeSync(descriptor, bytes, 0, bytes.length, position)
  return {
    position,
    length: bytes.length,
    descriptorNow: () => descriptor,
    read: async (buffer, start) => void bytes.copy(buffer, 0, start),
  }
}

/**
 * Sending records directly from their files needs proto/native, unencrypted segments and a file
 * system with non-blocking reads, which tmpfs lacks.
 */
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
