// Moves groups that lie where Kafka's formula puts them, in a cluster that uses Samsa's, to the
// partitions where they are looked for; imports up to format 8 left them there. The old records are
// removed only after the new ones are committed, and each step may be repeated, by any leader. Owns
// the running handovers.

import { backoffMs } from '@samsa/base/backoff'
import type { Timers } from '../../../runtime/clock.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { type KeyPlacement, kafkaPartition, placedPartition } from '../../key-partition.ts'
import { appendBytesMax } from '../../limits.ts'
import type { KeyValueRecord } from '../../partition-writer.ts'
import type { LedGroups } from '../led-groups.ts'
import { handoverBytesMax } from '../limits.ts'
import { type MisplacedGroup, StoredGroups } from './stored-groups.ts'

const retryMsMin = 25
const retryMsMax = 10_000

export interface HandoverOptions extends KeyPlacement {
  readonly ledAt: (partition: number) => LedGroups | undefined
  /** Calls `take` at the leader of the partition. */
  readonly send: (partition: number, groups: readonly MisplacedGroup[]) => Promise<string[]>
  readonly timers: Timers
  readonly onMoved: (moved: { from: number; to: number; groupCount: number }) => void
  /** Called once for a handover that keeps failing; it is still tried again. */
  readonly onStuck: (partition: number, error: unknown) => void
}

export class Handover {
  readonly #options: HandoverOptions
  readonly #running = new Set<LedGroups>()
  /** Those of the running ones whose committed offsets have not arrived yet. */
  readonly #unsent = new Set<LedGroups>()
  readonly #reported = new WeakSet<LedGroups>()
  readonly #retries = new Set<{ cancel(): void }>()

  constructor(options: HandoverOptions) {
    this.#options = options
  }

  get hasUnsent(): boolean {
    return this.#unsent.size > 0
  }

  onLoaded(led: LedGroups): void {
    if (this.#running.has(led) || this.#misplacedIn(led).length === 0) return
    this.#running.add(led)
    this.#unsent.add(led)
    // Reports its errors itself.
    void this.#attempt(led, 0)
  }

  /** Returns the groups that must be sent again later. */
  async take(partition: number, groups: readonly MisplacedGroup[]): Promise<string[]> {
    const led = this.#options.ledAt(partition)
    const groupIds = groups.map(({ groupId }) => groupId)
    if (led === undefined || groupIds.some((id) => this.#homeOf(id) !== partition)) {
      throw new BrokerError('NOT_COORDINATOR', `partition ${partition} is not for these groups`)
    }
    if (groups.length === 0) return []
    const findLacked = async () => {
      const stored = await read(led, groupIds)
      return groups.map((group) => stored.lacked(group))
    }
    let lacked = await findLacked()
    if (lacked.some((records) => records !== null && records.length > 0)) {
      await led.amend(async () => {
        // Clients may have committed during the first read.
        lacked = await findLacked()
        return batchesOf(lacked.map((records) => records ?? []))
      })
    }
    return groupIds.filter((_, index) => lacked[index] === null)
  }

  close(): void {
    for (const retry of this.#retries) retry.cancel()
  }

  #homeOf(groupId: string): number {
    return placedPartition(groupId, this.#options)
  }

  #misplacedIn({ state, partition }: LedGroups): string[] {
    if (state === undefined) return []
    const count = this.#options.partitionCount()
    return [...new Set([...state.groups.keys(), ...state.pendingOffsets.groupIds()])].filter(
      (id) => this.#homeOf(id) !== partition && kafkaPartition(id, count) === partition,
    )
  }

  async #attempt(led: LedGroups, retries: number): Promise<void> {
    const retryMs = backoffMs(retries, [retryMsMin, retryMsMax])
    let isDone = false
    try {
      isDone = !led.isClosed && (await this.#handOver(led))
    } catch (error) {
      if (retryMs === retryMsMax && !this.#reported.has(led) && !led.isClosed) {
        this.#reported.add(led)
        this.#options.onStuck(led.partition, error)
      }
    }
    if (isDone || led.isClosed) {
      this.#running.delete(led)
      this.#unsent.delete(led)
      return
    }
    const retry = this.#options.timers.schedule(retryMs, () => {
      this.#retries.delete(retry)
      void this.#attempt(led, retries + 1)
    })
    this.#retries.add(retry)
  }

  /** False if groups are left. */
  async #handOver(led: LedGroups): Promise<boolean> {
    const { send, onMoved } = this.#options
    const groupIds = this.#misplacedIn(led)
    if (groupIds[0] === undefined) return led.isServed
    // The results of both formulas add up to 2^31, so all these groups have the same home.
    const to = this.#homeOf(groupIds[0])
    // Saves reading the log again and again while the other leader is away.
    await send(to, [])
    const stored = await read(led, groupIds)
    const staying = new Set(groupIds.filter((id) => stored.isPending(id)))
    const groups = groupIds.map((id) => stored.misplaced(id))
    const sizeOf = ({ records, offsets }: MisplacedGroup) => bytesOf(records) + bytesOf(offsets)
    for (const some of packed(groups, sizeOf, handoverBytesMax)) {
      for (const id of await send(to, some)) staying.add(id)
    }
    const moved = groupIds.filter((id) => !staying.has(id))
    if (moved.length > 0) {
      await led.amend(async () => {
        const latest = await read(led, moved)
        return batchesOf(moved.map((id) => latest.tombstones(id)))
      })
      onMoved({ from: led.partition, to, groupCount: moved.length })
    }
    this.#unsent.delete(led)
    return staying.size === 0
  }
}

async function read(led: LedGroups, groupIds: readonly string[]): Promise<StoredGroups> {
  const stored = new StoredGroups(groupIds)
  await led.readAll(stored)
  return stored
}

/** Never divides a group, so that a crash leaves all of its records or none. */
function batchesOf(groups: readonly (readonly KeyValueRecord[])[]): KeyValueRecord[][] {
  const filled = groups.filter((records) => records.length > 0)
  return packed(filled, bytesOf, appendBytesMax).map((some) => some.flat())
}

function bytesOf(records: readonly KeyValueRecord[]): number {
  return records.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0)
}

/** A larger item is alone in its pack. */
function packed<T>(items: readonly T[], sizeOf: (item: T) => number, sizeMax: number): T[][] {
  const packs: T[][] = []
  let size = Infinity
  for (const item of items) {
    const added = sizeOf(item)
    if (size + added > sizeMax) {
      packs.push([])
      size = 0
    }
    packs.at(-1)?.push(item)
    size += added
  }
  return packs
}
