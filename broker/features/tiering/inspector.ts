// Knows which objects of a led log are unreadable, and decides when to look again. The log counts
// as backed up only while this knows of no flaw, and has no reason to doubt.

import type { Throttle } from '../../log/maintenance/throttle.ts'
import { type LedLog, stateOf } from './context.ts'
import { type DamagedObject, Inspection, isRepairable } from './inspection.ts'
import { firstProbeMs, flawsMax, sweepEveryMs } from './limits.ts'

/** `readRate` is shared by all logs of a broker. */
export type InspectedLog = LedLog & { readonly readRate: Pick<Throttle, 'pay'> }

/** Stands among the keys in the metadata for those that have no room there. */
const more = 'more'

export class Inspector {
  /** Somebody waits for a reading of all objects that has begun at this time or later. */
  requestedMs = -1
  /** The latest reading of all objects; `atMs` is its beginning, once it has ended. */
  readonly verified = { atMs: -1, bytes: 0, mendedCount: 0, keyIds: new Set<string>() }
  readonly #led: InspectedLog
  #found: Inspection | null = null
  #flaws: readonly DamagedObject[] = []
  #suspects = new Set<string>()
  /** Rises with each reason to list the objects; the last inspection has covered `#listedAt`. */
  #misses = 0
  #listedAt = 0
  #keyIds = ''
  #inspectedMs = 0
  #probeAtMs: number

  constructor(led: InspectedLog) {
    this.#led = led
    this.#probeAtMs = led.store.monotonicMs() + firstProbeMs
  }

  get flaws(): DamagedObject[] {
    const state = stateOf(this.#led)
    if (!state?.manifest) return []
    return this.#flaws.filter(({ key, entry }) =>
      entry === null ? key === state.manifest : entry.endOffset > state.startOffset,
    )
  }

  get repairable(): DamagedObject[] {
    return this.flaws.filter((damaged) => isRepairable(this.#led, damaged))
  }

  /** Whether something has happened since the last inspection that it must look into. */
  get isInDoubt(): boolean {
    const state = stateOf(this.#led)
    if (!state?.manifest) return false
    if (this.#found === null && state.flaws.length > 0) return true
    if (this.#flaws.length > this.flaws.length || this.#misses > this.#listedAt) return true
    return this.#keyIds !== this.#led.store.keyIds.join()
  }

  /** For the metadata; null while they are not known. */
  get keys(): string[] | null {
    if (this.isInDoubt || this.#found === null) return null
    const keys = this.flaws.slice(0, flawsMax).map(({ key }) => key)
    return this.#found.hasMore && keys.length > 0 ? [...keys, more] : keys
  }

  get problem(): string | null {
    const [first] = this.flaws
    if (first === undefined || this.#found === null) {
      const reported = this.isInDoubt ? stateOf(this.#led)?.flaws[0] : undefined
      return reported === undefined
        ? null
        : `${reported} was unreadable, and is being looked at again`
    }
    const { count, hasMore, lostEnd } = this.#found
    const lost = this.flaws.find((damaged) => !isRepairable(this.#led, damaged))
    const end = Math.max(lostEnd, lost?.entry?.endOffset ?? this.#led.log.logStartOffset)
    const fix =
      lost === undefined
        ? 'They are being uploaded again.'
        : `The disk no longer has them: put them back, or delete the records before offset ${end}.`
    const what = `a restore lacks ${count}${hasMore ? ' or more' : ''} of its objects`
    return `${what} (${(lost ?? first).reason}). ${fix}`
  }

  /** A read has failed. */
  suspect(key: string): void {
    const isKnown = this.#flaws.some((damaged) => damaged.key === key)
    if (!isKnown && this.#suspects.size < flawsMax) this.#suspects.add(key)
  }

  /** A sweep has missed objects. */
  noteMiss(): void {
    if (this.#flaws.length === 0) this.#misses++
  }

  /** Others may hide behind them, such as the objects of a page. */
  noteRepaired(flaws: readonly DamagedObject[]): void {
    if (flaws.length === 0) return
    this.verified.mendedCount += flaws.length
    this.#flaws = this.#flaws.filter((one) => flaws.every(({ key }) => key !== one.key))
    this.#misses++
  }

  /** Call in each round. All objects to come are written with the present keys. */
  observe(): void {
    if (!stateOf(this.#led)?.manifest) this.#keyIds = this.#led.store.keyIds.join()
  }

  get isDue(): boolean {
    const { store } = this.#led
    if (this.requestedMs > this.verified.atMs) return true
    if (!stateOf(this.#led)?.manifest) return false
    const nowMs = store.monotonicMs()
    if (this.isInDoubt || this.#suspects.size > 0 || nowMs >= this.#probeAtMs) return true
    return this.#flaws.length > 0 && nowMs - this.#inspectedMs >= store.config().backupLagMs / 2
  }

  /** Calls must not overlap. */
  async inspect(): Promise<void> {
    const { store } = this.#led
    const [misses, keyIds, noted] = [this.#misses, store.keyIds.join(), [...this.#suspects]]
    const beganMs = Math.max(Math.floor(store.clock.nowMs()), this.requestedMs)
    const readsAll = this.requestedMs > this.verified.atMs
    const readsOldest = store.monotonicMs() >= this.#probeAtMs
    const reported = stateOf(this.#led)?.flaws ?? []
    const suspects = new Set([...reported, ...noted, ...this.#flaws.map(({ key }) => key)])
    const lists = misses > this.#listedAt || suspects.size > 0
    const scope = { readsAll, readsOldest, suspects, lists }
    let found = await this.#run(scope)
    if (reported.includes(more) && found.count < flawsMax && !readsAll) {
      found = await this.#run({ ...scope, readsAll: true })
    }
    this.#found = found
    this.#flaws = found.flaws
    this.#listedAt = misses
    this.#keyIds = keyIds
    this.#inspectedMs = store.monotonicMs()
    for (const key of noted) this.#suspects.delete(key)
    if (readsOldest) this.#probeAtMs = this.#inspectedMs + sweepEveryMs
    if (readsAll) this.verified.atMs = beganMs
  }

  async #run(scope: Omit<ConstructorParameters<typeof Inspection>[1], 'onRead'>) {
    const { verified } = this
    if (scope.readsAll) Object.assign(verified, { bytes: 0, mendedCount: 0, keyIds: new Set() })
    const onRead = (bytes: number, keyId: string) => {
      if (scope.readsAll) verified.bytes += bytes
      verified.keyIds.add(keyId)
      return this.#led.readRate.pay(bytes)
    }
    const inspection = new Inspection(this.#led, { ...scope, onRead })
    const state = stateOf(this.#led)
    if (state?.manifest) await inspection.run(state)
    return inspection
  }
}
