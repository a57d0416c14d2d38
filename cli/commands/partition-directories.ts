// `samsa partition directories`: shows the log directory of each replica, and moves replicas
// between the directories of a broker, either to a named one or to balance their sizes.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { describeCluster } from '@samsa/kafka-client/nodes/cluster-state'
import {
  type DirectoryState,
  describeReplicaDirectories,
  type PlacedReplica,
  type ReplicaDirectories,
} from '@samsa/kafka-client/nodes/replica-directories'
import { type DirectoryMove, spreadOverDirectories } from '@samsa/kafka-client/plan/directories'
import { isChosen, parsePartitions } from '../command/arguments.ts'
import { type ClientInvocation, defineClientCommand } from '../command/client-command.ts'
import { flag, integers, type OptionTable, text } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'
import { cancel, executeMoves } from './partition-directory-moves.ts'
import {
  directoriesJson,
  printMoves,
  printReplicaDirectories,
} from './partition-directory-tables.ts'
import { executeHint, moveOptions } from './partition-options.ts'
import { checkChoices } from './partition-survey.ts'

const options = {
  brokers: integers('LIST', 'Look at these brokers only, as 1,2,5-7.'),
  to: text('DIR', 'Move the replicas to this directory, each on its own broker.'),
  empty: text('DIR', "Move all replicas in this directory to the broker's others."),
  spread: flag("Move replicas to balance the sizes of each broker's directories."),
  cancel: flag('Cancel the moves in progress.'),
  ...moveOptions,
} satisfies OptionTable

type Move = DirectoryMove<PlacedReplica>

export const partitionDirectories = defineClientCommand({
  positionals: '[topic[:partitions]]...',
  options,
  notes: `Shows the log directory of each replica. With --to, --empty or --spread it shows a plan,
and with --execute carries it out: replicas stay in use while they are copied, and the broker then
switches to the copy. A directory is given by its path or an unambiguous end of it.

Examples:
  samsa partition directories
  samsa partition directories --spread --throttle 50MB --execute     (a disk was added)
  samsa partition directories --brokers 2 --empty disk1 --execute    (to remove a disk)
  samsa partition directories orders:3 --brokers 2 --to /data/disk2 --execute`,
  async run(invocation) {
    const { options: values, cluster, io, json } = invocation
    const brokers = await brokersOf(cluster, values.brokers)
    const directories = await describeReplicaDirectories(cluster, brokers)
    const choices = invocation.positionals.map(parsePartitions)
    checkChoices(directories.replicas, choices)
    const chosen = directories.replicas.filter((replica) => isChosen(choices, replica))
    if (values.cancel) return await cancel(cluster, io, chosen)
    const moves = planFor(invocation, directories, chosen)
    if (moves === null) {
      const shown = { ...directories, replicas: chosen }
      if (json) return await printJson(io, shown)
      return await printReplicaDirectories(io, shown, choices.length > 0)
    }
    if (json) await printJson(io, directoriesJson(moves))
    else await printMoves(io, directories, moves)
    if (moves.length === 0) return
    if (!values.execute && !values.yes) return json ? undefined : await note(io, executeHint)
    await executeMoves(cluster, io, moves, { ...values, json })
  },
})

async function brokersOf(cluster: Cluster, named: readonly number[] | undefined) {
  const { brokers } = await describeCluster(cluster)
  const up = brokers.filter(({ fenced }) => !fenced).map(({ id }) => id)
  const missing = named?.find((id) => !up.includes(id))
  if (missing !== undefined) throw new CommandError(`there is no broker ${missing} that is up`)
  return named ?? up
}

/** Returns null if no option asks for a move. */
function planFor(
  { options: values }: ClientInvocation<typeof options>,
  directories: ReplicaDirectories,
  chosen: readonly PlacedReplica[],
): Move[] | null {
  const wishes = [values.to !== undefined, values.empty !== undefined, values.spread]
  const count = wishes.filter(Boolean).length
  if (count > 1) throw new UsageError('give one of --to, --empty and --spread')
  if (count === 0 && (values.execute || values.yes)) {
    throw new UsageError('say what to do: --to DIR, --empty DIR or --spread')
  }
  if (values.to !== undefined) return movesTo(values.to, directories, chosen)
  if (count === 0) return null
  const requested = new Set(chosen)
  const usable = directories.directories.filter((one) => !one.hasFailed && !one.isCordoned)
  if (values.empty === undefined) {
    // Replicas in a cordoned directory stay there unless --empty names it.
    const isUsed = ({ broker, path }: PlacedReplica) =>
      usable.some((one) => one.broker === broker && one.path === path)
    return spreadOverDirectories({
      directories: usable,
      replicas: directories.replicas,
      isMovable: (replica) => requested.has(replica) && isUsed(replica),
    })
  }
  return movesFrom(values.empty, { places: directories, usable, requested })
}

function movesTo(
  name: string,
  directories: ReplicaDirectories,
  chosen: readonly PlacedReplica[],
): Move[] {
  return chosen.flatMap((replica) => {
    const own = directories.directories.filter(({ broker }) => broker === replica.broker)
    const [directory] = namedBy(name, own)
    if (directory === undefined) throw noDirectory(name, replica.broker, own)
    return directory.path === replica.path ? [] : [{ replica, to: directory.path }]
  })
}

function movesFrom(
  name: string,
  {
    places,
    usable,
    requested,
  }: {
    places: ReplicaDirectories
    usable: readonly DirectoryState[]
    requested: ReadonlySet<PlacedReplica>
  },
): Move[] {
  const emptied = namedBy(name, places.directories)
  const [first] = places.directories
  if (emptied.length === 0) throw noDirectory(name, first?.broker ?? 0, places.directories)
  return emptied.flatMap(({ broker, path }) => {
    const directories = usable.filter((one) => one.broker === broker && one.path !== path)
    if (directories.length === 0) {
      throw new CommandError(`broker ${broker} has no other log directory to move the replicas to`)
    }
    return spreadOverDirectories({
      directories,
      replicas: places.replicas,
      isMovable: (one) => one.broker === broker && one.path === path && requested.has(one),
    })
  })
}

/** The directories with this name, at most one of each broker. */
function namedBy(name: string, directories: readonly DirectoryState[]): DirectoryState[] {
  const named = directories.filter((one) => isNamed(one, name))
  for (const [broker, own] of Map.groupBy(named, (one) => one.broker)) {
    if (own.length === 1) continue
    const paths = own.map(({ path }) => path).join(', ')
    throw new CommandError(`broker ${broker} has several log directories ${name}: ${paths}`)
  }
  return named
}

function isNamed({ path }: DirectoryState, name: string): boolean {
  return path === name || path.endsWith(`/${name}`) || `${path}/` === name
}

function noDirectory(
  name: string,
  broker: number,
  directories: readonly DirectoryState[],
): CommandError {
  const paths = directories.map(({ path }) => path).join(', ')
  return new CommandError(`broker ${broker} has no log directory ${name}: there is ${paths}`)
}
