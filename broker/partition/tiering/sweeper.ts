// Deletes a partition's objects that no manifest needs: expired and replaced ones, and orphans.
// An object for a sequence that is used up can never become part of the log. So no clock decides
// what may go, and a stale leader's sweep is as safe as any.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { nameInBucket } from '@samsa/controller/bucket/name'
import { pagesOf } from '../../disk/bucket/bucket.ts'
import { type Contents, folderOf, isInherited, parseKey } from '../../log/remote/formats.ts'
import { MissingObjectError } from '../../log/remote/manifests.ts'
import { assert } from '../../runtime/assert.ts'
import { isForgotten, type LedLog, stateOf } from './context.ts'
import { sweepEveryMs, sweepPause } from './limits.ts'
import type { Relatives } from './relatives.ts'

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
    sinceMs: number
    readonly dropped: LedLog['dropped']
  } | null = null
  #last: { readonly state: RemoteLog; readonly atMs: number; readonly version: string } | null =
    null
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
    const { store, log, image } = this.#led
    const nowMs = store.monotonicMs()
    const state = stateOf(this.#led)
    if (state && this.#hasWork(state, nowMs))
      this.#next ??= { state, sinceMs: nowMs, dropped: { ...this.#led.dropped } }
    if (this.#next === null) return false
    // A restore goes by the manifest that the last backup of the metadata names. The delay is its
    // time to write a backup of its own, which keeps what it needs.
    if (image().backup.offset < this.#next.state.committedOffset) {
      this.#next.sinceMs = nowMs
      return false
    }
    return nowMs - this.#next.sinceMs >= log.config.fileDeleteDelayMs
  }

  async sweep(): Promise<Swept> {
    assert(this.#next !== null, 'a sweep is due')
    const { state, dropped } = this.#next
    this.#next = null
    const { version } = this.#led.relatives
    const swept = await sweep(this.#led, state).catch((error: unknown) => {
      if (error instanceof MissingObjectError) return unlisted
      throw error
    })
    this.#last = { state, atMs: this.#led.store.monotonicMs(), version }
    this.#deleted = dropped
    return swept
  }

  #hasWork(state: RemoteLog, nowMs: number): boolean {
    const last = this.#last
    if (isInherited(nameInBucket(this.#led.image()), state)) return false
    if (last?.version !== this.#led.relatives.version) return true
    const { objectsMin, msPerObject, msMax } = sweepPause
    const pauseMs = Math.min((state.objectCount - objectsMin) * msPerObject, msMax)
    return nowMs - last.atMs >= (state.sequence === last.state.sequence ? sweepEveryMs : pauseMs)
  }
}

async function sweep(led: SweptLog, state: RemoteLog): Promise<Swept> {
  const { bucket, manifests } = led.store
  const [own, { backup }] = [nameInBucket(led.image()), led.image()]
  const contents: Contents | null =
    state.manifest === '' ? { pages: [], objects: [] } : await manifests.download(state.manifest)
  if (contents === null) return unlisted
  const lists = new Set([state.manifest, ...contents.pages.map(({ key }) => key)])
  // Pages may come from the cache, so reading them proves nothing.
  const unseen = new Set(contents.pages.map(({ key }) => key))
  const isUsedUp = (sequence: number) => sequence <= state.sequence && !isForgotten(state, sequence)
  const swept = { missing: state.objectCount, sequence: 0 }
  for (const cluster of [own, ...backup.formerClusters]) {
    for await (const keys of pagesOf(bucket, folderOf(cluster, state))) {
      led.signal.throwIfAborted()
      const garbage: string[] = []
      for (const key of keys) {
        const parsed = parseKey(key)
        unseen.delete(key)
        if (parsed === null || lists.has(key)) continue
        const { offset, sequence } = parsed
        if (cluster === own) swept.sequence = Math.max(swept.sequence, sequence)
        const [entry] = offset === null ? [] : await manifests.from(contents, offset)
        if (entry?.key === key) swept.missing--
        else if (cluster !== own || isUsedUp(sequence)) garbage.push(key)
      }
      if (led.relatives.owned.includes(cluster)) await led.relatives.release(state, garbage)
    }
  }
  return unseen.size > 0 ? unlisted : swept
}
