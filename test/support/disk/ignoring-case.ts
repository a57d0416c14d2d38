// A disk that keeps the case of names but ignores it in look-ups, as those of macOS and Windows do.

import type { Disk } from '@samsa/broker/disk/disk'
import type { MemoryDisk } from './memory-disk.ts'

export function ignoringCase(disk: MemoryDisk): Disk {
  const stored = (path: string) => disk.pathIgnoringCase(path)
  return {
    open: (path, mode) => disk.open(stored(path), mode),
    readFile: (path) => disk.readFile(stored(path)),
    list: (path) => disk.list(stored(path)),
    status: (path) => disk.status(stored(path)),
    makeDirectory: (path) => disk.makeDirectory(stored(path)),
    makeFolderWith: () => disk.makeFolderWith(),
    rename: (from, to) => disk.rename(stored(from), stored(to)),
    remove: (path) => disk.remove(stored(path)),
    syncDirectory: (path) => disk.syncDirectory(stored(path)),
    space: (path) => disk.space(stored(path)),
    lock: (path) => disk.lock(stored(path)),
  }
}
