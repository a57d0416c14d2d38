// `samsa topic alter`: adds partitions to a topic or changes its configs.

import { plainChanges } from '@samsa/kafka-client/config-units'
import { type ConfigChange, changeConfigs } from '@samsa/kafka-client/configs'
import { retentionWarnings } from '@samsa/kafka-client/retention-warnings'
import { addPartitions, waitForLeaders } from '@samsa/kafka-client/topics'
import { parsePair } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { integer, repeated } from '../command/options.ts'
import { UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const topicAlter = defineClientCommand({
  positionals: '<topic>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    partitions: integer('COUNT', 'The number of partitions to have; it can only grow.', {
      min: 1,
      max: 1_000_000,
    }),
    config: repeated('NAME=VALUE', 'A config to set, as retention.ms=7d or retention.bytes=10GB.'),
    deleteConfig: repeated('NAME', 'A config to put back to its default.'),
    yes: yesOption,
  },
  notes: `Existing records stay in their partitions. With more partitions, new records may go to
another partition than older ones with the same key.`,
  async run({ options, positionals, cluster, io, json }) {
    const [name = ''] = positionals
    const given: ConfigChange[] = [
      ...options.config.map((pair) => {
        const [key, value] = parsePair('--config', pair)
        return { name: key, value }
      }),
      ...options.deleteConfig.map((key) => ({ name: key, value: null })),
    ]
    const changes = plainChanges(given)
    if (options.partitions === undefined && changes.length === 0) {
      throw new UsageError('nothing to change: give --partitions, --config or --delete-config')
    }
    const resource = { type: 'topic', name } as const
    const warnings = await retentionWarnings(cluster, resource, given, Date.now())
    await confirm(io, warnings, { asks: !options.yes })
    if (changes.length > 0) await changeConfigs(cluster, resource, changes)
    if (options.partitions !== undefined) {
      await addPartitions(cluster, name, options.partitions)
      await waitForLeaders(cluster, [name])
    }
    if (json) return await printJson(io, { name, partitions: options.partitions ?? null, changes })
    await write(io.stdout, `topic ${name} changed\n`)
  },
})
