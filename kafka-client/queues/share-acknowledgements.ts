// Collects a share consumer's acknowledgements until they are sent: by partition, as the offset
// ranges of ShareAcknowledge. Pure.

export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const
export type AcknowledgeType = Exclude<keyof typeof acknowledgeTypes, 'gap'>

export interface SharePartition {
  readonly topicId: string
  readonly partition: number
}

export interface AcknowledgementBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  /** One type for all records, or one per record. */
  readonly acknowledgeTypes: readonly number[]
}

export interface AcknowledgedPartition extends SharePartition {
  readonly batches: readonly AcknowledgementBatch[]
}

interface Entry extends SharePartition {
  readonly types: Map<number, number>
}

export class ShareAcknowledgements {
  readonly #partitions = new Map<string, Entry>()

  get isEmpty(): boolean {
    return this.#partitions.size === 0
  }

  /** A later acknowledgement of an offset replaces the earlier one. */
  add({ topicId, partition }: SharePartition, offset: number, type: number): void {
    const key = `${topicId}:${partition}`
    let entry = this.#partitions.get(key)
    if (entry === undefined) {
      entry = { topicId, partition, types: new Map() }
      this.#partitions.set(key, entry)
    }
    entry.types.set(offset, type)
  }

  /** Removes and returns all collected acknowledgements. */
  take(): AcknowledgedPartition[] {
    const taken = Array.from(this.#partitions.values(), ({ types, ...partition }) => ({
      ...partition,
      batches: batchesOf(types),
    }))
    this.#partitions.clear()
    return taken
  }
}

/** Joins consecutive offsets into one batch, even if their types differ. */
function batchesOf(types: ReadonlyMap<number, number>): AcknowledgementBatch[] {
  const batches: AcknowledgementBatch[] = []
  const sorted = [...types].sort(([a], [b]) => a - b)
  let run: number[] = []
  const end = (lastOffset: number) => {
    const firstOffset = lastOffset - run.length + 1
    const [first = 0] = run
    const isUniform = run.every((type) => type === first)
    batches.push({ firstOffset, lastOffset, acknowledgeTypes: isUniform ? [first] : run })
    run = []
  }
  for (const [index, [offset, type]] of sorted.entries()) {
    run.push(type)
    if (sorted[index + 1]?.[0] !== offset + 1) end(offset)
  }
  return batches
}
