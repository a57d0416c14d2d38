// `samsa backup erase`: gives up what the bucket keeps of a topic for an undo.

import { changeBucket, requireBucket } from '@samsa/kafka-client/bucket/requests'
import { counted } from '@samsa/kafka-client/counted'
import { describeTables } from '@samsa/kafka-client/tables'
import { isTableOfName } from '@samsa/proto/table-names'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { text } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { deletedColumns } from './backup-status.ts'

export const backupErase = defineClientCommand({
  positionals: '<topic>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: { id: text('ID', 'Only this one of those that have the name.'), yes: yesOption },
  notes: `Delete or trim the topic first: what it still has stays. The brokers delete the objects in
their next rounds, except those that a restored topic or another cluster's backup needs. The exit
code is 1 if the bucket has versioning, because the data then stays in noncurrent versions,
and if the topic has a table, until you drop that.

Example:
  samsa topic trim users --before end && samsa backup erase users`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const [name = ''] = positionals
    const erased = (await requireBucket(cluster)).deletedTopics.filter(
      (one) => one.name === name && one.topicId === (options.id ?? one.topicId),
    )
    const tables = ((await describeTables(cluster)) ?? [])
      .filter(({ topic, state }) => isTableOfName(topic, name) && state !== 'dropping')
      .map(
        ({ topic }) =>
          `table ${topic} still has the rows: 'samsa table drop ${topic}' deletes them`,
      )
      .join('; ')
    if (erased.length === 0) {
      if (tables !== '') throw new CommandError(tables)
      throw new CommandError(
        `the bucket keeps no such removed records of topic ${name}; 'samsa backup status' lists all`,
      )
    }
    const what = `${counted(erased.length, 'version')} of topic ${name}`
    await confirm(invocation, () => [`This erases ${what}; no restore can bring them back.`])
    const call = (change: Parameters<typeof changeBucket>[2]) =>
      cluster.retrying(() =>
        changeBucket(cluster, Math.min(...cluster.brokers.map(({ id }) => id)), change),
      )
    let versioning = ''
    for (const { topicId } of erased) ({ versioning } = await call({ action: 'erase', topicId }))
    // Objects go only once the backup of the metadata no longer needs them.
    await call({ action: 'metadata' })
    await (json ? printJson(io, erased) : printTable(io, deletedColumns, erased))
    const deleting = 'the brokers now delete the objects'
    const givenUp = `${what} given up; ${deleting}`
    if (tables !== '') throw new CommandError(`${givenUp}, but ${tables}`, 1)
    if (versioning === 'off') return note(io, `${what} erased; ${deleting}`)
    if (versioning === '') {
      const fix = 'samsa bucket check tells why'
      return note(io, `${givenUp}. Whether the bucket keeps noncurrent versions is unknown: ${fix}`)
    }
    throw new CommandError(
      `${givenUp}, but the data is not erased: versioning is ${versioning}, so the bucket keeps ` +
        "noncurrent versions. Delete these with the store's tools, or by a lifecycle rule",
      1,
    )
  },
})
