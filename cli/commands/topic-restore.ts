// `samsa topic restore`: brings back a deleted topic, or one as it was before it lost records.

import { visible } from '@samsa/base/text'
import { requireBucket, restoreTopic } from '@samsa/kafka-client/bucket/requests'
import {
  type DeletedTopic,
  isStillUploading,
  lastUploadMs,
} from '@samsa/kafka-client/bucket/status'
import type { Wait } from '@samsa/kafka-client/bucket/wait'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { logEnds } from '@samsa/kafka-client/records/log-ends'
import { latestTimestamp } from '@samsa/kafka-client/records/offsets'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { flag, text } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { formatTime } from '../units.ts'
import { deletedColumns } from './backup-status.ts'
import { timeoutOption, waitsText, waitWithProgress } from './backup-wait.ts'

/** The options with which `samsa consume` prints committed records as they are stored. */
const copying = '--json --schema-registry none --isolation read_committed'
const keepThem = '--keep-all keeps them'

export const topicRestore = defineClientCommand({
  positionals: '<name>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    as: text('NAME', 'Give it this name instead of its former one.'),
    id: text('ID', 'Which one, if the bucket keeps several of this name; the last if left out.'),
    keepAll: flag('Give it retention.ms=-1, so that its records do not expire at once.'),
    execute: flag('Restore the topic, instead of showing the plan.'),
    timeout: timeoutOption,
  },
  notes: `The bucket keeps a deleted topic for samsa.bucket.deleted.topic.retention.ms, and
likewise a topic as it was before a trim, a purge, a lower retention, compaction or the end of its
tiering; 'samsa backup status' lists them. A topic comes back with its former configs and a new id.
Records never go back into a topic that exists, because a log's start only rises. To write those of
the restored topic again, as new ones at the end, give them to 'samsa produce'.

Examples:
  samsa topic restore orders --as orders-before --execute
  samsa consume orders-before --to 1000 ${copying} |
    samsa produce orders --format json`,
  async run({ options, positionals: [former = ''], cluster, io, json }) {
    const { id, as: name = former, keepAll: keepsAll, execute } = options
    const named = await keptTopics(cluster, io, { name: former, id })
    const deleted = named.find(({ topicId }) => id === undefined || topicId === id)
    if (deleted === undefined) {
      const which = id === undefined ? former : `${former} with id ${id}`
      throw new CommandError(
        `the bucket has no deleted topic ${which}; 'samsa backup status' lists those that it has`,
      )
    }
    if ((await cluster.retrying(() => cluster.listTopics([name]))).length > 0) {
      throw new CommandError(whyNotInto(name, deleted))
    }
    if (!json) await printTable(io, deletedColumns, [deleted])
    if (id === undefined && named.length > 1) {
      const others = named.slice(1).map(({ topicId }) => topicId)
      await note(io, `--id chooses one that was deleted earlier: ${others.join(', ')}`)
    }
    const losses = lossesOf(deleted, { name, keepsAll })
    for (const loss of losses) await note(io, `lost: ${loss}`)
    if (deleted.queue !== '' && name === former) {
      await note(io, `queue ${visible(deleted.queue)} returns with it, without its bindings`)
    }
    if (execute) {
      // The bucket gives a topic back only once.
      if (deleted.expiredPercent > 50 && !keepsAll) {
        throw new CommandError(
          `nothing was restored: most of its records would expire; ${keepThem}`,
        )
      }
      await restoreTopic(cluster, { topicId: deleted.topicId, name, keepsAll })
      const left = await waitWithProgress(io, options.timeout, () => notServed(cluster, name))
      if (left.length > 0) {
        throw new CommandError(
          `topic ${name} is back, but ${waitsText(left)}; 'samsa backup status' names problems`,
        )
      }
    }
    if (json) await printJson(io, { name, from: deleted, losses, restored: execute })
    else if (execute) await write(io.stdout, `topic ${name} restored\n`)
    else await note(io, `--execute restores it as ${name}`)
  },
})

async function keptTopics(
  cluster: Cluster,
  io: Io,
  { name, id }: { name: string; id: string | undefined },
) {
  const poll = async () => {
    const status = await requireBucket(cluster)
    const named = status.deletedTopics.filter((one) => one.name === name)
    const topic = named.find(({ topicId }) => id === undefined || topicId === id)
    return { named, isOpen: topic !== undefined && isStillUploading(topic, Date.now()) }
  }
  await waitWithProgress(io, lastUploadMs, async () =>
    (await poll()).isOpen ? [{ text: `the last records of topic ${name}` }] : [],
  )
  return (await poll()).named
}

function whyNotInto(name: string, deleted: DeletedTopic): string {
  if (deleted.cause === '' || name !== deleted.name) {
    return `topic ${name} exists; --as NAME restores the deleted one beside it`
  }
  return (
    `topic ${name} exists, and records cannot go back into it: its replicas, groups and mirrors ` +
    'have moved past them for good. --as NAME restores them beside it. Unless it is ' +
    'compacted, this then writes them again at its end: ' +
    `samsa consume NAME -e ${copying} | samsa produce ${name} --format json`
  )
}

function lossesOf(deleted: DeletedTopic, request: { name: string; keepsAll: boolean }): string[] {
  const { uploadedAtMs, isWhole, expiredPercent, lostTarget } = deleted
  const when = uploadedAtMs < 0 ? '' : `; the latest was at ${formatTime(uploadedAtMs)}`
  return [
    !isWhole && `any records after their partition's last upload${when}`,
    expiredPercent > 0 &&
      !request.keepsAll &&
      `the records that are older than its retention.ms by now; ${keepThem}`,
    lostTarget !== '' &&
      request.name !== deleted.name &&
      `its delivery.target, so that ${lostTarget} gets no record twice`,
    'the positions of its groups',
  ].filter((loss) => loss !== false)
}

/** The leader of a compacted partition answers once it has downloaded the records. */
async function notServed(cluster: Cluster, topic: string): Promise<Wait[]> {
  const led = (await cluster.refresh([topic])).flatMap(({ partitions }) =>
    partitions.map(({ index, leader }) => ({ topic, partition: index, leader })),
  )
  const { offsets } = await logEnds(cluster, led, latestTimestamp)
  const names = led.map(({ partition }) => `${topic}-${partition}`)
  return names.filter((name) => !offsets.has(name)).map((name) => ({ text: `partition ${name}` }))
}
