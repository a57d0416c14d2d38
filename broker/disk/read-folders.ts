// `Disk.readFolders` by proto/native, in one task of the thread pool. Without that module it reads
// nothing.

import { native } from '@samsa/proto/record/native'
import type { FileEnds, Folder } from './disk.ts'

export async function readFolders(
  paths: readonly string[],
  suffixes: readonly string[],
  largeSuffix?: string,
): Promise<(Folder | null)[]> {
  const large = largeSuffix === undefined ? [] : [largeSuffix]
  const canEncode = ![...paths, ...suffixes, ...large].some((text) => text.includes('\0'))
  const result = canEncode
    ? await native.scanFolders?.(texts(paths), texts(suffixes), texts(large))
    : null
  if (!result) return paths.map(() => null)
  let at = 0
  const nextField = (): Buffer | null => {
    const size = result.readInt32BE(at)
    at += 4 + Math.max(0, size)
    return size < 0 ? null : result.subarray(at - size, at)
  }
  return paths.map(() => {
    const names = nextField()?.toString().split('\0').slice(0, -1)
    if (names === undefined) return null
    const contents = new Map<string, Buffer>()
    for (let count = 0; count < suffixes.length; count++) {
      const [name, content] = [String(nextField()), nextField()]
      // Copied, because a view that an index keeps would keep the whole result in memory.
      if (content !== null) contents.set(name, Buffer.from(content))
    }
    const ends = new Map<string, FileEnds>()
    const [name, sizeBytes] = [String(nextField()), Number(String(nextField()))]
    const [head, tail] = [nextField(), nextField()]
    if (head !== null && tail !== null) ends.set(name, { sizeBytes, head, tail })
    return { names, contents, ends }
  })
}

function texts(all: readonly string[]): Buffer {
  return Buffer.from(all.map((text) => `${text}\0`).join(''))
}
