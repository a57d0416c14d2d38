// `samsa import`: builds a node's directories from those of a stopped Apache Kafka.

import { defineCommand } from '../command/command.ts'
import { nodeOptions } from '../command/node-options.ts'
import { flag, required, text } from '../command/options.ts'

export const importKafka = defineCommand({
  positionals: '',
  options: {
    from: required(text('DIR,...', "Kafka's log.dirs, and its metadata.log.dir if it has one.")),
    config: text('FILE', "The new node's server.properties; without it, the environment."),
    ...nodeOptions,
    execute: flag('Copy the data, instead of showing the plan.'),
  },
  notes: `Stop all nodes of Kafka (KRaft, 3.7 to 4.3), run this on each, and then samsa node.
Nodes keep their ids, and need empty directories of their own. Kafka's files are not changed.
Until the node has started, an import can be repeated, and copies only what has changed.
Example:
  samsa import --from /var/lib/kafka --config server.properties --execute`,
  async run({ options, io }) {
    const { importNode } = await import('../offline/import-node.ts')
    await importNode(options, io)
  },
})
