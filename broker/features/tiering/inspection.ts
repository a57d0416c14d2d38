// One look at the objects of a remote log, for those that a restore could not read. Reads only the
// ones that are in doubt, unless it is asked for all. Changes nothing.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { type Defect, keysOf, ObjectError } from './bucket/bucket.ts'
import { foldersOf, type LedLog, stateOf } from './context.ts'
import { flawsMax } from './limits.ts'
import type { Entry } from './log/formats.ts'
import { missing } from './log/manifests.ts'

export interface DamagedObject {
  readonly key: string
  readonly defect: Defect
  readonly reason: string
  /** Null for the manifest. */
  readonly entry: Entry | null
  /** A list that this process can still read, from its cache or with a key that it remembers. */
  readonly isInMemory: boolean
}

export interface InspectionScope {
  readonly readsAll: boolean
  /** An object that a listing lacks is in doubt. */
  readonly lists: boolean
  /** Lifecycle rules take the oldest object first. */
  readonly readsOldest: boolean
  readonly suspects: ReadonlySet<string>
  /** Called after each read; it keeps the rate. */
  readonly onRead: (bytes: number, keyId: string) => Promise<void>
}

export class Inspection {
  /** The first ones, and all that the disk can replace. */
  readonly flaws: DamagedObject[] = []
  /** Of all that were found. */
  count = 0
  /** The end of the last object that cannot be replaced. */
  lostEnd = 0
  /** `flaws` lacks some that only a read would find again. */
  hasMore = false
  readonly #led: LedLog
  readonly #scope: InspectionScope
  #listed: ReadonlySet<string> | null = null
  #isOldest = true
  /** Flaws come in runs, so the object after one is in doubt. */
  #followsDamage = false

  constructor(led: LedLog, scope: InspectionScope) {
    this.#led = led
    this.#scope = scope
  }

  /** Goes by offsets, because uploads and retention replace the manifest meanwhile. */
  async run(first: RemoteLog): Promise<void> {
    const { store, image } = this.#led
    const { manifests, bucket } = store
    if (this.#scope.lists) {
      const listed = new Set<string>()
      for (const folder of foldersOf(image(), first)) {
        for (const key of await keysOf(bucket, folder)) listed.add(key)
      }
      this.#listed = listed
    }
    let verified = ''
    for (let offset = 0; offset < first.endOffset;) {
      const manifest = stateOf(this.#led)?.manifest
      if (!manifest) return
      if (manifest !== verified && !(await this.#list(manifest, null))) return
      verified = manifest
      const { pages, objects } = await manifests.contents(manifest)
      const page = pages.find(({ endOffset }) => endOffset > offset)
      const isReadable = page !== undefined && (await this.#list(page.key, page))
      const entries = page === undefined ? objects : isReadable ? await manifests.page(page) : []
      for (const entry of entries) if (entry.endOffset > offset) await this.#data(entry)
      offset = page?.endOffset ?? first.endOffset
    }
  }

  /** Resolves with whether its entries can be read. */
  async #list(key: string, page: Entry | null): Promise<boolean> {
    const error = await this.#verify(key, 0)
    if (error === null) return true
    const { manifests } = this.#led.store
    const reading = page === null ? manifests.contents(key) : manifests.page(page)
    const isInMemory = await reading.then(Boolean, (failure: unknown) => {
      if (failure instanceof ObjectError) return false
      throw failure
    })
    const isCurrent = await this.#note(error, page, isInMemory)
    if (!isCurrent && !isInMemory) throw new Error('its objects were replaced meanwhile')
    return isInMemory
  }

  async #data(entry: Entry): Promise<void> {
    const { store, signal } = this.#led
    const { readsAll, readsOldest, suspects } = this.#scope
    const { key, keyIds, bytes } = entry
    signal.throwIfAborted()
    if (entry.endOffset <= (stateOf(this.#led)?.startOffset ?? 0)) return
    // Up to format 8 no ids were recorded, and the oldest object has the oldest key.
    const isProbed = readsOldest || (keyIds.length === 0 && store.keyIds.length > 0)
    const isInDoubt = (this.#isOldest && isProbed) || this.#followsDamage || suspects.has(key)
    const isUnlisted = this.#listed?.has(key) === false
    const isKeyGone = keyIds.some((id) => id !== '' && !store.keyIds.includes(id))
    this.#isOldest = false
    if (!(readsAll || isInDoubt || isUnlisted || isKeyGone)) return
    // Enough is known to fail the check, so the rest of a long run is taken to be like it.
    const isTaken =
      this.#followsDamage && this.count >= flawsMax && !readsAll && !this.#isLocal(entry)
    if (isTaken && !(isUnlisted || isKeyGone)) {
      this.hasMore ||= this.flaws.at(-1)?.defect !== 'missing'
      return
    }
    const error = isTaken ? missing(key) : await this.#verify(key, bytes)
    this.#followsDamage = error !== null && (await this.#note(error, entry, false))
  }

  async #verify(key: string, bytes: number): Promise<ObjectError | null> {
    try {
      const keyId = await this.#led.store.bucket.verify(key)
      if (keyId === null) return missing(key)
      await this.#scope.onRead(bytes, keyId)
      return null
    } catch (error) {
      if (error instanceof ObjectError) return error
      throw error
    }
  }

  /** Resolves with false if the log no longer needs the object, which a sweep may have deleted. */
  async #note(error: ObjectError, entry: Entry | null, isInMemory: boolean): Promise<boolean> {
    const { manifests } = this.#led.store
    const { key, defect, message: reason } = error
    const manifest = stateOf(this.#led)?.manifest ?? ''
    const isCurrent =
      entry === null
        ? key === manifest
        : await manifests.has(await manifests.contents(manifest), key)
    if (!isCurrent) return false
    const damaged = { key, defect, reason, entry, isInMemory }
    const isLost = !isRepairable(this.#led, damaged)
    if (isLost) this.lostEnd = Math.max(this.lostEnd, entry?.endOffset ?? 0)
    if (++this.count <= flawsMax || !isLost) this.flaws.push(damaged)
    else this.hasMore ||= defect !== 'missing'
    return true
  }

  #isLocal(entry: Entry): boolean {
    return isRepairable(this.#led, { entry, isInMemory: false })
  }
}

/** Whether this broker has what it takes to write the object again. */
export function isRepairable(
  led: LedLog,
  damaged: Pick<DamagedObject, 'entry' | 'isInMemory'>,
): boolean {
  const state = stateOf(led)
  if (damaged.isInMemory && damaged.entry !== null) return true
  if (state?.isTiered !== true) return true
  return led.log.logStartOffset <= Math.max(state.startOffset, damaged.entry?.baseOffset ?? 0)
}
