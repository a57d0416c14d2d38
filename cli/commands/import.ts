// `samsa import`: builds a node's directories from those of a stopped Apache Kafka, or brings
// RabbitMQ's definitions into a running cluster.

import { connectionOptions, withCluster } from '../command/client-command.ts'
import { defineCommand } from '../command/command.ts'
import { nodeOptions } from '../command/node-options.ts'
import { flag, optionName, text } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { importRabbitmq } from './import-rabbitmq.ts'

const onlyForKafka = ['from', 'config', 'override', 'initialControllers'] as const
const onlyForRabbitmq = [
  'vhost',
  'unrestrictedUsers',
  'bootstrapServer',
  'commandConfig',
  'context',
] as const

export const importCommand = defineCommand({
  positionals: '',
  options: {
    from: text('DIR,...', "Kafka's log.dirs, and its metadata.log.dir if it has one."),
    config: text('FILE', "The new node's server.properties; without it, the environment."),
    ...nodeOptions,
    rabbitmq: text('FILE', "RabbitMQ's definitions.json, instead of --from."),
    vhost: text('NAME', 'Where the definitions of a single virtual host go.'),
    unrestrictedUsers: flag("Import RabbitMQ's users even if no ACLs limit them here."),
    ...connectionOptions,
    execute: flag('Import, instead of showing the plan.'),
  },
  notes: `Stop all nodes of Kafka (KRaft, 3.7 to 4.3), run this on each, and then samsa node.
Nodes keep their ids, and need empty directories of their own. Kafka's files are not changed.
Until the node has started, an import can be repeated, and copies only what has changed.

With --rabbitmq, Samsa runs. The import adds what is missing, and lists what it leaves out.

Examples:
  samsa import --from /var/lib/kafka --config server.properties --execute
  samsa import --rabbitmq definitions.json --execute`,
  async run({ options, io }) {
    const { from, rabbitmq: file } = options
    const stray = (file ? onlyForKafka : onlyForRabbitmq).find((key) =>
      [options[key]].flat().some(Boolean),
    )
    if (stray !== undefined) {
      throw new UsageError(`${optionName(stray)} ${file ? 'does not go with' : 'needs'} --rabbitmq`)
    }
    if (file !== undefined) {
      return withCluster(options, io, (cluster) =>
        importRabbitmq(cluster, { ...options, file }, io),
      )
    }
    if (from === undefined) throw new UsageError('--from or --rabbitmq is missing')
    const { importNode } = await import('../offline/import-node.ts')
    await importNode({ ...options, from }, io)
  },
})
