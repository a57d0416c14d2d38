// `samsa mirror create` and `samsa mirror delete`: start and end the following of another cluster.

import { parseAddresses } from '@samsa/kafka-client/addresses'
import { counted } from '@samsa/kafka-client/counted'
import { findMirror } from '@samsa/kafka-client/mirror/promotion'
import { changeMirror, putMirror, runOnMirror } from '@samsa/kafka-client/mirror/requests'
import { visible } from '@samsa/proto/text'
import { defineClientCommand } from '../command/client-command.ts'
import { readClientConfig } from '../command/client-config.ts'
import { warnerOf } from '../command/io.ts'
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
    withoutRights: flag('ACLs and quotas do not follow.'),
    usersFrom: text('DIR', "A copy of a directory with the source's metadata, for SCRAM users."),
    execute: flag('Create the mirror, instead of showing the plan.'),
  },
  notes: `The topics get the source's records at the same offsets, and are read-only until
'samsa mirror promote'. New topics and partitions, configs, the offsets of groups, ACLs and quotas
follow. For a mirror that exists, this replaces its settings, such as a password or the throttle.
Example:
  samsa mirror create old --source kafka:9092 --topics 'orders.*' --execute`,
  async run({ options, positionals: [name = ''], cluster, io, json }) {
    const { source, usersFrom, execute } = options
    parseAddresses(source)
    const settings = {
      name,
      source,
      security: await readClientConfig(options.sourceConfig, {
        option: '--source-config',
        env: io.env,
        warn: warnerOf(io),
      }),
      pattern: options.topics,
      bytesPerSecond: options.throttle ?? 0,
      followsRights: !options.withoutRights,
      users: usersFrom
        ? await (await import('../offline/import-node.ts')).readUsers(usersFrom)
        : [],
    }
    const plan = await putMirror(cluster, settings, { validateOnly: !execute })
    // So that the topics exist when the command ends.
    if (execute) await runOnMirror(cluster, name, 'sync')
    const topics = plan.topics.map((one) => ({ name: one.name, partitions: one.partitionCount }))
    const { problems, leftOut, usersWithoutPassword } = plan
    if (json) {
      return printJson(io, {
        name,
        topics,
        problems,
        leftOut,
        usersWithoutPassword,
        created: execute,
      })
    }
    await printTable(
      io,
      [
        { title: 'TOPIC', value: (topic) => topic.name },
        { title: 'PARTITIONS', value: (topic) => topic.partitions },
      ],
      topics.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    )
    for (const line of [...problems, ...remarksOf(plan)]) await note(io, visible(line))
    if (topics.length === 0 && problems.length === 0) await note(io, noTopics)
    const rights = settings.followsRights ? ', and all its ACLs and quotas' : ''
    const what = `${counted(topics.length, 'topic')} of ${source}${rights}`
    await note(io, execute ? `mirror ${name} follows ${what}` : `--execute mirrors ${what}`)
  },
})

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
