// Whether this voter has had others beside it, so that the founding of its quorum is over. The log
// shows that until a snapshot replaces its configurations; from then on an empty file does.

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

  /** Must be done before a snapshot is complete. */
  async save(): Promise<void> {
    if (!this.#isSet || this.#isSaved) return
    await (await this.#directory.create(fileName)).close()
    await this.#directory.syncDirectory()
    this.#isSaved = true
  }
}
