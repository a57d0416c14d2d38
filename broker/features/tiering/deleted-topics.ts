// Deletes the objects of deleted topics after their grace time. Goes only by the metadata's record
// of the deletion, which is forgotten after a second pass, for writes that have arrived late.

import type { DeletedTopic } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { remoteLogsOf } from '@samsa/controller/bucket/state'
import { pagesOf } from './bucket/bucket.ts'
import { orThrow, type TieringContext } from './context.ts'
import { lateWriteMs } from './limits.ts'
import { folderOf, isInherited, parseKey } from './log/formats.ts'
import type { Relatives } from './relatives.ts'

interface Progress {
  /** An offset of the metadata at which the topic had expired. */
  readonly offset: number
  emptiedMs: number | null
}

export class DeletedTopics {
  readonly #context: TieringContext
  readonly #relatives: Relatives
  readonly #progress = new WeakMap<DeletedTopic, Progress>()

  constructor(context: TieringContext, relatives: Relatives) {
    this.#context = context
    this.#relatives = relatives
  }

  async round(): Promise<void> {
    const { image, store, controller } = this.#context
    for (const topic of image().restorableTopics.values()) {
      const { topicId, deletedAtMs, expiredAtMs } = topic
      if (expiredAtMs > 0) await this.#purge(topic)
      else if (store.clock.nowMs() - deletedAtMs >= store.config().deletedTopicMs) {
        orThrow(await controller.expireTopic({ topicId, isEmptied: false }))
      }
    }
  }

  async #purge(topic: DeletedTopic): Promise<void> {
    const { image, store, controller, logger } = this.#context
    const progress = this.#progress.get(topic) ?? { offset: image().offset, emptiedMs: null }
    this.#progress.set(topic, progress)
    // Until then a restore of the cluster would bring the topic back.
    if (image().backup.offset < progress.offset) return
    const { topicId, name } = topic
    if (progress.emptiedMs === null) {
      const borrowers = remoteLogsOf(image(), topic).flatMap((log) =>
        this.#relatives.borrowersOf(log),
      )
      if (borrowers.some(({ committedOffset }) => committedOffset > image().backup.offset)) return
      await this.#empty(topic)
      progress.emptiedMs = store.monotonicMs()
      logger.info({ topic: name, topicId }, 'a deleted topic is removed from the bucket')
    } else if (store.monotonicMs() - progress.emptiedMs >= lateWriteMs && !this.#isKept(topic)) {
      progress.emptiedMs = store.monotonicMs()
      if (await this.#empty(topic))
        orThrow(await controller.expireTopic({ topicId, isEmptied: true }))
    }
  }

  /** Whether it may have objects of a former cluster that is not retired yet. */
  #isKept(topic: DeletedTopic): boolean {
    const image = this.#context.image()
    if (this.#relatives.owned.length > image.backup.formerClusters.length) return false
    const logs = remoteLogsOf(image, topic)
    return logs.some((log) => log.restoredEnd > 0 || isInherited(nameInBucket(image), log))
  }

  /** Resolves with false if a relative or a borrower needs some of its objects. */
  async #empty(topic: DeletedTopic): Promise<boolean> {
    let isEmpty = true
    const { bucket } = this.#context.store
    for (const log of remoteLogsOf(this.#context.image(), topic)) {
      for (const cluster of this.#relatives.owned) {
        for await (const keys of pagesOf(bucket, folderOf(cluster, log))) {
          const known = keys.filter((key) => parseKey(key) !== null)
          const borrowers = this.#relatives.borrowersOf(log)
          if (!(await this.#relatives.release(log, known, borrowers))) isEmpty = false
        }
      }
    }
    return isEmpty
  }
}
