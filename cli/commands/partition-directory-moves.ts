// Starts moves of replicas between log directories and shows their progress. The brokers do the
// copying, which continues when this command ends.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { StoppedError } from '@samsa/kafka-client/errors'
import {
  describeReplicaDirectories,
  moveReplicas,
  type PlacedReplica,
} from '@samsa/kafka-client/nodes/replica-directories'
import type { DirectoryMove } from '@samsa/kafka-client/plan/directories'
import { pause } from '@samsa/kafka-client/retry'
import { changeConfigs } from '@samsa/kafka-client/topics/configs'
import type { PartitionName, Refused } from '@samsa/kafka-client/topics/partitions'
import { type Io, write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { note } from '../format/print.ts'
import { StatusLine } from '../format/status-line.ts'
import { formatSize } from '../units.ts'
import { type MoveOptions, throwRefused } from './partition-moves.ts'

type Move = DirectoryMove<PlacedReplica>

const pollMs = 1000
const rateConfig = 'replica.alter.log.dirs.io.max.bytes.per.second'

/** Starts all moves first, then throws if some were refused. */
export async function executeMoves(
  cluster: Cluster,
  io: Io,
  moves: readonly Move[],
  { throttle, noWait, json }: MoveOptions,
): Promise<void> {
  const brokers = [...new Set(moves.map(({ replica }) => replica.broker))]
  if (throttle !== undefined) await limit(cluster, brokers, String(throttle))
  const refused: (Refused & { readonly broker: number })[] = []
  for (const broker of brokers) {
    const requested = moves.filter(({ replica }) => replica.broker === broker)
    const paths = requested.map(({ replica: { topic, index }, to }) => ({ topic, index, path: to }))
    const failed = await moveReplicas(cluster, broker, paths)
    refused.push(...failed.map((one) => ({ ...one, broker })))
  }
  const begun = moves.filter(({ replica }) => {
    return !refused.some((one) => one.broker === replica.broker && isSame(one, replica))
  })
  await note(io, `${begun.length} of ${moves.length} moves have begun`)
  if (!noWait) {
    const stayed = await waitFor(cluster, io, begun).catch(async (error: unknown) => {
      if (throttle !== undefined) await note(io, limitStays(brokers))
      throw error
    })
    if (throttle !== undefined) await limit(cluster, brokers, null)
    const done = `${counted(begun.length - stayed.length, 'replica')} moved\n`
    await write(json ? io.stderr : io.stdout, done)
    throwStayed(stayed)
  } else if (throttle !== undefined) {
    await note(io, limitStays(brokers))
  }
  throwRefused(refused)
}

function limitStays(brokers: readonly number[]): string {
  const removals = brokers.map((id) => `samsa config set --broker ${id} --delete ${rateConfig}`)
  return `the limit stays until it is removed: ${removals.join('; ')}`
}

/** Replicas with a cancelled move stay in their current directory. */
export async function cancel(
  cluster: Cluster,
  io: Io,
  replicas: readonly PlacedReplica[],
): Promise<void> {
  const moving = replicas.filter((replica) => replica.moving !== null)
  const refused: Refused[] = []
  for (const [broker, some] of Map.groupBy(moving, (replica) => replica.broker)) {
    refused.push(...(await moveReplicas(cluster, broker, some)))
  }
  await write(io.stdout, `${counted(moving.length - refused.length, 'move')} taken back\n`)
  throwRefused(refused)
}

async function limit(
  cluster: Cluster,
  brokers: readonly number[],
  value: string | null,
): Promise<void> {
  await cluster.refresh([])
  for (const id of brokers) {
    await changeConfigs(cluster, { type: 'broker', name: String(id) }, [
      { name: rateConfig, value },
    ])
  }
}

/** Waits for the moves, and returns those whose replica did not end up in the wanted directory. */
async function waitFor(cluster: Cluster, io: Io, moves: readonly Move[]): Promise<Move[]> {
  const line = new StatusLine(io)
  const brokers = [...new Set(moves.map(({ replica }) => replica.broker))]
  try {
    for (;;) {
      const { replicas } = await describeReplicaDirectories(cluster, brokers)
      const stateOf = ({ replica }: Move) =>
        replicas.find((one) => one.broker === replica.broker && isSame(one, replica))
      const underWay = moves.flatMap((move) => stateOf(move)?.moving ?? [])
      // Ignore replicas that no longer exist on this broker.
      if (underWay.length === 0) {
        return moves.filter((move) => (stateOf(move)?.path ?? move.to) !== move.to)
      }
      const copiedBytes = underWay.reduce((sum, one) => sum + one.copiedBytes, 0)
      const done = moves.length - underWay.length
      const rest = `${formatSize(copiedBytes)} of the others are copied`
      line.show(`${done} of ${moves.length} replicas have moved; ${rest}`)
      await pause(pollMs, cluster.signal)
    }
  } catch (error) {
    if (!(error instanceof StoppedError)) throw error
    throw new CommandError(
      'stopped watching; the moves go on. samsa partition directories shows them, --cancel takes ' +
        'them back',
    )
  } finally {
    line.close()
  }
}

function throwStayed(stayed: readonly Move[]): void {
  const [first] = stayed
  if (first === undefined) return
  const { topic, index, broker, path } = first.replica
  const more = stayed.length === 1 ? '' : `, and ${stayed.length - 1} more stayed`
  throw new CommandError(
    `${topic}-${index} stayed in ${path}${more}: the log of broker ${broker} says why`,
  )
}

function isSame(one: PartitionName, other: PartitionName): boolean {
  return one.topic === other.topic && one.index === other.index
}
