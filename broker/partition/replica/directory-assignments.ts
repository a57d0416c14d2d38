// Reports to the controller which log directory each replica of this broker is in (KIP-858), where
// the metadata differs: the broker places new replicas itself, and the controller must know which
// replicas a failed directory takes offline. For a replica whose log is damaged it reports a lost
// directory, which moves the leadership and keeps it out of the ISR. After any change it compares
// everything.

import type { Logger } from '@samsa/base/logger'
import { isInterrupted } from '@samsa/controller/errors'
import { type BrokerId, lostDirectoryId, type MetadataImage } from '@samsa/controller/image'
import type {
  AssignDirectories,
  AssignDirectoriesResult,
  DirectoryAssignment,
} from '@samsa/controller/requests'
import type { Timers } from '../../runtime/clock.ts'
import type { Partition } from './partition.ts'

export interface DirectoryAssignmentsOptions {
  readonly nodeId: BrokerId
  readonly partitions: () => Iterable<Partition>
  /** Whether the replica should neither lead nor join the ISR, because of damage. */
  readonly givesUp: (partition: Partition) => boolean
  /** Changes whenever a log was opened, or `givesUp` may have another answer. */
  readonly logChangeCount: () => number
  readonly image: () => MetadataImage
  /** Epoch of this process's registration; -1 before it. */
  readonly brokerEpoch: () => number
  readonly assign: (request: AssignDirectories) => Promise<AssignDirectoriesResult[]>
  readonly timers: Timers
  readonly logger: Logger
}

/** One comparison takes 4 ms for 10,000 partitions. */
const reportIntervalMs = 500
/** Most assignments in a request; the rest go with the next one. */
const assignmentsMax = 2_000

export class DirectoryAssignments {
  readonly #options: DirectoryAssignmentsOptions
  #timer: { cancel(): void } | null = null
  #isDue = false
  /** The inputs of the last comparison, if it found no difference. */
  #agreed: { readonly image: MetadataImage; readonly logChangeCount: number } | null = null
  #closed = false

  constructor(options: DirectoryAssignmentsOptions) {
    this.#options = options
    this.#schedule()
  }

  #schedule(): void {
    if (this.#closed) return
    this.#timer = this.#options.timers.schedule(this.#isDue ? 0 : reportIntervalMs, () => {
      this.#timer = null
      this.#isDue = false
      void this.#report().finally(() => this.#schedule())
    })
  }

  /**
   * Reports at once after a replica moved: until then the controller would attribute the failure of
   * a disk to the wrong replicas.
   */
  reportNow(): void {
    this.#isDue = true
    this.#agreed = null
    if (this.#timer === null) return
    this.#timer.cancel()
    this.#schedule()
  }

  /** Never rejects. */
  async #report(): Promise<void> {
    const { nodeId, brokerEpoch, assign, image, logger } = this.#options
    const epoch = brokerEpoch()
    // The controller refuses a process whose registration is not committed yet.
    if (epoch === -1 || image().brokers.get(nodeId)?.epoch !== epoch) return
    const logChangeCount = this.#options.logChangeCount()
    if (this.#agreed?.image === image() && this.#agreed.logChangeCount === logChangeCount) return
    const assignments = this.#unreported()
    this.#agreed = assignments.length === 0 ? { image: image(), logChangeCount } : null
    if (assignments.length === 0) return
    try {
      await assign({ brokerId: nodeId, brokerEpoch: epoch, assignments })
    } catch (error) {
      const partitions = assignments.length
      const severity = isInterrupted(error) ? 'info' : 'warn'
      logger[severity]({ partitions, error }, 'the directories of replicas could not be told yet')
    }
  }

  #unreported(): DirectoryAssignment[] {
    const { nodeId, partitions, givesUp } = this.#options
    const unreported: DirectoryAssignment[] = []
    for (const partition of partitions()) {
      const { log, image, topicId, index: partitionIndex } = partition
      // Offline logs are reported, too: the controller finds the leaders on a failed disk by this.
      const directoryId = givesUp(partition) ? lostDirectoryId : log?.directoryId
      if (directoryId === undefined || unreported.length === assignmentsMax) continue
      const known = image.directories[image.replicas.indexOf(nodeId)]
      if (known !== directoryId) unreported.push({ directoryId, topicId, partitionIndex })
    }
    return unreported
  }

  close(): void {
    this.#closed = true
    this.#timer?.cancel()
  }
}
