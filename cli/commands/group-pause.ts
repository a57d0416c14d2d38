// `samsa group pause` and `resume`: stops the deliveries to a share group, and lets them go on.

import { fetchShareOffsets, pauseGroup } from '@samsa/kafka-client/share-groups'
import { defineClientCommand } from '../command/client-command.ts'
import { write } from '../command/io.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

function command(isPaused: boolean, notes: string) {
  return defineClientCommand({
    positionals: '<group>',
    positionalsMin: 1,
    positionalsMax: 1,
    options: {},
    notes,
    async run({ positionals: [groupId = ''], cluster, io, json }) {
      // The config of a misspelt name, or of a consumer group, would be stored and stop nobody.
      if (isPaused && (await fetchShareOffsets(cluster, groupId)).length === 0) {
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
  `Workers finish the messages that they have, and get no others. Producers go on.

Example:
  samsa group pause mailers`,
)

export const groupResume = command(
  false,
  `Example:
  samsa group resume mailers`,
)
