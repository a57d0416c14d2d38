// `samsa group pause` and `resume`: stops the deliveries to a share group or to RocketMQ's
// consumers, and lets them go on.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { describeGroup } from '@samsa/kafka-client/groups'
import { fetchShareOffsets, pauseGroup } from '@samsa/kafka-client/share-groups'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

async function canPause(cluster: Cluster, groupId: string): Promise<boolean> {
  const group = await describeGroup(cluster, groupId).catch(() => null)
  return group?.protocol === 'rocketmq' || (await fetchShareOffsets(cluster, groupId)).length > 0
}

function command(isPaused: boolean, notes: string) {
  return defineClientCommand({
    positionals: '<group>',
    positionalsMin: 1,
    positionalsMax: 1,
    options: {},
    notes,
    async run({ positionals: [groupId = ''], cluster, io, json }) {
      // The config of a misspelt name, or of Kafka's consumers, would be stored and stop nobody.
      if (isPaused && !(await canPause(cluster, groupId))) {
        const hint = 'The group of a queue is NAME.queue'
        throw new CommandError(`no share group ${groupId} works on any topic. ${hint}`)
      }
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
