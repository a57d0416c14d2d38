// Carries records to the queues in the memory of one node, in a batch for each queue and iteration
// of the event loop. Never sends a batch twice: one whose link is lost has failed. The caller
// limits the records that wait for their results.

import { BatchBuilder, type RecordInput } from '@samsa/proto/record/batch-builder'
import { atIterationEnd } from '../../runtime/iteration-end.ts'
import { putBatchBytes } from './limits.ts'
import type { PushLink } from './messages.ts'
import type { PutResult } from './terms.ts'

type OnDone = (result: PutResult) => void

interface Batch {
  readonly queueId: string
  readonly builder: BatchBuilder
  readonly callbacks: OnDone[]
}

export class Puts {
  readonly #link: () => PushLink
  readonly #waiting = new Set<Batch>()
  /** The last waiting batch of each queue. */
  readonly #open = new Map<string, Batch>()

  constructor(link: () => PushLink) {
    this.#link = link
  }

  add(queueId: string, record: RecordInput, onDone: OnDone): void {
    if (this.#waiting.size === 0) atIterationEnd(() => this.flush())
    let batch = this.#open.get(queueId)
    if (batch === undefined || batch.builder.sizeBytes >= putBatchBytes) {
      batch = { queueId, builder: new BatchBuilder(), callbacks: [] }
      this.#open.set(queueId, batch)
      this.#waiting.add(batch)
    }
    batch.builder.append(record)
    batch.callbacks.push(onDone)
  }

  /** Call also when the link has room again, or is lost. */
  flush(): void {
    for (const batch of this.#waiting) {
      const link = this.#link()
      if (!link.hasRoom && !link.isLost) return
      const { queueId, builder, callbacks } = batch
      this.#waiting.delete(batch)
      if (this.#open.get(queueId) === batch) this.#open.delete(queueId)
      const tell = (results: readonly PutResult[], otherwise: PutResult) => {
        for (const [index, onDone] of callbacks.entries()) onDone(results[index] ?? otherwise)
      }
      link.call({ type: 'put', queueId, bytes: [builder.build()] }).then(
        ({ results = [] }) => tell(results, 'deleted'),
        () => tell([], 'failed'),
      )
    }
  }
}
