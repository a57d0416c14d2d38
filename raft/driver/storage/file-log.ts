// The log's segment files: appends entries to the newest segment, starts another when it is full,
// and removes the oldest ones once a snapshot includes them. The caller never overlaps calls.

import { crc32 } from 'node:zlib'
import { assert, known } from '../../core/assert.ts'
import type { Entry, LogIndex, LogPosition } from '../../core/types.ts'
import type { RaftDirectory, RaftFile } from '../directory.ts'
import { isDiskFull } from '../errors.ts'
import { encodeEntry, encodeHeader, encodeMark, encodeTruncate, headerBytes } from './frames.ts'
import { type RecoveredLog, type RecoveredSegment, recoverLog } from './log-recovery.ts'
import { createAtomically, damagedSuffix } from './whole-file.ts'

const logEndName = 'log-end'
const namePattern = /^(\d{16})\.log$/

function segmentName(sequence: number): string {
  return `${String(sequence).padStart(16, '0')}.log`
}

export interface LogChange {
  readonly truncateFrom?: LogIndex
  readonly entries: readonly Entry[]
  readonly commit: LogIndex
}

/** Combines several changes into one; entries that a later one replaces are left out. */
function combine(all: readonly LogChange[]): {
  readonly from: LogIndex | null
  readonly entries: readonly Entry[]
  readonly commit: LogIndex
} {
  const entries: Entry[] = []
  let from: LogIndex | null = null
  let commit = 0
  for (const each of all) {
    const start = each.truncateFrom ?? each.entries[0]?.index
    if (start === undefined) continue
    from = Math.min(from ?? start, start)
    entries.length = start - from
    for (const entry of each.entries) entries.push(entry)
    commit = each.commit
  }
  return { from, entries, commit }
}

export class FileLog {
  readonly #directory: RaftDirectory
  readonly #segmentBytesMax: number
  #segments: RecoveredSegment[] = []
  #file: RaftFile | null = null
  /** In the newest segment: where the next frame is written, and how far it is synced. */
  #writtenBytes = 0
  #durableBytes = 0
  #markedBytes = 0
  #base: LogPosition = { index: 0, term: 0 }
  /** Terms of the entries after the base. */
  #terms: number[] = []
  #commit = 0
  /** The files lack entries that are already counted here, as the disk was full. */
  #isBehind = false
  #entriesToRepair: readonly Entry[] | null = null

  constructor(directory: RaftDirectory, segmentBytesMax: number) {
    this.#directory = directory
    this.#segmentBytesMax = segmentBytesMax
  }

  get last(): LogPosition {
    const index = this.#base.index + this.#terms.length
    return { index, term: this.#terms.at(-1) ?? this.#base.term }
  }

  get base(): LogPosition {
    return this.#base
  }

  /** Whether the log has an entry at that index, and of that term. */
  contains({ index, term }: LogPosition): boolean {
    const isWithin = index >= this.#base.index && index <= this.last.index
    return isWithin && this.#termAt(index) === term
  }

  /** Drops everything in the files as unusable; the next repair sets the files aside. */
  forgetAll(base: LogPosition): void {
    this.#startAt(base)
    this.#entriesToRepair = []
  }

  #startAt(base: LogPosition): void {
    this.#base = base
    this.#terms = []
    this.#commit = base.index
  }

  #termAt(index: LogIndex): number {
    if (index === this.#base.index) return this.#base.term
    return known(this.#terms[index - this.#base.index - 1], `an entry ${index}`)
  }

  async open(names: readonly string[]): Promise<RecoveredLog> {
    const files = names
      .flatMap((name) => {
        const match = namePattern.exec(name)
        return match === null ? [] : [{ name, sequence: Number(match[1]) }]
      })
      .toSorted((a, b) => a.sequence - b.sequence)
    const read = files.map(async (file) => ({
      ...file,
      bytes: await this.#directory.read(file.name),
    }))
    const recovered = this.#checkEnd(
      recoverLog(await Promise.all(read)),
      await readLogEnd(this.#directory, names),
    )
    this.#base = recovered.base
    this.#terms = recovered.entries.map((entry) => entry.term)
    this.#commit = recovered.commit
    this.#segments = [...recovered.segments]
    if (recovered.damage === null) {
      await removeLogEnd(this.#directory, names)
      await this.#openNewest(recovered)
    } else this.#entriesToRepair = recovered.entries
    return recovered
  }

  #checkEnd(recovered: RecoveredLog, end: LogPosition | null): RecoveredLog {
    const { base, entries, damage } = recovered
    const last = entries.at(-1) ?? base
    if (damage !== null || end === null) return recovered
    if (last.index === end.index && last.term === end.term) return recovered
    return {
      ...recovered,
      damage: `the log ends at ${last.index}, and ended at ${end.index} when it was closed`,
    }
  }

  /**
   * Makes the recovered entries durable before they count as such: the crash may have left them
   * unsynced.
   */
  async #openNewest({ superseded, lastSegmentBytes, tornBytes }: RecoveredLog): Promise<void> {
    for (const name of superseded) await this.#directory.remove(name)
    const newest = this.#segments.at(-1)
    if (newest === undefined) return
    this.#file = await this.#directory.open(newest.name)
    if (tornBytes > 0) await this.#file.truncate(lastSegmentBytes)
    await this.#file.sync()
    this.#writtenBytes = lastSegmentBytes
    this.#durableBytes = lastSegmentBytes
  }

