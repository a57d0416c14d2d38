// `samsa backup status`: shows how far the backup is behind, and what a restore would lack.

import { printable } from '@samsa/base/text'
import { requireBucket } from '@samsa/kafka-client/bucket/requests'
import {
  type BucketStatus,
  type BucketTopic,
  type DeletedTopic,
  lagNotKnown,
  omissionsOf,
  restoreNotesOf,
} from '@samsa/kafka-client/bucket/status'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { paintFor } from '../format/colour.ts'
import { printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'
import { formatDuration, formatSize, formatTime } from '../units.ts'

export const backupStatus = defineClientCommand({
  positionals: '',
  options: {
    check: flag('Exit with 1 unless the backup is known to be in time, and has no problem.'),
  },
  notes: `BEHIND is what a restore would lose. It is - while it is not known: briefly after an
election, and during a first upload. Sizes count one replica. Paused topics
(remote.log.copy.disable) and topics outside of the bucket are named, but --check passes.`,
  async run({ options, cluster, io, json }) {
    const status = await requireBucket(cluster)
    if (json) await printJson(io, status)
    else await print(io, status)
    const problem = status.problems[0] ?? (status.lagMs === null ? lagNotKnown : null)
    if (options.check && problem !== null) throw new CommandError(problem)
  },
})

const topicColumns: readonly Column<BucketTopic>[] = [
  { title: 'TOPIC', value: ({ name }) => name },
  { title: 'KIND', value: (row) => (row.isPaused ? 'paused' : row.isTiered ? 'tiered' : 'backup') },
  { title: 'LOCAL', value: (row) => sizeOf(row, 'localBytes') },
  { title: 'REMOTE', value: (row) => sizeOf(row, 'remoteBytes') },
  { title: 'PENDING', value: (row) => sizeOf(row, 'pendingBytes') },
  {
    title: 'BEHIND',
    value: ({ lagMs }) => (lagMs === null ? null : formatDuration(lagMs)),
    tone: ({ problem }) => (problem === null ? null : 'bad'),
  },
]

function sizeOf(topic: BucketTopic, field: `${'local' | 'remote' | 'pending'}Bytes`) {
  return topic.reportedCount === topic.partitionCount ? formatSize(topic[field]) : null
}

export const deletedColumns: readonly Column<DeletedTopic>[] = [
  { title: 'DELETED TOPIC', value: ({ name }) => name },
  { title: 'ID', value: ({ topicId }) => topicId },
  { title: 'BY', value: ({ cause }) => cause || 'deletion' },
  { title: 'REMOTE', value: ({ remoteBytes }) => formatSize(remoteBytes) },
  { title: 'DELETED', value: ({ deletedAtMs }) => formatTime(deletedAtMs) },
  { title: 'KEPT UNTIL', value: ({ expiresAtMs }) => formatTime(expiresAtMs) },
]

async function print(io: Io, status: BucketStatus): Promise<void> {
  const { bucket, lagMs, maxLagMs, problems, topics, deletedTopics } = status
  const paint = paintFor(io)
  const lines = (all: readonly string[]) => write(io.stdout, `${all.join('\n')}\n`)
  const limit = `the limit is ${formatDuration(maxLagMs)}`
  await lines([
    `bucket ${printable(bucket)}`,
    lagMs === null ? lagNotKnown : `the backup is ${formatDuration(lagMs)} behind; ${limit}`,
    ...problems.map((line) => paint('bad', printable(line))),
    ...omissionsOf(status).map((line) => paint('warn', printable(line))),
  ])
  if (topics.length > 0) {
    await lines([''])
    await printTable(io, topicColumns, topics)
  }
  if (deletedTopics.length > 0) {
    await lines([''])
    await printTable(io, deletedColumns, deletedTopics)
    await lines([
      "'samsa topic restore NAME' brings one back, and 'samsa backup erase NAME' gives it up",
    ])
  }
  const notes = restoreNotesOf(status)
  if (notes.length > 0) await lines(['', ...notes.map((line) => printable(line))])
}
