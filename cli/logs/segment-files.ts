// Reads log segments without a node: finds their encryption keys and decrypts them.

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { DiskFile } from '@samsa/broker/disk/disk'
import { EncryptedDisk } from '@samsa/broker/disk/encryption/encrypted-disk'
import {
  fileHeaderBytes,
  isEncrypted,
  masterKeyId,
} from '@samsa/broker/disk/encryption/file-header'
import { MasterKeys } from '@samsa/broker/disk/encryption/master-keys'
import { nodeDisk } from '@samsa/broker/disk/node-disk'

const pieceBytes = 1024 * 1024

/** The decrypted bytes of a segment in pieces; an unencrypted one is returned as it is. */
export async function* plainBytes(segment: string, keyFile: string): AsyncGenerator<Buffer> {
  const keys = await MasterKeys.open(nodeDisk, keyFile, (error) => {
    throw error
  })
  const file = await new EncryptedDisk(nodeDisk, { keys, isOn: false }).open(segment, 'read')
  try {
    yield* piecesOf(file)
  } finally {
    await file.close()
  }
}

async function* piecesOf(file: DiskFile): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const piece = Buffer.allocUnsafeSlow(pieceBytes)
    const count = await file.read(piece, 0, pieceBytes, position)
    if (count === 0) return
    yield piece.subarray(0, count)
    position += count
  }
}

/** How many segments below a directory need each key; null stands for unencrypted ones. */
export async function keysInUse(directory: string): Promise<Map<string | null, number>> {
  const found = new Map<string | null, number>()
  for (const name of await readdir(directory, { recursive: true })) {
    if (!/\d{20}\.log$/.test(name)) continue
    const id = await keyOf(join(directory, name))
    found.set(id, (found.get(id) ?? 0) + 1)
  }
  return found
}

async function keyOf(segment: string): Promise<string | null> {
  const file = await nodeDisk.open(segment, 'read')
  try {
    const header = Buffer.alloc(fileHeaderBytes)
    const count = await file.read(header, 0, fileHeaderBytes, 0)
    return isEncrypted(header.subarray(0, count)) ? masterKeyId(header) : null
  } finally {
    await file.close()
  }
}
