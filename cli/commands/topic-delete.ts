// `samsa topic delete`: deletes topics with all their records.

import {
  type BeforeDeletion,
  deletionTimeoutMs,
  uploadBeforeDeletion,
} from '@samsa/kafka-client/bucket/deletion'
import { bucketStatusIfAny } from '@samsa/kafka-client/bucket/requests'
import type { DeletedTopic } from '@samsa/kafka-client/bucket/status'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted, formatCount } from '@samsa/kafka-client/counted'
import { logRangesOf } from '@samsa/kafka-client/groups/group-lag'
import { expandTopics } from '@samsa/kafka-client/topics/topic-names'
import { deleteTopics } from '@samsa/kafka-client/topics/topics'
import { throwFirst } from '../command/arguments.ts'
import { type ClientInvocation, defineClientCommand } from '../command/client-command.ts'
import { confirm, isAsking, named, yesOption } from '../command/confirm.ts'
import { type Io, write } from '../command/io.ts'
import { flag, type OptionTable } from '../command/options.ts'
import { QueueOwners, queueLabel, queuesField, topicRelation } from '../command/queue-owners.ts'
import { note, printJson } from '../format/print.ts'
import { formatTime } from '../units.ts'
import { waitWithProgress } from './backup-wait.ts'

export const topicDelete = defineClientCommand({
  positionals: '<topic|pattern>...',
  positionalsMin: 1,
  options: {
    ifExists: flag('Accept a topic that does not exist, and a pattern that matches none.'),
    dryRun: flag('Only show which topics would be deleted.'),
    yes: yesOption,
  },
  notes: `In a pattern, * is any text and ? one character. Topics that begin with __ match only a
pattern that begins so. With a bucket, 'samsa topic restore' brings back a topic that was backed up,
and 'samsa backup erase' removes it for good. The queues of RabbitMQ's clients that a topic
stores, or that read it, are deleted with it.

Example:
  samsa topic delete 'test-*' --dry-run`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const names = await expandTopics(cluster, positionals, { mayMatchNone: options.ifExists })
    // A mistyped name is reported before the question.
    if (!options.ifExists && (options.dryRun || isAsking(invocation))) {
      await cluster.retrying(() => cluster.refresh(names))
    }
    const owners = await QueueOwners.of(cluster)
    if (options.dryRun) return await printExisting(invocation, names, owners)
    if (names.length > 0) {
      await confirm(invocation, async () => [
        `This deletes ${named(names, 'topic')} with all records: ${await recordsIn(cluster, names)}.`,
        ...queueLosses(names, owners),
      ])
    }
    const before = await uploadBeforeDeletion(cluster, names, (timeoutMs, step) =>
      waitWithProgress(io, timeoutMs, step),
    )
    const outcomes = names.length === 0 ? [] : await deleteTopics(cluster, names)
    const deleted = new Set(outcomes.flatMap(({ name, error }) => (error ? [] : name)))
    const restorable = before && (await restorableTopics(cluster, io, before, deleted))
    if (json) {
      const rows = outcomes.map(({ name, error }) => ({
        name,
        deleted: error === undefined,
        error: error?.kafkaError ?? null,
        restorableUntilMs: restorable?.get(name)?.expiresAtMs,
        ...queuesField(name, owners),
      }))
      await printJson(io, rows)
    } else {
      for (const { name, error } of outcomes) {
        if (error === undefined) await write(io.stdout, `topic ${name} deleted\n`)
        for (const queue of error === undefined ? owners.ofTopic(name) : []) {
          await note(io, `queue ${queueLabel(queue)} was deleted with it`)
        }
        const kept = restorable?.get(name)
        if (before && kept) await note(io, restoreHint(kept, before))
      }
    }
    const isAccepted = (error: (typeof outcomes)[number]['error']) =>
      options.ifExists && error?.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION'
    throwFirst(outcomes.filter(({ error }) => !isAccepted(error)))
  },
})

async function printExisting(
  { cluster, io, json }: ClientInvocation<OptionTable>,
  names: readonly string[],
  owners: QueueOwners,
): Promise<void> {
  const topics = await cluster.retrying(() => cluster.listTopics(names))
  const rows = topics.map(({ name }) => ({
    name,
    deleted: false,
    error: null,
    ...queuesField(name, owners),
  }))
  if (json) return await printJson(io, rows)
  await write(io.stdout, rows.map(({ name }) => `topic ${name} would be deleted\n`).join(''))
  for (const line of queueLosses(names, owners)) await note(io, line)
}

function queueLosses(names: readonly string[], owners: QueueOwners): string[] {
  if (!owners.isKnown) return ['The queues could not be listed: any that use a topic go with it.']
  return names.flatMap((name) =>
    owners
      .ofTopic(name)
      .map(
        (queue) =>
          `The ${topicRelation(name, queue)}: the queue goes too, with its messages and bindings.`,
      ),
  )
}

async function recordsIn(cluster: Cluster, topics: readonly string[]): Promise<string> {
  const { partitionCounts, starts, ends } = await logRangesOf(cluster, topics)
  const partitions = [...partitionCounts.values()].reduce((sum, count) => sum + count, 0)
  const known = [...ends].filter(([key]) => starts.has(key))
  const records = known.reduce((sum, [key, end]) => sum + end - (starts.get(key) ?? 0), 0)
  const unread = counted(partitions - known.length, 'partition')
  return (
    formatCount(records) +
    (known.length < partitions ? `, and more in ${unread} without a leader` : '')
  )
}

/** The deleted topics that can be restored, by name. */
async function restorableTopics(
  cluster: Cluster,
  io: Io,
  before: BeforeDeletion,
  deleted: ReadonlySet<string>,
): Promise<Map<string, DeletedTopic>> {
  const earlier = new Set(before.status.deletedTopics.map(({ topicId }) => topicId))
  const found = new Map<string, DeletedTopic>()
  // Brokers learn of a deletion a moment after its response.
  await waitWithProgress(io, deletionTimeoutMs, async () => {
    const { topics = [], deletedTopics = [] } = (await bucketStatusIfAny(cluster)) ?? {}
    found.clear()
    for (const topic of deletedTopics) {
      const isNew = deleted.has(topic.name) && !earlier.has(topic.topicId) && topic.cause === ''
      if (isNew && topic.expiresAtMs > topic.deletedAtMs) found.set(topic.name, topic)
    }
    const listed = topics.filter(({ name }) => deleted.has(name) && !found.has(name))
    const awaited = [...found.values()].filter((one) => !one.isWhole)
    return [...listed, ...awaited].map(({ name }) => ({ text: `the deletion of topic ${name}` }))
  })
  return found
}

function restoreHint(topic: DeletedTopic, before: BeforeDeletion): string {
  const { name, expiresAtMs, isWhole } = topic
  const lack = before.incomplete.has(name) && !isWhole ? '; its last records may be missing' : ''
  return `'samsa topic restore ${name}' brings it back until ${formatTime(expiresAtMs)}${lack}`
}
