// Generates docs/reference/CONFIGURATION.md: every config that has an effect, with its default and
// meaning, from the tables that also validate and describe configs. `npm run gen` writes it; the
// tidy test checks that it is up to date.

import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type ConfigDefinition, defaultText } from '@samsa/broker/config/definition'
import { groupConfigs } from '@samsa/broker/config/group-configs'
import { loadBrokerConfig } from '@samsa/broker/config/server-properties'
import { topicConfigs, topicServerDefaults, topicText } from '@samsa/broker/config/topic-configs'
import { catalog } from '@samsa/broker/features/table'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
export const configurationFile = join(root, 'docs/reference/CONFIGURATION.md')

export function configurationPage(): string {
  const broker = shown(catalog.brokerConfigs.definitions)
  return `# Configuration

<!-- Made by \`npm run gen\` from broker/config: change it there. -->

This page lists every config of brokers, topics and groups. Configs have the same names and meanings
as in Kafka. Keys that start with \`samsa.\` exist only in Samsa.

To change a config while the cluster runs, use \`samsa config set\` or any of Kafka's tools.

## Broker

Set broker configs in \`server.properties\`, or with \`--override key=value\`. An unknown key stops
the node from starting, and the error suggests the most similar key. Some keys of ZooKeeper,
Confluent and common plug-ins are
[ignored instead](../guides/migrate-from-kafka.md#settings-that-work-or-are-ignored).

The column "changes" shows whether you can change a config without a restart: \`broker\` means for
a single broker, \`cluster\` means for a single broker or the whole cluster, and \`-\` means that a
restart is needed.

Four timeouts for heartbeats and elections have shorter defaults than in Kafka. The table shows the
defaults that Samsa uses, while a DescribeConfigs request returns Kafka's defaults. The four are:

${[...timeouts.keys()].map((name) => `- \`${name}\``).join('\n')}

| key | default | changes | meaning |
|--|--|--|--|
${broker.filter(isEffective).map(brokerRow).join('\n')}

## Topic

Set a topic config with \`samsa config set --topic NAME key=value\`, or when you create the topic.

| key | default | meaning |
|--|--|--|
${shown(topicConfigs.definitions).filter(isEffective).map(row).join('\n')}

## Group

Set a group config with \`samsa config set --group NAME key=value\`.

| key | default | meaning |
|--|--|--|
${shown(groupConfigs.definitions).map(row).join('\n')}

## Keys without effect

Samsa accepts these broker configs so that Kafka's files work, but the configs have no effect.
A node logs a warning if its file sets any of them.

| key | meaning |
|--|--|
${broker
  .filter(({ effect }) => effect === 'accepted')
  .map(acceptedRow)
  .join('\n')}

Samsa does not support the following configs, and ignoring them would make the cluster less safe
than you intended. Any value other than the default therefore stops the node from starting:

${names(broker, 'refused')}

Topic configs that are accepted, stored and shown, but have no effect:

${names(shown(topicConfigs.definitions), 'accepted')}

The following group configs are accepted and stored, but have no effect and are not shown. The
matching broker configs, which have the prefix \`group.\`, cause a warning in the log.

${names(groupConfigs.definitions, 'accepted')}
`
}

/** Leaves out internal configs without effect. Kafka hides all internal ones, even super.users. */
function shown(definitions: Iterable<ConfigDefinition>): ConfigDefinition[] {
  const all = [...definitions].filter((one) => !one.internal || isEffective(one))
  return all.sort((a, b) => (a.name < b.name ? -1 : 1))
}

function isEffective({ effect }: ConfigDefinition): boolean {
  return effect === 'effective'
}

const dynamicText = { 'read-only': '-', 'per-broker': 'broker', 'cluster-wide': 'cluster' } as const

/**
 * The defaults of topic configs, by the broker's keys. Some of these have no default of their own,
 * but depend on another key.
 */
export function defaultsOfTopics(): Map<string, string | null> {
  const text = 'node.id=1\nprocess.roles=broker,controller\nlog.dirs=data'
  const { config } = loadBrokerConfig({ catalog, text, overrides: [] })
  const inUse = (topicKey: string) => topicText(config, new Map(), topicKey)
  return new Map(Object.entries(topicServerDefaults).map(([key, broker]) => [broker, inUse(key)]))
}

/**
 * Timeouts for which the tables have Kafka's default, and a node of a cluster uses a shorter one.
 */
function ownTimeouts(): Map<string, number> {
  const text =
    'node.id=1\nprocess.roles=broker\nlog.dirs=data\ncontroller.quorum.voters=2@localhost:1'
  const { config } = loadBrokerConfig({
    catalog,
    text,
    overrides: ['samsa.grpc.listener=127.0.0.1:2'],
  })
  return new Map([
    ['broker.heartbeat.interval.ms', config.brokerHeartbeatIntervalMs],
    ['broker.session.timeout.ms', config.brokerSessionTimeoutMs],
    ['controller.quorum.fetch.timeout.ms', config.electionTimeoutMinMs],
    ['controller.quorum.election.backoff.max.ms', config.electionTimeoutSpreadMs],
  ])
}

const ofTopics = defaultsOfTopics()
const timeouts = ownTimeouts()

function brokerRow(definition: ConfigDefinition): string {
  const { name, doc } = definition
  // The table has Kafka's mode, for DescribeConfigs.
  const dynamic = name === 'config.providers' ? 'read-only' : definition.dynamic
  const value = definition.default === null ? ofTopics.get(name) : timeouts.get(name)
  return `| ${name} | ${value ?? defaultOf(definition)} | ${dynamicText[dynamic]} | ${cell(doc)} |`
}

function row(definition: ConfigDefinition): string {
  return `| ${definition.name} | ${defaultOf(definition)} | ${cell(definition.doc)} |`
}

function acceptedRow({ name, doc }: ConfigDefinition): string {
  return `| ${name} | ${cell(doc)} |`
}

function defaultOf(definition: ConfigDefinition): string {
  if (definition.default === undefined) return '(required)'
  const text = defaultText(definition)
  return text === null || text === '' ? '-' : cell(text)
}

function names(definitions: readonly ConfigDefinition[], effect: string): string {
  const found = definitions.filter((definition) => definition.effect === effect)
  return found.length === 0 ? 'none.' : found.map(({ name }) => `\`${name}\``).join(', ')
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|')
}
