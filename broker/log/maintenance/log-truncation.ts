// Truncates a log's segments at an offset. Later segments are removed first, starting with the
// last, so that a crash in between leaves a shorter log without a gap. The truncation is durable
// before anything is appended: otherwise power loss could bring old batches back behind new ones.

import type { LogEnvironment } from '../log-environment.ts'
import type { LogState } from '../log-state.ts'
import { decodeSnapshot } from '../producer/producer-snapshot.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { reloadProducers } from '../producer/reload.ts'
import type { LoadedSnapshot } from '../producer/snapshot-files.ts'
import { readRecoveryStart } from '../recovery/read-snapshot.ts'
import { Segment } from '../segment/segment.ts'
import { locateBatch } from '../segment/segment-locate.ts'

/** Keeps the records below `offset`. No appends may run meanwhile. */
export async function truncateLog(
  state: LogState,
  environment: LogEnvironment,
  offset: number,
): Promise<void> {
  const { segments } = state
  const keptIndex = lastKept(state, offset)
  for (const segment of segments.removeFrom(keptIndex + 1).toReversed()) await segment.remove()
  await environment.context.files.disk.syncDirectory(state.identity.directory)
  const { active } = segments
  const position = await locateBatch(active, offset)
  await active.truncate(offset, position, environment.clock.nowMs())
  state.cut(offset)
  await state.snapshots.removeAbove(offset)
  const { identity, recoveryPoint, epochs } = state
  const log = { directory: identity.directory, segment: active, recoveryPoint, epochs }
  const known = await readRecoveryStart(environment.context.files.disk, log)
  // Rebuilt apart, because readers rely on the last stable offset meanwhile.
  state.producers.replaceBy(await producersAt(state, environment, offset, known))
  state.producers.onHighWatermark(state.highWatermark)
}

/** The producers before the offset. Reads the log from the nearest snapshot on. */
export async function producersAt(
  state: LogState,
  environment: LogEnvironment,
  offset: number,
  known: LoadedSnapshot | null = null,
): Promise<ProducerState> {
  const producers = new ProducerState()
  await reloadProducers({
    producers,
    snapshots: state.snapshots,
    known,
    segments: [...state.segments.all],
    endOffset: offset,
    nowMs: environment.clock.nowMs(),
    expirationMs: environment.producerIdExpirationMs,
  })
  return producers
}

/**
 * A roll at the recovery point whose first write has failed is undone, unless the closed segment is
 * sealed already: a restart trusts its indexes as soon as the next segment has a file.
 */
function lastKept({ segments, recoveryPoint }: LogState, offset: number): number {
  const index = segments.indexFor(offset)
  const { baseOffset, writtenBytes } = segments.at(index)
  if (index === 0 || writtenBytes > 0 || baseOffset > recoveryPoint) return index
  return segments.at(index - 1).isSealed ? index : index - 1
}

/** Empties the log; its next batch gets `offset`. */
export async function restartLog(
  state: LogState,
  environment: LogEnvironment,
  offset: number,
  producers?: Buffer,
): Promise<void> {
  const { segments, identity } = state
  const entries = producers === undefined ? [] : decodeSnapshot(producers)
  for (const segment of segments.removeFrom(0).toReversed()) await segment.remove()
  const creation = { createdMs: environment.clock.nowMs(), jitterMs: 0 }
  const fresh = new Segment(environment.context, identity.directory, offset, creation)
  if (producers !== undefined) {
    // First, so that no crash leaves a log that begins here without them.
    await state.snapshots.removeAbove(-1)
    await state.snapshots.write(offset, producers, 'durable')
  }
  // After a restart, the file's name tells where the log begins.
  await fresh.make()
  await environment.context.files.disk.syncDirectory(identity.directory)
  segments.restart(fresh)
  if (producers === undefined) await state.snapshots.removeAbove(-1)
  state.producers.restore(entries, offset)
  state.epochs.clear()
  state.cut(offset, offset)
}
