// Names the folders of the logs in one log directory. On a disk that ignores case, as a Mac's does,
// the topics `orders` and `Orders` would share a folder, so the later one gets a suffix. Owns which
// log has which folder there.

import { createHash } from 'node:crypto'
import { caseDirectoryName, logNameOf } from '../file-names.ts'
import { directoryNameMax } from '../limits.ts'
import { storageError } from '../log-errors.ts'

export class LogFolders {
  #ignoresCase = false
  /** Folders without a suffix, by their names in lower case. Empty unless the disk ignores case. */
  readonly #plain = new Map<string, string>()
  /** Folders with a suffix. They keep it when the directory is copied to another kind of disk. */
  readonly #suffixed = new Map<string, string>()

  /** Call once, with the folders of logs that the directory has at the start. */
  found(folders: readonly string[], { ignoresCase }: { readonly ignoresCase: boolean }): void {
    this.#ignoresCase = ignoresCase
    for (const folder of folders) {
      const name = logNameOf(folder)
      if (name !== folder) this.#suffixed.set(name, folder)
      else if (ignoresCase) this.#plain.set(name.toLowerCase(), folder)
    }
  }

  /** Reserves the folder for `TOPIC-PARTITION`. Throws KAFKA_STORAGE_ERROR if no name fits. */
  reserve(name: string): string {
    const known = this.#suffixed.get(name)
    if (known !== undefined || !this.#ignoresCase) return known ?? name
    const other = this.#plain.get(name.toLowerCase()) ?? name
    if (other === name) {
      this.#plain.set(name.toLowerCase(), name)
      return name
    }
    const folder = caseDirectoryName(name, createHash('sha256').update(name).digest('hex'))
    if (folder.length > directoryNameMax) {
      throw storageError(
        `this disk ignores case and has ${other}: give the topic of ${name} a shorter or other name`,
      )
    }
    this.#suffixed.set(name, folder)
    return folder
  }

  /** The folder no longer exists. */
  release(folder: string): void {
    const name = logNameOf(folder)
    if (name !== folder) this.#suffixed.delete(name)
    else this.#plain.delete(name.toLowerCase())
  }
}
