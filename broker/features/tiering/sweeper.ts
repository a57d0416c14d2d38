// Deletes a partition's objects that no manifest needs: expired and replaced ones, and orphans.
// An object for a sequence that is used up can never become part of the log. So no clock decides
// what may go, and a stale leader's sweep is as safe as any.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { assert } from '../../runtime/assert.ts'
import { ObjectError, pagesOf } from './bucket/bucket.ts'
import { foldersOf, isForgotten, type LedLog, stateOf } from './context.ts'
import { sweepEveryMs, sweepPause } from './limits.ts'
import { type Contents, folderOf, isInherited, ownerOf, parseKey } from './log/formats.ts'
import type { Borrower, Relatives } from './relatives.ts'

export type SweptLog = LedLog & { readonly relatives: Relatives }

export interface Swept {
  /** Objects that the log needs and the bucket lacks; null if it lacks the manifest, or a page. */
  readonly missing: number | null
  /** The highest one among this cluster's objects. */
  readonly sequence: number
}

const unlisted: Swept = { missing: null, sequence: 0 }

export class Sweeper {
  readonly #led: SweptLog
  /** The state that the next sweep goes by, once nobody reads by an earlier one. */
  #next: {
    readonly state: RemoteLog
    /** Of the same metadata: whoever borrows later takes nothing that these and the log lack. */
    readonly borrowers: readonly Borrower[]
    sinceMs: number
    readonly dropped: LedLog['dropped']
  } | null = null
  #last: ({ readonly atMs: number } & ReturnType<typeof stampOf>) | null = null
  #deleted = { bytes: 0, objects: 0 }

  constructor(led: SweptLog) {
    this.#led = led
  }

  get lag(): LedLog['dropped'] {
    const { bytes, objects } = this.#led.dropped
    return { bytes: bytes - this.#deleted.bytes, objects: objects - this.#deleted.objects }
  }

  /** Call in each round. */
  isDue(): boolean {
    const { store, log, image, relatives } = this.#led
    const nowMs = store.monotonicMs()
    const state = stateOf(this.#led)
    if (state && this.#next === null && this.#hasWork(state, nowMs)) {
      const borrowers = relatives.borrowersOf(state)
      this.#next = { state, borrowers, sinceMs: nowMs, dropped: { ...this.#led.dropped } }
    }
    if (this.#next === null) return false
    // A restore goes by the manifest that the last backup of the metadata names. The delay is its
    // time to write a backup of its own, which keeps what it needs.
    const logs = [this.#next.state, ...this.#next.borrowers]
    if (logs.some(({ committedOffset }) => image().backup.offset < committedOffset)) {
      this.#next.sinceMs = nowMs
      return false
    }
    return nowMs - this.#next.sinceMs >= log.config.fileDeleteDelayMs
  }

  async sweep(): Promise<Swept> {
    assert(this.#next !== null, 'a sweep is due')
    const { state, borrowers, dropped } = this.#next
    this.#next = null
    const stamp = stampOf(this.#led.relatives, state, borrowers)
    const swept = await sweep(this.#led, state, borrowers).catch((error: unknown) => {
      if (error instanceof ObjectError) return unlisted
      throw error
    })
    this.#last = { ...stamp, atMs: this.#led.store.monotonicMs() }
    this.#deleted = dropped
    return swept
  }

  #hasWork(state: RemoteLog, nowMs: number): boolean {
    const last = this.#last
    if (isInherited(nameInBucket(this.#led.image()), state)) return false
    const { relatives } = this.#led
    const { users, commits } = stampOf(relatives, state, relatives.borrowersOf(state))
    if (last?.users !== users) return true
    const { objectsMin, msPerObject, msMax } = sweepPause
    const pauseMs = Math.min((state.objectCount - objectsMin) * msPerObject, msMax)
    return nowMs - last.atMs >= (commits === last.commits ? sweepEveryMs : pauseMs)
  }
}

/** A change of `users` calls for a sweep at once, and one of `commits` after a pause. */
function stampOf({ version }: Relatives, { sequence }: RemoteLog, borrowers: readonly Borrower[]) {
  const active = borrowers.filter(({ manifest }) => manifest !== '')
  return {
    users: [version, ...active.map(({ topicId }) => topicId).sort()].join(),
    commits: [sequence, ...active.map(({ manifest }) => manifest).sort()].join(),
  }
}

async function sweep(
  led: SweptLog,
  state: RemoteLog,
  borrowers: readonly Borrower[],
): Promise<Swept> {
  const { bucket, manifests } = led.store
  const own = nameInBucket(led.image())
  const contents: Contents | null =
    state.manifest === '' ? { pages: [], objects: [] } : await manifests.download(state.manifest)
  if (contents === null) return unlisted
  const lists = new Set([state.manifest, ...contents.pages.map(({ key }) => key)])
  // Pages may come from the cache, so reading them proves nothing.
  const unseen = new Set(contents.pages.map(({ key }) => key))
  const isUsedUp = (sequence: number) => sequence <= state.sequence && !isForgotten(state, sequence)
  const swept = { missing: state.objectCount, sequence: 0 }
  for (const folder of foldersOf(led.image(), state)) {
    const cluster = ownerOf(folder)
    // Those of its sources are only counted.
    const isOwnFolder = folder === folderOf(cluster, state)
    for await (const keys of pagesOf(bucket, folder)) {
      led.signal.throwIfAborted()
      const garbage: string[] = []
      for (const key of keys) {
        const parsed = parseKey(key)
        unseen.delete(key)
        if (parsed === null || lists.has(key)) continue
        const { offset, sequence } = parsed
        if (cluster === own && isOwnFolder) swept.sequence = Math.max(swept.sequence, sequence)
        const [entry] = offset === null ? [] : await manifests.from(contents, offset)
        if (entry?.key === key) swept.missing--
        else if (cluster !== own || isUsedUp(sequence)) garbage.push(key)
      }
      if (!isOwnFolder || !led.relatives.owned.includes(cluster)) continue
      await led.relatives.release(state, garbage, borrowers)
    }
  }
  return unseen.size > 0 ? unlisted : swept
}
