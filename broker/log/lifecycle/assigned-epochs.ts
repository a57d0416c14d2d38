// Marks logs with a leader epoch in which this broker has their replica, so that no earlier removal
// can delete them (partition/replica/log-actions.ts). Owns the order of those writes.

import { SerialTasks } from '@samsa/base/limited-tasks'
import type { DiskPartitionLog } from '../disk-partition-log.ts'
import type { Background } from '../maintenance/background.ts'

export interface AssignedEpochsOptions {
  readonly background: Background
  /** Runs among the creations and deletions of the log's partition, unless the log has ended. */
  readonly whileOpen: (log: DiskPartitionLog, work: () => Promise<void>) => Promise<void>
}

/** Delay before a mark is written again, as on a disk that was full. */
const retryMs = 5_000
const what = 'marking a log as assigned'

export class AssignedEpochs {
  readonly #options: AssignedEpochsOptions
  /** After an upgrade every log needs its first mark. That can wait: a log without one is kept. */
  readonly #firstMarks = new SerialTasks()

  constructor(options: AssignedEpochsOptions) {
    this.#options = options
  }

  /** Takes effect at once, and reaches the disk in the background. */
  mark(log: DiskPartitionLog, leaderEpoch: number): void {
    const before = log.assignedEpoch
    if (leaderEpoch <= before) return
    log.assignedEpoch = leaderEpoch
    this.#options.background.run(what, () => {
      return before < 0 ? this.#firstMarks.run(() => this.#save(log)) : this.#replace(log)
    })
  }

  #save(log: DiskPartitionLog): Promise<void> {
    return this.#options.whileOpen(log, () => log.saveAssignedEpoch())
  }

  /** Tries until it succeeds: with its earlier mark the log could be deleted. */
  async #replace(log: DiskPartitionLog): Promise<void> {
    try {
      await this.#save(log)
    } catch (error) {
      if (log.online) this.#options.background.later(what, retryMs, () => this.#replace(log))
      throw error
    }
  }
}
