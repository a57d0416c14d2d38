// `samsa import`: builds a node's directories from those of a stopped Apache Kafka, or brings
// RabbitMQ's definitions, Mosquitto's users, RocketMQ's topics, groups and users, or a registry's
// schemas into a running cluster.

import {
  connectionOptions,
  defaultRequestTimeoutMs,
  withCluster,
} from '../command/client-command.ts'
import { defineCommand } from '../command/command.ts'
import { nodeOptions } from '../command/node-options.ts'
import { flag, optionName, repeated, text } from '../command/options.ts'
import { neededRegistry } from '../command/schema-registry.ts'
import { UsageError } from '../errors.ts'
import { importMosquitto } from './import-mosquitto.ts'
import { importRabbitmq } from './import-rabbitmq.ts'
import { importRegistry } from './import-registry.ts'

const ofCluster = ['bootstrapServer', 'commandConfig', 'context', 'requestTimeout'] as const
/** The options of each kind of import; the first one chooses it. */
const kinds = [
  ['rabbitmq', 'vhost', 'unrestrictedUsers', ...ofCluster],
  ['mosquitto', 'unrestrictedUsers', ...ofCluster],
  ['rocketmqAcl', 'rocketmqTopics', 'rocketmqGroups', 'unrestrictedUsers', ...ofCluster],
  ['rocketmqTopics', 'rocketmqGroups', ...ofCluster],
  ['rocketmqGroups', ...ofCluster],
  ['registry', 'skipSubject', ...ofCluster],
  ['from', 'config', 'override', 'initialControllers'],
] as const

export const importCommand = defineCommand({
  positionals: '',
  options: {
    from: text('DIR,...', "Kafka's log.dirs, and its metadata.log.dir if it has one."),
    config: text('FILE', "The new node's server.properties; without it, the environment."),
    ...nodeOptions,
    rabbitmq: text('FILE', "RabbitMQ's definitions.json, instead of --from."),
    vhost: text('NAME', 'Where the definitions of a single virtual host go.'),
    mosquitto: text('FILE', 'A mosquitto.conf with its password and ACL files, instead of --from.'),
    rocketmqTopics: repeated('FILE', 'The topics.json of a RocketMQ broker, instead of --from.'),
    rocketmqGroups: repeated('FILE', 'The subscriptionGroup.json of a RocketMQ broker.'),
    rocketmqAcl: text('FILE', "A plain_acl.yml, or the output of mqadmin's listUser and listAcl."),
    unrestrictedUsers: flag('Import users even if ACLs limit them less here.'),
    registry: text('URL', "A schema registry with Confluent's API, instead of --from."),
    skipSubject: repeated('NAME', 'A subject of that registry to leave out.'),
    ...connectionOptions,
    execute: flag('Import, instead of showing the plan.'),
  },
  notes: `Stop all nodes of Kafka (KRaft, 3.7 to 4.3), run this on each, and then samsa node.
Nodes keep their ids, and need empty directories of their own. Kafka's files are not changed.
Until the node has started, an import can be repeated, and copies only what has changed.

With the files of RabbitMQ, Mosquitto or RocketMQ, Samsa runs. The import adds what is missing, and
lists what it leaves out. Give the files of all of RocketMQ's masters at once.

With --registry, Samsa runs, too. Schemas keep their ids and versions, and a repeated import adds
what is new. The registry's password is basic.auth.user.info of --command-config.

Examples:
  samsa import --from /var/lib/kafka --config server.properties --execute
  samsa import --rabbitmq definitions.json --execute
  samsa import --mosquitto /etc/mosquitto/mosquitto.conf --execute
  samsa import --rocketmq-topics topics.json --rocketmq-groups subscriptionGroup.json --execute
  samsa import --rocketmq-acl conf/plain_acl.yml --execute
  samsa import --registry http://registry:8081 --execute`,
  async run({ options, io }) {
    const { from = '', rabbitmq: file, registry: schemaRegistry } = options
    const set = { ...options, requestTimeout: options.requestTimeout !== defaultRequestTimeoutMs }
    const provided = kinds.flat().filter((key) => [set[key]].flat().some(Boolean))
    const kind = kinds.find(([first]) => provided.includes(first))
    if (kind === undefined)
      throw new UsageError(
        '--from, --rabbitmq, --mosquitto, --rocketmq-acl, --rocketmq-topics, ' +
          '--rocketmq-groups or --registry is missing',
      )
    const stray = provided.find((key) => !kind.some((own) => own === key))
    if (stray !== undefined) {
      throw new UsageError(`${optionName(stray)} does not go with ${optionName(kind[0])}`)
    }
    if (schemaRegistry !== undefined) {
      return withCluster(options, io, async (cluster, context) => {
        const source = await neededRegistry({ options: { schemaRegistry }, cluster, context, io })
        await importRegistry(cluster, { ...options, source }, io)
      })
    }
    if (kind[0].startsWith('rocketmq')) {
      const { importRocketMq } = await import('./import-rocketmq.ts')
      return withCluster(options, io, (cluster) => importRocketMq(cluster, options, io))
    }
    const { mosquitto } = options
    if (mosquitto !== undefined) {
      return withCluster(options, io, (cluster) =>
        importMosquitto(cluster, { ...options, file: mosquitto }, io),
      )
    }
    if (file !== undefined) {
      return withCluster(options, io, (cluster) =>
        importRabbitmq(cluster, { ...options, file }, io),
      )
    }
    const { importNode } = await import('../offline/import-node.ts')
    await importNode({ ...options, from }, io)
  },
})
