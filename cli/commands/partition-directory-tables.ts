// Prints log directories, their replicas and planned moves as tables or JSON.

import { counted } from '@samsa/kafka-client/counted'
import type {
  DirectoryState,
  PlacedReplica,
  ReplicaDirectories,
} from '@samsa/kafka-client/nodes/replica-directories'
import type { DirectoryMove } from '@samsa/kafka-client/plan/directories'
import type { Io } from '../command/io.ts'
import { write } from '../command/io.ts'
import { printTable } from '../format/print.ts'
import { formatSize } from '../units.ts'

type Move = DirectoryMove<PlacedReplica>

/** Further rows are only counted, except in a list of replicas that the user selected by name. */
const shownMax = 40

export function directoriesJson(moves: readonly Move[]): object {
  return {
    moves: moves.map(({ replica, to }) => {
      const { topic, index: partition, broker, path: from, sizeBytes } = replica
      return { topic, partition, broker, from, to, sizeBytes }
    }),
  }
}

export async function printReplicaDirectories(
  io: Io,
  directories: ReplicaDirectories,
  showsAll: boolean,
): Promise<void> {
  await printDirectories(io, directories, [])
  const { replicas } = directories
  if (replicas.length === 0) return
  await write(io.stdout, '\n')
  const shown = showsAll ? replicas : replicas.slice(0, shownMax)
  const isMoving = replicas.some(({ moving }) => moving !== null)
  await printTable<PlacedReplica>(
    io,
    [
      { title: 'PARTITION', value: ({ topic, index }) => `${topic}-${index}` },
      { title: 'BROKER', value: ({ broker }) => broker },
      { title: 'DIRECTORY', value: ({ path }) => path },
      { title: 'SIZE', value: ({ sizeBytes }) => formatSize(sizeBytes) },
      ...(isMoving ? [{ title: 'MOVES TO', value: movingText }] : []),
    ],
    shown,
  )
  await countRest(io, replicas.length - shown.length)
}

function movingText({ moving, sizeBytes }: PlacedReplica): string {
  if (moving === null) return ''
  const share = sizeBytes === 0 ? 1 : Math.min(1, moving.copiedBytes / sizeBytes)
  return `${moving.to} (${Math.floor(share * 100)} %)`
}

export async function printMoves(
  io: Io,
  directories: ReplicaDirectories,
  moves: readonly Move[],
): Promise<void> {
  if (moves.length === 0) return await write(io.stdout, 'nothing to move\n')
  const bytes = moves.reduce((sum, { replica }) => sum + replica.sizeBytes, 0)
  const what = `${counted(moves.length, 'replica')} to move, ${formatSize(bytes)} to copy`
  await write(io.stdout, `${what}\n`)
  await printTable<Move>(
    io,
    [
      { title: 'PARTITION', value: ({ replica }) => `${replica.topic}-${replica.index}` },
      { title: 'BROKER', value: ({ replica }) => replica.broker },
      { title: 'FROM', value: ({ replica }) => replica.path },
      { title: 'TO', value: ({ to }) => to },
      { title: 'SIZE', value: ({ replica }) => formatSize(replica.sizeBytes) },
    ],
    moves.slice(0, shownMax),
  )
  await countRest(io, moves.length - shownMax)
  await write(io.stdout, '\n')
  await printDirectories(io, directories, moves)
}

async function countRest(io: Io, count: number): Promise<void> {
  if (count > 0) await write(io.stdout, `and ${count} more, which --json shows\n`)
}

/** Prints the size of each directory before and after the moves. */
async function printDirectories(
  io: Io,
  { directories, replicas }: ReplicaDirectories,
  moves: readonly Move[],
): Promise<void> {
  const targets = new Map(moves.map(({ replica, to }) => [replica, to]))
  const loadOf = ({ broker, path }: DirectoryState, pathOf: (one: PlacedReplica) => string) => {
    const inside = replicas.filter((one) => one.broker === broker && pathOf(one) === path)
    const bytes = inside.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    return { count: String(inside.length), size: formatSize(bytes) }
  }
  const rows = directories.map((directory) => ({
    directory,
    before: loadOf(directory, ({ path }) => path),
    after: loadOf(directory, (one) => targets.get(one) ?? one.path),
  }))
  type Row = (typeof rows)[number]
  const change =
    (key: 'count' | 'size') =>
    ({ directory, before, after }: Row) => {
      if (directory.hasFailed) return 'failed'
      return before[key] === after[key] ? before[key] : `${before[key]} -> ${after[key]}`
    }
  await printTable<Row>(
    io,
    [
      { title: 'BROKER', value: ({ directory }) => directory.broker },
      { title: 'DIRECTORY', value: ({ directory }) => directory.path },
      { title: 'REPLICAS', value: change('count') },
      { title: 'DATA', value: change('size') },
      {
        title: 'FREE',
        value: ({ directory: { usableBytes } }) => {
          return usableBytes === null ? 'unknown' : formatSize(usableBytes)
        },
      },
      ...(directories.some(({ isCordoned }) => isCordoned)
        ? [
            {
              title: 'CORDONED',
              value: ({ directory }: Row) => (directory.isCordoned ? 'yes' : ''),
            },
          ]
        : []),
    ],
    rows,
  )
}
