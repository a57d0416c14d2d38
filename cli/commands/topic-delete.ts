// `samsa topic delete`: deletes topics with all their records.

import { expandTopics } from '@samsa/kafka-client/topic-names'
import { deleteTopics } from '@samsa/kafka-client/topics'
import { throwFirst } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, named, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { flag } from '../command/options.ts'
import { printJson } from '../format/print.ts'

export const topicDelete = defineClientCommand({
  positionals: '<topic|pattern>...',
  positionalsMin: 1,
  options: {
    ifExists: flag('Accept a topic that does not exist, and a pattern that matches none.'),
    dryRun: flag('Only show which topics would be deleted.'),
    yes: yesOption,
  },
  notes: `In a pattern, * is any text and ? one character. Topics that begin with __ match only a
pattern that begins so.

Example:
  samsa topic delete 'test-*' --dry-run`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const names = await expandTopics(cluster, positionals, { mayMatchNone: options.ifExists })
    if (options.dryRun) {
      if (!options.ifExists) await cluster.retrying(() => cluster.refresh(names))
      const found = (await cluster.retrying(() => cluster.listTopics(names))).map(
        ({ name }) => name,
      )
      if (json)
        return await printJson(
          io,
          found.map((name) => ({ name, deleted: false, error: null })),
        )
      return await write(
        io.stdout,
        found.map((name) => `topic ${name} would be deleted\n`).join(''),
      )
    }
    await confirm(invocation, async () => {
      // A mistyped name is reported before the question.
      if (!options.ifExists) await cluster.retrying(() => cluster.refresh(names))
      return names.length === 0 ? [] : [`This deletes ${named(names, 'topic')} with all records.`]
    })
    const outcomes = names.length === 0 ? [] : await deleteTopics(cluster, names)
    if (json) {
      const rows = outcomes.map(({ name, error }) => ({
        name,
        deleted: error === undefined,
        error: error?.kafkaError ?? null,
      }))
      await printJson(io, rows)
    } else {
      for (const { name, error } of outcomes) {
        if (error === undefined) await write(io.stdout, `topic ${name} deleted\n`)
      }
    }
    const isAccepted = (error: (typeof outcomes)[number]['error']) =>
      options.ifExists && error?.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION'
    throwFirst(outcomes.filter(({ error }) => !isAccepted(error)))
  },
})
