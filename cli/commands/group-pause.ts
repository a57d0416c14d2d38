// `samsa group pause` and `resume`: stops the deliveries to a share group or to RocketMQ's
// consumers, and lets them go on.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { describeGroup } from '@samsa/kafka-client/groups/groups'
import { fetchShareOffsets, pauseGroup } from '@samsa/kafka-client/queues/share-groups'
import { defineClientCommand } from '../command/client-command.ts'
import { type Io, write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'

/** The config of a misspelt name, or of Kafka's consumers, would be stored and stop nobody. */
async function checkPausable(cluster: Cluster, groupId: string, io: Io): Promise<void> {
  const group = await describeGroup(cluster, groupId).catch(() => null)
  if (group?.protocol === 'rocketmq') return
  // Without members, a consumer group does not tell whose it is.
  if (group?.type === 'classic' && group.members.length === 0) {
    const holds = "the pause holds for RocketMQ's consumers, but not for Kafka's"
    return await note(io, `group ${groupId} has no consumers now: ${holds}`)
  }
  if ((await fetchShareOffsets(cluster, groupId)).length > 0) return
  const hint = 'The group of a queue is NAME.queue'
  throw new CommandError(`no share group ${groupId} works on any topic. ${hint}`)
}

function command(isPaused: boolean, notes: string) {
  return defineClientCommand({
    positionals: '<group>',
    positionalsMin: 1,
    positionalsMax: 1,
    options: {},
    notes,
    async run({ positionals: [groupId = ''], cluster, io, json }) {
      if (isPaused) await checkPausable(cluster, groupId, io)
      await pauseGroup(cluster, groupId, isPaused)
      if (json) await printJson(io, { groupId, isPaused })
      else await write(io.stdout, `${groupId} ${isPaused ? 'paused' : 'resumed'}\n`)
    },
  })
}

export const groupPause = command(
  true,
  `Workers finish the messages that they have, and get no others. Producers go on. A group of
RocketMQ's consumers can be paused, too.

Example:
  samsa group pause mailers`,
)

export const groupResume = command(
  false,
  `Example:
  samsa group resume mailers`,
)
