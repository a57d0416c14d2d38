// The runs of a log as files in its folder. A file's name has its offsets and the leader epoch of
// the last one, so a listing tells what is indexed, and what the log no longer has. Keeps no state.

import { join } from 'node:path'
import { replaceFile } from '../../../disk/atomic-file.ts'
import { isSystemError } from '../../../disk/disk-errors.ts'
import { type PartitionLog, wholeLog } from '../../../log/partition-log.ts'
import {
  areIntact,
  type Piece,
  pageBytes,
  pageOf,
  piecesIn,
  piecesWith,
  type Range,
  runBytes,
  seal,
} from './run.ts'
import type { Word } from './words.ts'

export interface RunFile extends Range {
  readonly leaderEpoch: number
}

/** A range of a log, and the run that covers it. */
export interface Stretch extends Range {
  readonly run: RunFile | null
}

const prefix = 'keys.'
const nameOf = ({ from, to, leaderEpoch }: RunFile) => `${prefix}${from}.${to}.${leaderEpoch}`
const pathOf = (log: PartitionLog, run: RunFile) => join(log.directory, nameOf(run))
const ownerOf = (log: PartitionLog, run: RunFile) =>
  `${log.topicId} ${log.partition} ${nameOf(run)}`

export function runFileOf(log: PartitionLog, { from, to }: Range): RunFile {
  return { from, to, leaderEpoch: wholeLog(log).epochForOffset(to - 1) }
}

/** Two logs with the same epoch at an offset have got the same records up to it. */
export function isOfLog(log: PartitionLog, run: RunFile): boolean {
  const isWithin = run.to > wholeLog(log).logStartOffset && run.to <= log.logEndOffset
  return isWithin && runFileOf(log, run).leaderEpoch === run.leaderEpoch
}

/** The runs that count, in order, and the paths of all other files of the index. */
export async function listRuns(log: PartitionLog): Promise<{ runs: RunFile[]; stale: string[] }> {
  const names = (await log.disk.list(log.directory)).filter((name) => name.startsWith(prefix))
  const all = names.flatMap((name) => {
    const [from = 0, to = 0, leaderEpoch = 0] = name.slice(prefix.length).split('.').map(Number)
    const run = { from, to, leaderEpoch }
    return nameOf(run) === name && from < to && isOfLog(log, run) ? run : []
  })
  const runs: RunFile[] = []
  // A crash may leave a run beside the longer one that replaces it.
  for (const run of all.sort((a, b) => a.from - b.from || b.to - a.to)) {
    if (run.from >= (runs.at(-1)?.to ?? 0)) runs.push(run)
  }
  const kept = new Set(runs.map(nameOf))
  const stale = names.filter((name) => !kept.has(name)).map((name) => join(log.directory, name))
  return { runs, stale }
}

export function stretchesOf(runs: readonly RunFile[], range: Range): Stretch[] {
  const stretches: Stretch[] = []
  let from = range.from
  const reach = (end: number, run: RunFile | null) => {
    const to = Math.min(end, range.to)
    if (to <= from) return
    stretches.push({ from, to, run })
    from = to
  }
  for (const run of runs) {
    reach(run.from, null)
    reach(run.to, run)
  }
  reach(range.to, null)
  return stretches
}

/** Those that may have the word. Null if the file is gone or damaged. */
export async function piecesFor(
  log: PartitionLog,
  run: RunFile,
  word: Word,
): Promise<Piece[] | null> {
  const page = await readPages(log, run, pageOf(word[0]), pageBytes)
  if (page === null) return null
  const chosen = piecesWith(page, word)
  if (chosen.length === 0) return []
  const first = await readPages(log, run, 0, pageBytes)
  return first && piecesIn(first).filter((_, index) => chosen.includes(index))
}

/** Null if the file is gone or damaged. */
export function readRun(log: PartitionLog, run: RunFile): Promise<Buffer | null> {
  return readPages(log, run, 0, runBytes)
}

/** Removes a damaged file, so that it is built again. */
async function readPages(log: PartitionLog, run: RunFile, first: number, sizeBytes: number) {
  const pages = Buffer.alloc(sizeBytes)
  try {
    const file = await log.disk.open(pathOf(log, run), 'read')
    try {
      await file.read(pages, 0, sizeBytes, first * pageBytes)
    } finally {
      await file.close()
    }
    if (areIntact(pages, first, ownerOf(log, run))) return pages
    await removeRun(log, run)
  } catch (error) {
    // The caller reads the log instead, which reports a failing disk.
    if (!isSystemError(error)) throw error
  }
  return null
}

/** No sync is needed: the checksums tell what a power failure has left. */
export async function writeRun(
  log: PartitionLog,
  run: RunFile,
  { bytes, pieces }: { readonly bytes: Buffer; readonly pieces: readonly Piece[] },
): Promise<void> {
  seal(bytes, pieces, ownerOf(log, run))
  await replaceFile(log.disk, pathOf(log, run), bytes, 'rebuildable')
}

export function removeRun(log: PartitionLog, run: RunFile): Promise<void> {
  return log.disk.remove(pathOf(log, run))
}
