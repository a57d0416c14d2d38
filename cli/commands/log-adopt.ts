// `samsa log adopt`: creates topics from stray logs, so that their records are served again.

import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import type { StrayLog } from '@samsa/kafka-client/nodes/log-dirs'
import { type Adoption, adoptLogs, copiesByPartition } from '@samsa/kafka-client/nodes/stray-logs'
import { plainValue } from '@samsa/kafka-client/topics/config-units'
import { waitForLeaders } from '@samsa/kafka-client/topics/topics'
import { parsePair } from '../command/arguments.ts'
import { defineClientCommand } from '../command/client-command.ts'
import { flag, repeated, text, withShortName } from '../command/options.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note, printJson } from '../format/print.ts'
import { choiceOptions, chooseStrays, printStrays } from './log-strays.ts'

/** The topic's configs are not known, and the brokers' defaults could delete its records at once. */
const keepAll = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }
const compactedTopics = ['__consumer_offsets', '__transaction_state']

export const logAdopt = defineClientCommand({
  positionals: '[topic|folder]...',
  options: {
    ...choiceOptions,
    as: text('NAME', 'The name of the new topic, if not that of the logs.'),
    config: withShortName(
      'c',
      repeated('NAME=VALUE', 'A topic config, as cleanup.policy=compact.'),
    ),
    execute: flag('Create the topics, instead of showing the plan.'),
  },
  notes: `Records keep their partitions and offsets. Of each partition, the furthest copy
leads, and those on other brokers follow it; a partition without a log starts empty. Start all
brokers first. The topic keeps all records unless --config says otherwise, and delayed records go
on waiting. Logs cannot be merged into a topic that exists: use --as.

Examples:
  samsa log adopt --all --execute
  samsa log adopt orders --as orders-old --execute`,
  async run({ options, positionals, cluster, io, json }) {
    const overrides = options.config.map((pair) => parsePair('--config', pair))
    const configs = Object.fromEntries(
      overrides.map(([key, value]) => [key, plainValue(key, value)]),
    )
    const logs = await chooseStrays(cluster, positionals, options)
    const byTopic = [...Map.groupBy(logs, ({ topic }) => topic)]
    if (options.as !== undefined && byTopic.length > 1)
      throw new UsageError('--as is for one topic')
    const adoptions = byTopic.map(([topic, own]) => adoptionOf(options.as ?? topic, own, configs))
    // A coordinator that starts first would take other topics for deleted, and leave their
    // transactions open.
    adoptions.sort((a, b) => compactedTopics.indexOf(a.name) - compactedTopics.indexOf(b.name))
    // All are checked before the first is created.
    for (const validateOnly of options.execute ? [true, false] : [true]) {
      for (const adoption of adoptions) {
        await adoptLogs(cluster, adoption, { validateOnly }).catch(explainTakenName)
      }
    }
    const names = adoptions.map(({ name }) => name)
    if (options.execute) await waitForLeaders(cluster, names)
    if (json) return await printJson(io, { topics: adoptions, adopted: options.execute })
    const chosen = adoptions.flatMap(({ partitions }) => partitions.flat())
    await printStrays(io, chosen)
    for (const adoption of adoptions) await note(io, summaryOf(adoption, options.execute))
  },
})

function adoptionOf(
  name: string,
  logs: readonly StrayLog[],
  overrides: Record<string, string>,
): Adoption {
  const ids = [...new Set(logs.map(({ topicId }) => topicId))]
  const [topicId = ''] = ids
  if (ids.length > 1) {
    const fix = `choose one by --topic-id: ${ids.join(', ')}`
    throw new CommandError(`the logs of ${logs[0]?.topic} are of ${ids.length} topics; ${fix}`)
  }
  const defaults = compactedTopics.includes(name) ? { 'cleanup.policy': 'compact' } : keepAll
  const configs = Object.entries({ ...defaults, ...holdingOf(logs, overrides), ...overrides })
  return { name, topicId, partitions: copiesByPartition(logs), configs }
}

/** Without these configs, consumers would get the records that still wait. */
function holdingOf(logs: readonly StrayLog[], overrides: Record<string, string>) {
  if (overrides['delivery.target'] !== undefined) return {}
  const { topic } = logs.find(({ heldBy }) => heldBy === 'delivery.target') ?? {}
  if (topic !== undefined) {
    throw new CommandError(
      `records wait in ${topic} for delivery to another topic: adopt that one first, and then ` +
        `this one by samsa log adopt ${topic} --config delivery.target=TOPIC`,
    )
  }
  // A compacted topic holds none any more.
  const mayHold = !overrides['cleanup.policy']?.includes('compact')
  return mayHold && logs.some(({ heldBy }) => heldBy !== '') ? { 'queue.enable': 'true' } : {}
}

function explainTakenName(error: unknown): never {
  if (!(error instanceof KafkaError) || error.kafkaError !== 'TOPIC_ALREADY_EXISTS') throw error
  const fix = 'adopt its stray logs under another name, by --as NAME'
  throw new CommandError(`${error.message}; ${fix}`, 1, { cause: error })
}

function summaryOf({ name, partitions, configs }: Adoption, isDone: boolean): string {
  const empty = partitions.filter((logs) => logs.length === 0).length
  const count =
    counted(partitions.length, 'partition') + (empty > 0 ? `, ${empty} without a log` : '')
  const topic = `topic ${name} (${count}; ${configs.map((pair) => pair.join('=')).join(', ')})`
  return isDone ? `${topic} adopted` : `--execute creates ${topic}`
}
