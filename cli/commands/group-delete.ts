// `samsa group delete`: deletes groups with their committed offsets, or only the offsets of some
// topics.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { deletionEffects } from '@samsa/kafka-client/groups/group-changes'
import {
  deleteGroup,
  deleteOffsets,
  describeGroup,
  fetchOffsets,
} from '@samsa/kafka-client/groups/groups'
import { deleteShareOffsets, isShareGroup } from '@samsa/kafka-client/queues/share-groups'
import type { TopicPartition } from '@samsa/kafka-client/records/offsets'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, confirmSideEffects, isAsking, named, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { integers, repeated } from '../command/options.ts'
import { QueueOwners, queueLabel } from '../command/queue-owners.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const groupDelete = defineClientCommand({
  positionals: '<group>...',
  positionalsMin: 1,
  options: {
    topic: repeated('NAME', 'Forget only the offsets of this topic; the group stays.'),
    partitions: integers('LIST', 'Only those of these partitions, as 0,3-5.'),
    yes: yesOption,
  },
  notes: `The group must have no members; to delete offsets of a topic, none may subscribe to it.

Example:
  samsa group delete billing --topic orders --partitions 0-2`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    if (options.partitions !== undefined && options.topic.length === 0) {
      throw new UsageError('--partitions needs the topic that they are of: give --topic')
    }
    await refuseGroupsOfQueues(cluster, positionals)
    const effects: string[] = []
    const isWhole = options.topic.length === 0
    for (const groupId of positionals) {
      effects.push(
        ...(await deletionEffects(cluster, groupId, (one) => isWhole || isChosen(one, options))),
      )
    }
    if (!isAsking(invocation)) await confirmSideEffects(invocation, effects)
    await confirm(invocation, async () => {
      // A mistyped name is reported before the question.
      for (const groupId of positionals) await describeGroup(cluster, groupId)
      const groups = named(positionals, 'group')
      const what = isWhole
        ? `This deletes ${groups} with all offsets.`
        : `This deletes offsets of ${groups} in ${named(options.topic, 'topic')}.`
      return [what, ...effects]
    })
    const deleted: unknown[] = []
    for (const groupId of positionals) {
      if (options.topic.length > 0 && (await isShareGroup(cluster, groupId))) {
        if (options.partitions !== undefined) {
          throw new CommandError(`${groupId} is a share group: it forgets whole topics only`)
        }
        await deleteShareOffsets(cluster, groupId, options.topic)
        deleted.push({ groupId, deleted: true, topics: options.topic })
        if (json) continue
        await write(io.stdout, `offsets of ${groupId} in ${options.topic.join(', ')} deleted\n`)
        continue
      }
      const offsets = options.topic.length === 0 ? null : await committed(cluster, groupId, options)
      if (offsets === null) await deleteGroup(cluster, groupId)
      else await deleteOffsets(cluster, groupId, offsets)
      deleted.push({ groupId, deleted: true, ...(offsets !== null && { offsets }) })
      if (json) continue
      const what =
        offsets === null ? `group ${groupId}` : `${counted(offsets.length, 'offset')} of ${groupId}`
      await write(io.stdout, `${what} deleted\n`)
    }
    if (json) await printJson(io, deleted)
  },
})

/** The brokers refuse them, too, but as groups that have members. */
async function refuseGroupsOfQueues(cluster: Cluster, groupIds: readonly string[]): Promise<void> {
  const owners = await QueueOwners.of(cluster)
  for (const groupId of groupIds) {
    const queue = owners.ofGroup(groupId)
    if (queue === undefined) continue
    throw new CommandError(
      `group ${groupId} belongs to queue ${queueLabel(queue)}: 'samsa queue delete' deletes both, ` +
        "and 'samsa queue purge' only the messages",
    )
  }
}

interface Requested {
  readonly topic: readonly string[]
  readonly partitions?: readonly number[] | undefined
}

function isChosen({ topic, partition }: TopicPartition, requested: Requested): boolean {
  return requested.topic.includes(topic) && (requested.partitions?.includes(partition) ?? true)
}

async function committed(cluster: Cluster, groupId: string, requested: Requested) {
  const all = await fetchOffsets(cluster, groupId, null)
  const chosen = all.filter((one) => isChosen(one, requested))
  if (chosen.length === 0) {
    throw new CommandError(`group ${groupId} has no offsets of ${requested.topic.join(', ')}`)
  }
  return chosen.map(({ topic, partition }) => ({ topic, partition }))
}
