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
    ? await native.listFolders?.(texts(paths), texts(suffixes), texts(large))
    : null
  if (!result) return paths.map(() => null)
  let at = 0
  const nextInt = (): number => {
    at += 4
    return result.readInt32BE(at - 4)
  }
  const nextField = <T>(read: (start: number, end: number) => T): T | null => {
    const size = nextInt()
    if (size < 0) return null
    at += size
    return read(at - size, at)
  }
  const text = (start: number, end: number) => result.toString('utf8', start, end)
  const bytes = (start: number, end: number) => result.subarray(start, end)
  return paths.map(() => {
    const names = nextField(text)?.split('\0').slice(0, -1)
    if (names === undefined) return null
    const contents = new Map<string, Buffer>()
    for (let count = 0; count < suffixes.length; count++) {
      const name = names[nextInt()]
      const content = nextField(bytes)
      if (name !== undefined && content !== null) contents.set(name, content)
    }
    const ends = new Map<string, FileEnds>()
    const name = names[nextInt()]
    const sizeBytes = Number(nextField(text))
    const head = nextField(bytes)
    const tail = nextField(bytes)
    if (name !== undefined && head !== null && tail !== null) {
      ends.set(name, { sizeBytes, head, tail })
    }
    return { names, contents, ends }
  })
}

function texts(all: readonly string[]): Buffer {
  return Buffer.from(all.map((text) => `${text}\0`).join(''))
}