  get needsRepair(): boolean {
    return this.#entriesToRepair !== null
  }

  /**
   * Rewrites the intact part of a damaged log and sets the damaged files aside. Only after the
   * voter has persisted that it lost data: until then the damage is the only sign of it.
   */
  async repair(): Promise<void> {
    const entries = this.#entriesToRepair
    if (entries === null) return
    const damaged = (await this.#directory.list()).filter((name) => namePattern.test(name))
    const sequences = damaged.map((name) => Number(namePattern.exec(name)?.[1]))
    const sequence = Math.max(0, ...sequences) + 1
    await this.#createSegment({ sequence, base: this.#base, resets: true }, entries)
    for (const name of damaged) await this.#directory.rename(name, `${name}${damagedSuffix}`)
    await this.#directory.remove(logEndName)
    await this.#directory.syncDirectory()
    this.#segments = this.#segments.slice(-1)
    this.#entriesToRepair = null
  }

  /**
   * Rewrites the log into a new file and removes the old ones, which another process may have open.
   */
  async rewrite(entries: readonly Entry[]): Promise<void> {
    if (this.#segments.length === 0) return
    const older = this.#segments.map(({ name }) => name)
    const header = { sequence: this.#nextSequence, base: this.#base, resets: true }
    await this.#createSegment(header, entries)
    this.#segments = this.#segments.slice(-1)
    for (const name of older) await this.#directory.remove(name)
  }

  async #createSegment(
    header: { readonly sequence: number; readonly base: LogPosition; readonly resets: boolean },
    entries: readonly Entry[] = [],
  ): Promise<void> {
    const { sequence, base } = header
    const name = segmentName(sequence)
    const chunks = [encodeHeader(header)]
    for (const entry of entries) chunks.push(...encodeEntry(entry, this.#commit, headerBytes))
    // Sync the previous segment, as `mark` does not: a torn end counts as a crash, not as damage,
    // only in the newest segment.
    await this.#sync()
    await createAtomically(this.#directory, name, (file) => file.write(chunks, 0))
    const before = this.#file
    this.#file = await this.#directory.open(name)
    await before?.close()
    this.#segments.push({ name, sequence, base })
    this.#writtenBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0)
    this.#durableBytes = this.#writtenBytes
    this.#markedBytes = 0
  }

  get #nextSequence(): number {
    return (this.#segments.at(-1)?.sequence ?? 0) + 1
  }

  /** Restarts the log after a snapshot. */
  async reset(base: LogPosition): Promise<void> {
    assert(!this.needsRepair, 'a damaged log is repaired first')
    this.#isBehind = true
    this.#startAt(base)
    const older = this.#segments.map(({ name }) => name)
    await this.#createSegment({ sequence: this.#nextSequence, base, resets: true })
    this.#segments = this.#segments.slice(-1)
    for (const name of older) await this.#directory.remove(name)
    this.#isBehind = false
  }

  /**
   * Creates the first segment. A voter with a hard state and no log is then known to have lost it.
   */
  async createIfNone(): Promise<void> {
    if (this.#segments.length > 0 || this.needsRepair) return
    await this.#createSegment({ sequence: 1, base: this.#base, resets: true })
  }

  /**
   * Writes all changes and syncs once. After an error the disk's contents are unknown, except when
   * the disk was full: then the same changes can be written again, with more after them.
   */
  async append(all: readonly LogChange[]): Promise<void> {
    assert(!this.needsRepair, 'a damaged log is repaired first')
    const { from, entries, commit } = combine(all)
    if (from === null) return
    this.#isBehind = true
    this.#commit = Math.max(this.#commit, commit)
    if (this.#needsNewSegment(from)) await this.#roll(from)
    this.#terms.length = from - this.#base.index - 1
    const chunks: Buffer[] = []
    if (entries.length === 0) chunks.push(...encodeTruncate(from, commit, this.#durableBytes))
    for (const entry of entries) {
      chunks.push(...encodeEntry(entry, commit, this.#durableBytes))
      this.#terms.push(entry.term)
    }
    await this.#flush(chunks)
    this.#isBehind = false
  }

  /** A new segment is needed when the newest is full, or starts after the entries to write. */
  #needsNewSegment(from: LogIndex): boolean {
    const newest = this.#segments.at(-1)
    if (newest === undefined) return true
    return from <= newest.base.index || this.#writtenBytes >= this.#segmentBytesMax
  }

  async #roll(from: LogIndex): Promise<void> {
    const base = { index: from - 1, term: this.#termAt(from - 1) }
    await this.#createSegment({ sequence: this.#nextSequence, base, resets: false })
  }

  async #flush(chunks: readonly Buffer[]): Promise<void> {
    if (chunks.length === 0) return
    await this.#write(chunks)
    await this.#sync()
  }

  /**
   * Writes all chunks or, after a partial write, truncates the file again: a later write may be
   * shorter or go to another segment, and the leftover bytes would then be taken for damage.
   */
  async #write(chunks: readonly Buffer[]): Promise<void> {
    const file = known(this.#file, 'a segment')
    try {
      await file.write(chunks, this.#writtenBytes)
    } catch (error) {
      if (!isDiskFull(error)) throw error
      await file.truncate(this.#writtenBytes)
      await file.sync()
      throw error
    }
    for (const chunk of chunks) this.#writtenBytes += chunk.length
  }

  async #sync(): Promise<void> {
    if (this.#file === null || this.#durableBytes === this.#writtenBytes) return
    await this.#file.sync()
    this.#durableBytes = this.#writtenBytes
  }

  /** Writes a mark that the last entries are durable: one small write, no sync. */
  async mark(): Promise<void> {
    if (this.#file === null || this.#markedBytes === this.#writtenBytes) return
    try {
      await this.#write(encodeMark(this.last, this.#commit, this.#durableBytes))
    } catch (error) {
      // The mark is optional: it only makes damage easier to tell from a torn write.
      if (isDiskFull(error)) return
      throw error
    }
    this.#markedBytes = this.#writtenBytes
  }

  /**
   * Removes all segments before the last one whose base is at or before `throughIndex`. Their
   * entries after that base are void.
   */
  async compact(throughIndex: LogIndex): Promise<void> {
    const first = this.#segments.findLastIndex(({ base }) => base.index <= throughIndex)
    const kept = this.#segments[first]
    if (kept === undefined) return
    const superfluous = this.#segments.splice(0, first)
    this.#terms = this.#terms.slice(kept.base.index - this.#base.index)
    this.#base = kept.base
    for (const { name } of superfluous) await this.#directory.remove(name)
  }

  async close(): Promise<void> {
    await this.#sync()
    const file = this.#file
    this.#file = null
    if (file === null) return
    await file.close()
    if (this.#isBehind) return
    try {
      await writeLogEnd(this.#directory, this.last)
    } catch (error) {
      if (!isDiskFull(error)) throw error
    }
  }
}

/**
 * Records where the log ended at a clean stop: one line of text with a checksum. A log that ends
 * earlier at the next start was truncated by something else; the log's own bytes could not
 * distinguish that from a write torn by a crash.
 */
async function writeLogEnd(directory: RaftDirectory, last: LogPosition): Promise<void> {
  const text = `${last.index} ${last.term}`
  const line = Buffer.from(`${text} ${crc32(text)}\n`)
  await createAtomically(directory, logEndName, (file) => file.write([line], 0))
}

/** Null when the file is missing or damaged. */
async function readLogEnd(
  directory: RaftDirectory,
  names: readonly string[],
): Promise<LogPosition | null> {
  if (!names.includes(logEndName)) return null
  const line = (await directory.read(logEndName)).toString('latin1')
  const match = /^(\d+) (\d+) (\d+)\n$/.exec(line)
  if (match === null) return null
  const [, index, term, checksum] = match
  const isIntact = crc32(`${index} ${term}`) === Number(checksum)
  return isIntact ? { index: Number(index), term: Number(term) } : null
}

/** Removes the file; required before the log is written to again. */
async function removeLogEnd(directory: RaftDirectory, names: readonly string[]): Promise<void> {
  if (!names.includes(logEndName)) return
  await directory.remove(logEndName)
  await directory.syncDirectory()
}
