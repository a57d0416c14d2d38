// Reads a small file synchronously, for a start: it reads five for each partition.

import { closeSync, openSync, readSync } from 'node:fs'
import { native } from '@samsa/proto/record/native'

/** A file that fills this buffer is not small. */
const scratch = Buffer.allocUnsafeSlow(4096)
const fastestRead = native.readSmallFile ?? readByNode

/** Null if it is large or unreadable; the ordinary read then reports the error. */
export function readSmallFile(path: string, read = fastestRead): Buffer | null {
  const size = read(path, scratch)
  return size < 0 ? null : Buffer.from(scratch.subarray(0, size))
}

/** The same as `native.readSmallFile`, in four calls instead of one. */
export function readByNode(path: string, buffer: Buffer): number {
  let descriptor: number | undefined
  try {
    descriptor = openSync(path, 'r')
    for (let size = 0; size < buffer.length; ) {
      const count = readSync(descriptor, buffer, size, buffer.length - size, size)
      if (count === 0) return size
      size += count
    }
    return -1
  } catch {
    return -1
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}
