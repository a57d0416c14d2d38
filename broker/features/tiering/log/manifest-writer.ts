// Writes the next manifest of a remote log. Older entries move to pages, so that the manifest stays
// small however much the bucket has; only the first page is ever replaced.

import type { Upload } from '@samsa/controller/bucket/fields'
import {
  abortedBeyond,
  type Contents,
  type Entry,
  encodeManifest,
  encodePage,
  type Manifest,
  spanOf,
} from './formats.ts'
import { epochsMax } from './limits.ts'
import type { RemoteStore } from './remote-store.ts'

export async function writePage(
  { bucket }: RemoteStore,
  key: string,
  entries: readonly Entry[],
): Promise<Entry> {
  const own = (await bucket.put(key, encodePage(entries))) ?? ''
  const keyIds = [...new Set([own, ...entries.flatMap((entry) => entry.keyIds)])]
  return { key, baseOffset: entries[0]?.baseOffset ?? 0, ...spanOf(entries), keyIds }
}

/** Drops the objects below the start. Resolves with what the metadata keeps of it. */
export async function writeManifest(
  store: RemoteStore,
  newKey: (name: string) => string,
  next: Manifest,
): Promise<Omit<Upload, 'sequence' | 'forgotten' | 'flaws'>> {
  const { bucket, manifests, layout } = store
  const isKept = ({ endOffset }: Entry) => endOffset > next.startOffset
  const [pages, objects] = [next.pages.filter(isKept), next.objects.filter(isKept)]
  const oldest = pages[0] === undefined ? objects : await manifests.page(pages[0])
  const first = oldest.find(isKept)
  if (first !== oldest[0]) pages[0] = await writePage(store, newKey('page'), oldest.filter(isKept))
  while (objects.length > layout.pageObjects) {
    pages.push(await writePage(store, newKey('page'), objects.splice(0, layout.pageObjects)))
  }
  const epochs = next.epochs.slice(-epochsMax)
  const manifest = newKey('manifest')
  await bucket.put(manifest, encodeManifest({ ...next, pages, objects, epochs }))
  const span = { ...spanOf([...pages, ...objects]), endOffset: next.endOffset }
  return { manifest, ...span, first: first === undefined ? null : spanOf([first]), epochs }
}

/** The manifest as far as its objects begin before `offset`, without the producers at its end. */
export async function truncateManifest(
  store: RemoteStore,
  whole: Manifest,
  offset: number,
): Promise<Manifest> {
  if (whole.endOffset <= offset) return whole
  const { manifests } = store
  const isKept = ({ baseOffset }: Entry) => baseOffset < offset
  const cut = whole.pages.find(({ endOffset }) => endOffset > offset)
  const { pages, objects }: Contents = {
    pages: whole.pages.filter(({ endOffset }) => endOffset <= offset),
    objects: (cut === undefined ? whole.objects : await manifests.page(cut)).filter(isKept),
  }
  const endOffset = (objects.at(-1) ?? pages.at(-1))?.endOffset ?? offset
  const startOffset = Math.min(whole.startOffset, endOffset)
  const epochs = whole.epochs.filter((one) => one.startOffset < endOffset)
  const [last] = await manifests.from({ pages, objects }, endOffset - 1)
  const aborted = last ? await store.withObject(last, async (object) => object.aborted) : []
  const abortedProducers = abortedBeyond(endOffset, aborted)
  const state = { heldFrom: startOffset, producers: Buffer.alloc(0), abortedProducers }
  return { startOffset, endOffset, pages, objects, epochs, ...state }
}
