// `samsa group purge`: discards the messages that wait for a share group, also while it works.

import { counted } from '@samsa/kafka-client/counted'
import { fetchShareOffsets, purgeSharePartition } from '@samsa/kafka-client/queues/share-groups'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, named, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { repeated } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const groupPurge = defineClientCommand({
  positionals: '<group>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    topic: repeated('NAME', 'Only the messages of this topic.'),
    yes: yesOption,
  },
  notes: `Messages that workers have stay with them. No dead letters are written, and other groups
still get the messages.

Example:
  samsa group purge mailers --topic mails`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const [groupId = ''] = positionals
    const all = await fetchShareOffsets(cluster, groupId)
    const known = new Set(all.map(({ topic }) => topic))
    const topics = options.topic.length > 0 ? options.topic : [...known]
    const unknown = topics.find((topic) => !known.has(topic))
    if (known.size === 0 || unknown !== undefined) {
      throw new CommandError(`no share group ${groupId} works on ${unknown ?? 'any topic'}`)
    }
    await confirm(invocation, async () => [
      `This discards all messages that wait for ${groupId} in ${named(topics, 'topic')}.`,
    ])
    let purged = 0
    for (const topicPartition of all.filter(({ topic }) => topics.includes(topic))) {
      purged += await purgeSharePartition(cluster, groupId, topicPartition)
    }
    if (json) await printJson(io, { groupId, purged })
    else await write(io.stdout, `${counted(purged, 'message')} of ${groupId} purged\n`)
  },
})
