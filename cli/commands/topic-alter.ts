// `samsa topic alter`: adds partitions to topics or changes their configs, one topic after another.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { plainChanges } from '@samsa/kafka-client/topics/config-units'
import { type ConfigChange, changeConfigs } from '@samsa/kafka-client/topics/configs'
import { expandTopics, isPattern } from '@samsa/kafka-client/topics/topic-names'
import { addPartitions, waitForLeaders } from '@samsa/kafka-client/topics/topics'
import { parsePair, refuseConfigs } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { yesOption } from '../command/confirm.ts'
import { confirmConfigs } from '../command/confirm-configs.ts'
import { write } from '../command/io.ts'
import { integer, repeated, withShortName } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { printJson } from '../format/print.ts'

export const topicAlter = defineClientCommand({
  positionals: '<topic|pattern>...',
  positionalsMin: 1,
  options: {
    partitions: withShortName(
      'p',
      integer('COUNT', 'The number of partitions to have; it can only grow.', {
        min: 1,
        max: 1_000_000,
      }),
    ),
    config: withShortName(
      'c',
      repeated('NAME=VALUE', 'A config to set, as retention.ms=7d or retention.bytes=10GB.'),
    ),
    deleteConfig: repeated('NAME', 'A config to put back to its default.'),
    yes: yesOption,
  },
  notes: `Existing records stay in their partitions. With more partitions, new records may go to
another partition than older ones with the same key. In a pattern, * is any text and ? one
character. The command stops at the first topic that cannot be changed.

Example:
  samsa topic alter 'orders-*' --config retention.ms=30d`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    refuseConfigs(positionals)
    const { partitions = null } = options
    const configChanges: ConfigChange[] = [
      ...options.config.map((pair) => {
        const [key, value] = parsePair('--config', pair)
        return { name: key, value }
      }),
      ...options.deleteConfig.map((key) => ({ name: key, value: null })),
    ]
    const changes = plainChanges(configChanges)
    if (partitions === null && changes.length === 0) {
      throw new UsageError('nothing to change: give --partitions, --config or --delete-config')
    }
    const names = [...new Set(await expandTopics(cluster, positionals))]
    const isMany = positionals.length > 1 || positionals.some(isPattern)
    const grown = isMany ? await checkAll(cluster, names, partitions) : names
    const resources = names.map((name) => ({ type: 'topic', name }) as const)
    await confirmConfigs(invocation, resources, configChanges)
    for (const resource of resources) {
      const { name } = resource
      if (changes.length > 0) await changeConfigs(cluster, resource, changes)
      if (partitions !== null && grown.includes(name)) {
        await addPartitions(cluster, name, partitions)
        await waitForLeaders(cluster, [name])
      }
      if (!json) await write(io.stdout, `topic ${name} changed\n`)
    }
    const results = names.map((name) => ({ name, partitions, changes }))
    if (json) await printJson(io, isMany ? results : results[0])
  },
})

/** Throws if a topic is missing or has more partitions; returns those that have fewer. */
async function checkAll(
  cluster: Cluster,
  names: readonly string[],
  count: number | null,
): Promise<string[]> {
  const topics = await cluster.retrying(() => cluster.refresh(names))
  if (count === null) return []
  const larger = topics.find(({ partitions }) => partitions.length > count)
  if (larger !== undefined) {
    throw new CommandError(
      `nothing was changed: topic ${larger.name} has ${larger.partitions.length} partitions, ` +
        'and partitions can only be added',
    )
  }
  return topics.filter(({ partitions }) => partitions.length < count).map(({ name }) => name)
}
