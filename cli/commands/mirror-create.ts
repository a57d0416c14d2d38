// `samsa mirror create` and `samsa mirror delete`: start and end the following of another cluster.

import { visible } from '@samsa/base/text'
import { parseAddresses } from '@samsa/kafka-client/addresses'
import { counted } from '@samsa/kafka-client/counted'
import {
  type FailBackPlan,
  failBack,
  hasOwnRecords,
  planFailBack,
  whyNotFailBack,
} from '@samsa/kafka-client/mirror/fail-back'
import { findMirror } from '@samsa/kafka-client/mirror/promotion'
import { changeMirror, putMirror, runOnMirror } from '@samsa/kafka-client/mirror/requests'
import { defineClientCommand } from '../command/client-command.ts'
import { readClientConfig } from '../command/client-config.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { type Io, warningPrinter } from '../command/io.ts'
import { flag, required, size, text, withDefault } from '../command/options.ts'
import { note, printJson, printTable } from '../format/print.ts'
import { remarksOf } from './mirror-status.ts'

const noTopics =
  "warning: no topic to follow yet: --topics is a regular expression, as 'orders-.*|payments', " +
  "and the source shows only the topics that the mirror's user has rights on"

export const mirrorCreate = defineClientCommand({
  positionals: '<name>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    source: required(text('HOST:PORT', 'Brokers of the other cluster, separated by commas.')),
    sourceConfig: text('FILE', 'How to connect to it, in the form of --command-config.'),
    topics: withDefault(text('PATTERN', 'A regular expression for whole names.'), '.*'),
    throttle: size('BYTES', 'What each broker may fetch in a second, as 50MB.'),
    withoutRights: flag('ACLs, quotas and removals of users do not follow.'),
    usersFrom: text('DIR', "A copy of a directory with the source's metadata, for passwords."),
    failBack: flag('Topics that exist here follow too, and lose the records that only they have.'),
    execute: flag('Create the mirror, instead of showing the plan.'),
    yes: yesOption,
  },
  notes: `The topics get the source's records at the same offsets, and are read-only until
'samsa mirror promote'. New topics and partitions, configs, the offsets of groups, ACLs and quotas
follow; from Samsa also queues, exchanges, and delayed and retained messages. For a mirror that
exists, this replaces its settings, such as a password or the throttle. After a failover,
--fail-back makes the old cluster a mirror of the new one without a full copy.
Example:
  samsa mirror create old --source kafka:9092 --topics 'orders.*' --execute`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const [name = ''] = positionals
    const { source, usersFrom, execute } = options
    parseAddresses(source)
    const settings = {
      name,
      source,
      security: await readClientConfig(options.sourceConfig, {
        option: '--source-config',
        bootstrapServer: source,
        env: io.env,
        warn: warningPrinter(io),
      }),
      pattern: options.topics,
      bytesPerSecond: options.throttle ?? 0,
      followsRights: !options.withoutRights,
      ...(usersFrom
        ? await (await import('../offline/import-node.ts')).readUsers(usersFrom)
        : { users: [] }),
    }
    const back = options.failBack ? await planFailBack(cluster, settings) : null
    const plan = back?.report ?? (await putMirror(cluster, settings, { validateOnly: !execute }))
    const tails = back?.tails ?? []
    const topics = plan.topics.map((one) => ({ name: one.name, partitions: one.partitionCount }))
    if (!json) await printPlan(io, plan)
    const losses = [...tails.filter(hasOwnRecords).map(lossOf), ...plan.onlyHere]
    const lines = [...losses.map((what) => `only here: ${what}`), ...whyNotFailBack(tails)]
    for (const line of lines) await note(io, visible(line))
    if (back !== null && execute) {
      await confirm(invocation, () =>
        losses.length > 0 ? ['This deletes what is only here.'] : [],
      )
      await failBack(cluster, settings, back)
    }
    // So that the topics exist when the command ends.
    if (execute) await runOnMirror(cluster, name, 'sync')
    if (json) {
      const { problems, leftOut, usersWithoutPassword, onlyHere } = plan
      const found = { name, topics, problems, leftOut, usersWithoutPassword, created: execute }
      return printJson(io, back === null ? found : { ...found, onlyHere, tails })
    }
    const rights = settings.followsRights ? ', with their ACLs and the quotas' : ''
    const what = `${counted(topics.length, 'topic')} of ${source}${rights}`
    const deletes = losses.length > 0 ? '; it deletes what is only here' : ''
    await note(
      io,
      execute ? `mirror ${name} follows ${what}` : `--execute mirrors ${what}${deletes}`,
    )
  },
})

async function printPlan(io: Io, plan: FailBackPlan['report']): Promise<void> {
  const { topics, problems } = plan
  await printTable(
    io,
    [
      { title: 'TOPIC', value: (topic) => topic.name },
      { title: 'PARTITIONS', value: (topic) => topic.partitionCount },
    ],
    topics.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  )
  for (const line of [...problems, ...remarksOf(plan)]) await note(io, visible(line))
  if (topics.length === 0 && problems.length === 0) await note(io, noTopics)
}

function lossOf({
  topic,
  partition,
  commonEnd,
  cutOffset,
  endOffset,
}: FailBackPlan['tails'][number]): string {
  const reading = `samsa consume -t ${topic} -p ${partition} -o ${commonEnd} -e --json`
  const again = cutOffset < commonEnd ? '; the partition is compacted, and is copied again' : ''
  return `${topic}:${partition}, offsets ${commonEnd} to ${endOffset - 1} (${reading})${again}`
}

export const mirrorDelete = defineClientCommand({
  positionals: '<name>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {},
  notes: `Stops the mirror and drops its credentials. Topics, ACLs and quotas stay. Topics that are
not promoted stay read-only, and the mirror stays listed with them: create it again to go on,
promote them by --force, or delete them and then the mirror once more.`,
  async run({ positionals: [name = ''], cluster, io, json }) {
    const { topics } = await findMirror(cluster, name)
    await changeMirror(cluster, { action: 'delete', name })
    const readOnly = topics.filter(({ state }) => state !== 'promoted').map((topic) => topic.name)
    if (json) return printJson(io, { name, readOnly })
    const left =
      readOnly.length === 0 ? '' : `; still read-only: ${counted(readOnly.length, 'topic')}`
    await note(io, `mirror ${name} deleted${left}`)
  },
})
