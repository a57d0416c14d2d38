// `samsa node`: runs one node with Kafka's server.properties.

import { defineCommand } from '../command/command.ts'
import { repeated, required, text } from '../command/options.ts'

export const node = defineCommand({
  positionals: '',
  options: {
    config: required(text('FILE', "The node's server.properties.")),
    override: repeated('KEY=VALUE', 'A setting that wins over the file.'),
  },
  notes: `The file has Kafka's format and key names. Unknown keys are an error; keys without effect
here are reported in the log. SIGINT and SIGTERM stop the node cleanly. The environment variable
SAMSA_MACHINE sets samsa.machine, like an override.

Example:
  samsa node --config server.properties --override samsa.log.level=debug`,
  async run({ options, io }) {
    const { serveNode } = await import('../serve/serve-node.ts')
    const machine = io.env?.['SAMSA_MACHINE'] ?? ''
    const overrides = [...(machine === '' ? [] : [`samsa.machine=${machine}`]), ...options.override]
    await serveNode({ configFile: options.config, overrides }, io)
  },
})
