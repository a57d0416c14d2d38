// `samsa group alter`: changes the configs of a group, which need not exist yet.

import { plainValue } from '@samsa/kafka-client/topics/config-units'
import { type ConfigChange, changeConfigs } from '@samsa/kafka-client/topics/configs'
import { parsePair } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { warnOfUnknownResets } from '../command/confirm-configs.ts'
import { write } from '../command/io.ts'
import { repeated, withShortName } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const groupAlter = defineClientCommand({
  positionals: '<group>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    config: withShortName('c', repeated('NAME=VALUE', 'A config to set.')),
    deleteConfig: repeated('NAME', 'A config to put back to its default.'),
  },
  notes: `Values must be within the limits configured on the brokers. 'samsa config get --group G
--all' shows all configs of a group.

Example:
  samsa group alter billing --config consumer.session.timeout.ms=50s`,
  async run({ options, positionals, cluster, io, json }) {
    const [groupId = ''] = positionals
    const changes: ConfigChange[] = [
      ...options.config.map((pair) => {
        const [name, value] = parsePair('--config', pair)
        return { name, value: plainValue(name, value) }
      }),
      ...options.deleteConfig.map((name) => ({ name, value: null })),
    ]
    if (changes.length === 0) {
      throw new UsageError('nothing to change: give --config or --delete-config')
    }
    await warnOfUnknownResets(io, 'group', changes)
    await changeConfigs(cluster, { type: 'group', name: groupId }, changes)
    if (json) return await printJson(io, { groupId, changes })
    await write(io.stdout, `group ${groupId} changed\n`)
  },
})
