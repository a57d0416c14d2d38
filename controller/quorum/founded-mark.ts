// Records whether this voter's quorum has ever had other voters, which means its founding is
// complete. The log's configuration entries show that until a snapshot replaces them; from then on
// an empty marker file does.

import type { RaftDirectory } from '@samsa/raft/driver/directory'

const fileName = 'founded'

export class FoundedMark {
  readonly #directory: RaftDirectory
  #isSet = false
  #isSaved = false

  constructor(directory: RaftDirectory) {
    this.#directory = directory
  }

  get isSet(): boolean {
    return this.#isSet
  }

  async read(): Promise<void> {
    this.#isSaved = (await this.#directory.list()).includes(fileName)
    this.#isSet = this.#isSaved
  }

  set(): void {
    this.#isSet = true
  }

  /** Writes the marker file if the mark is set. Call before completing a snapshot. */
  async save(): Promise<void> {
    if (!this.#isSet || this.#isSaved) return
    await (await this.#directory.create(fileName)).close()
    await this.#directory.syncDirectory()
    this.#isSaved = true
  }
}
