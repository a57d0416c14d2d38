// Replaces unreadable objects of a remote log by new ones from the disk. It is an upload like any
// other: new keys, a new manifest and a commit. The sweeper deletes what was replaced.

import type { RemoteLog } from '@samsa/controller/bucket/fields'
import { changeOf, keysFor, type LedLog } from './context.ts'
import type { DamagedObject } from './inspection.ts'
import { type CopyOptions, copyRange } from './log/copy.ts'
import type { Entry, Manifest } from './log/formats.ts'
import { writeManifest, writePage } from './log/manifest-writer.ts'

export interface RepairPlan {
  readonly state: RemoteLog
  readonly manifest: Manifest
  /** Mendable ones. */
  readonly flaws: readonly DamagedObject[]
  readonly onGap: CopyOptions['onGap']
}

export async function repair(led: LedLog, { state, manifest, flaws, onGap }: RepairPlan) {
  const { log, store } = led
  const newKey = keysFor(led, state, state.sequence + 1)
  const byKey = new Map(flaws.map((damaged) => [damaged.key, damaged]))
  const copy = async ({ baseOffset, endOffset: to }: Entry) => {
    const from = Math.max(baseOffset, log.logStartOffset)
    if (state.isTiered && from > Math.max(baseOffset, state.startOffset)) {
      throw new Error(`offset ${baseOffset} has left the disk meanwhile`)
    }
    if (from >= to) return []
    const rest = { producers: await log.producersAt(from), epochs: [], objectsMax: Infinity }
    return copyRange({ ...led, ...rest, from, to, newKey, onGap })
  }
  const mended = async (entries: readonly Entry[]) => {
    const all: Entry[] = []
    for (const entry of entries) all.push(...(byKey.has(entry.key) ? await copy(entry) : [entry]))
    return all
  }
  const pages: Entry[] = []
  for (const page of manifest.pages) {
    const isWithin = ({ entry }: DamagedObject) =>
      entry !== null && entry.endOffset > page.baseOffset && entry.endOffset <= page.endOffset
    if (!flaws.some(isWithin)) {
      pages.push(page)
      continue
    }
    const isLost = byKey.get(page.key)?.isInMemory === false
    const entries = await (isLost ? copy(page) : mended(await store.manifests.page(page)))
    if (entries.length > 0) pages.push(await writePage(store, newKey('page'), entries))
  }
  const objects = await mended(manifest.objects)
  const startOffset = state.isTiered
    ? state.startOffset
    : Math.min(Math.max(state.startOffset, log.logStartOffset), state.endOffset)
  led.signal.throwIfAborted()
  const written = await writeManifest(store, newKey, { ...manifest, startOffset, pages, objects })
  await led.commit({ ...changeOf(state, written), startOffset })
}
