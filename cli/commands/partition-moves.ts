// Carries out a plan: starts the reassignments, shows their progress, and removes their rate
// limits. The brokers do the copying, which continues when this command ends.

import { isAnyTiered } from '@samsa/kafka-client/bucket/tiers'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { StoppedError } from '@samsa/kafka-client/errors'
import { replicaSizes } from '@samsa/kafka-client/nodes/log-dirs'
import {
  removeThrottles,
  removeTopicThrottles,
  setThrottles,
} from '@samsa/kafka-client/nodes/throttles'
import type { Plan } from '@samsa/kafka-client/plan/model'
import { pause } from '@samsa/kafka-client/retry'
import {
  alterReassignments,
  describePartitions,
  electLeaders,
  listReassignments,
  type PartitionName,
  type PartitionState,
  type Reassignment,
  type Refused,
} from '@samsa/kafka-client/topics/partitions'
import { type Io, write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { note } from '../format/print.ts'
import { StatusLine } from '../format/status-line.ts'
import { formatSize } from '../units.ts'

const pollMs = 500
/** Interval for requesting replica sizes, which involves every broker. */
const sizesMs = 3_000
/** How long a broker's metadata may take to show the end of a move. */
const metadataLagMs = 5_000

interface Move extends PartitionName {
  readonly to: readonly number[]
}

export interface MoveOptions {
  /** Bytes per second that each broker may copy. */
  readonly throttle: number | undefined
  /** Only start the moves; `samsa partition reassign --status` cleans up later. */
  readonly noWait: boolean
  /** stdout has the plan as JSON, so print nothing else there. */
  readonly json: boolean
}

/** A plan counts whole replicas. */
export async function noteTieredMoves(cluster: Cluster, io: Io, plan: Plan): Promise<void> {
  const topics = topicsOf(plan.moves.map(({ partition }) => partition))
  if (plan.copiedBytes === 0 || !(await isAnyTiered(cluster, topics))) return
  await note(io, 'less may be copied: new replicas of tiered topics can skip what is uploaded')
}

/** Starts all moves first, then throws if some were refused. */
export async function executeMoves(
  cluster: Cluster,
  io: Io,
  plan: Plan,
  { throttle, noWait, json }: MoveOptions,
): Promise<void> {
  const moves = plan.moves.map(({ partition, to }) => {
    const { topic, index, replicas: from } = partition
    return { topic, index, from, to }
  })
  if (throttle !== undefined) await setThrottles(cluster, moves, throttle)
  const refused = await alterReassignments(cluster, moves)
  const isRefused = (move: PartitionName) => refused.some((one) => isSame(one, move))
  const begun = moves.filter((move) => !isRefused(move))
  await note(io, `${begun.length} of ${moves.length} moves have begun`)
  if (!noWait) {
    await waitForMoves(cluster, io, begun)
    await removeThrottlesOf(cluster, begun)
    const { moved, missed } = await outcomeOf(cluster, begun)
    await write(json ? io.stderr : io.stdout, await finish(cluster, moved))
    throwMissed(missed)
  }
  throwRefused(refused)
}

/** Shows the progress of the moves until all have ended. */
export async function waitForMoves(
  cluster: Cluster,
  io: Io,
  moves: readonly PartitionName[],
): Promise<void> {
  const line = new StatusLine(io)
  const sizes = new SizeWatch(cluster)
  try {
    for (;;) {
      const underWay = (await listReassignments(cluster)).filter((one) =>
        moves.some((move) => isSame(one, move)),
      )
      if (underWay.length === 0) return
      const done = moves.length - underWay.length
      line.show(`${done} of ${moves.length} partitions have moved${await sizes.copied(underWay)}`)
      await pause(pollMs, cluster.signal)
    }
  } catch (error) {
    if (!(error instanceof StoppedError)) throw error
    throw new CommandError(
      'stopped watching; the moves go on. samsa partition reassign --status shows them and cleans ' +
        'up after them, --cancel takes them back',
    )
  } finally {
    line.close()
  }
}

/** Reports how many bytes of the remaining moves were copied, refreshed periodically. */
class SizeWatch {
  readonly #cluster: Cluster
  #atMs = Number.NEGATIVE_INFINITY
  #text = ''

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async copied(underWay: readonly Reassignment[]): Promise<string> {
    if (performance.now() - this.#atMs < sizesMs) return this.#text
    this.#atMs = performance.now()
    const brokers = this.#cluster.brokers.map(({ id }) => id)
    const sizes = await replicaSizes(this.#cluster, brokers)
    let [copiedBytes, totalBytes] = [0, 0]
    for (const { topic, index, adding, replicas } of underWay) {
      const sizeOn = (id: number) => sizes.get(id)?.sizes.get(`${topic}-${index}`) ?? 0
      const wholeBytes = Math.max(0, ...replicas.map(sizeOn))
      totalBytes += wholeBytes * adding.length
      copiedBytes += adding.reduce((sum, id) => sum + sizeOn(id), 0)
    }
    const bound = (await isAnyTiered(this.#cluster, topicsOf(underWay))) ? 'at most ' : ''
    this.#text = `; of the others ${formatSize(copiedBytes)} of ${bound}${formatSize(totalBytes)}`
    return this.#text
  }
}

/** Removes the rate limits of moves that have ended, except those that other moves still need. */
export async function removeThrottlesOf(
  cluster: Cluster,
  ended: readonly PartitionName[],
): Promise<void> {
  const moving = new Set((await listReassignments(cluster)).map(({ topic }) => topic))
  const topics = topicsOf(ended).filter((topic) => !moving.has(topic))
  if (moving.size === 0) await removeThrottles(cluster, topics)
  else await removeTopicThrottles(cluster, topics)
}

type Ended = PartitionState & Move

/** A move also ends when somebody cancels or replaces it. */
async function outcomeOf(
  cluster: Cluster,
  moves: readonly Move[],
): Promise<{ moved: Ended[]; missed: Ended[] }> {
  const isThere = ({ replicas, to }: Ended) => replicas.join() === to.join()
  const endMs = performance.now() + metadataLagMs
  for (;;) {
    const ended = (await describePartitions(cluster, topicsOf(moves))).flatMap((one) => {
      const move = moves.find((other) => isSame(one, other))
      return move === undefined ? [] : [{ ...one, to: move.to }]
    })
    const missed = ended.filter((one) => !isThere(one))
    if (missed.length === 0 || performance.now() >= endMs) {
      return { moved: ended.filter(isThere), missed }
    }
    await pause(pollMs, cluster.signal)
  }
}

function throwMissed(missed: readonly Ended[]): void {
  const [first] = missed
  if (first === undefined) return
  const { topic, index, replicas, to } = first
  const more = missed.length === 1 ? '' : `; and ${missed.length - 1} more`
  throw new CommandError(
    `${topic}-${index} is on ${replicas.join()}, not on ${to.join()}: ` +
      `its move was cancelled or replaced${more}`,
  )
}

/** Elects preferred leaders, and returns a summary. */
async function finish(cluster: Cluster, moved: readonly PartitionState[]): Promise<string> {
  const requested = moved.filter(
    (one) => one.leader !== one.replicas[0] && one.isr.includes(one.replicas[0] ?? -1),
  )
  const { elected, refused } = await electLeaders(cluster, 'preferred', requested)
  const leaders = elected.length === 0 ? '' : `, ${elected.length} with another leader`
  throwRefused(refused)
  return `${counted(moved.length, 'partition')} moved${leaders}\n`
}

export function throwRefused(refused: readonly Refused[]): void {
  const [first] = refused
  if (first === undefined) return
  const more = refused.length === 1 ? '' : `; and ${refused.length - 1} more`
  throw new CommandError(`${first.error.message}${more}`, 1, { cause: first.error })
}

function isSame(one: PartitionName, other: PartitionName): boolean {
  return one.topic === other.topic && one.index === other.index
}

function topicsOf(partitions: readonly PartitionName[]): string[] {
  return [...new Set(partitions.map(({ topic }) => topic))]
}
