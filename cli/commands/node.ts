// `samsa node`: runs one node with Kafka's server.properties, or the variables of Kafka's images.

import { defineCommand } from '../command/command.ts'
import { nodeOptions } from '../command/node-options.ts'
import { text } from '../command/options.ts'

/** Unlike an unknown key, a variable does not keep an earlier release from starting. */
const variables = {
  SAMSA_MACHINE: 'samsa.machine',
  SAMSA_FINALIZE_UPGRADE: 'samsa.upgrade.finalize.enable',
}

export const node = defineCommand({
  positionals: '',
  options: {
    config: text('FILE', "The node's server.properties; without it, the environment is read."),
    ...nodeOptions,
  },
  notes: `The file has Kafka's format and key names. Unknown keys are an error; keys without effect
here are reported in the log. SIGINT and SIGTERM stop the node cleanly. The environment variables
SAMSA_MACHINE and SAMSA_FINALIZE_UPGRADE override samsa.machine and samsa.upgrade.finalize.enable.

Without --config, KAFKA_*, KAFKA_CFG_* and CLUSTER_ID are read as in Kafka's container images:
KAFKA_NODE_ID sets node.id. With none of them it is a single node for development, open to everyone
at port 9092, with its data in ./samsa-data. samsa config check tells what becomes of each key.

Example:
  samsa node --config server.properties --override samsa.log.level=debug`,
  async run({ options, io }) {
    const { serveNode } = await import('../serve/serve-node.ts')
    const ofVariables = Object.entries(variables).flatMap(([name, key]) =>
      io.env?.[name] ? `${key}=${io.env[name]}` : [],
    )
    const overrides = [...ofVariables, ...options.override]
    const { config: configFile, initialControllers } = options
    await serveNode({ configFile, overrides, initialControllers }, io)
  },
})
