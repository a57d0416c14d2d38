// Sessions, retained messages and rules of MQTT (docs/guides/mqtt.md). Only Samsa has them.

import {
  aboutBytesMax,
  aboutItemsMax,
  type EndSessions,
  type ImportedUser,
  type ImportUsers,
  type MqttItems,
  type MqttPage,
  type Publish,
} from '@samsa/proto/kafka/mqtt-admin'
import {
  compactionWarning,
  type ExchangeRule,
  exchangeRulesConfig,
  formatExchangeRules,
  formatRules,
  messageBytesDefault,
  parseExchangeRules,
  parseRules,
  type Rule,
  RuleError,
  rulesConfig,
} from '@samsa/proto/mqtt/rules'
import { ClientError, InputError, withHintKey } from './client-error.ts'
import type { Cluster } from './cluster.ts'
import { IncompatibleError, KafkaError, throwIfError } from './errors.ts'
import {
  type Config,
  type ConfigChange,
  changeConfigs,
  describeConfigs,
  type ListChange,
} from './topics/configs.ts'

export type { ImportedUser, RetainedInfo, SessionInfo } from '@samsa/proto/kafka/mqtt-admin'
export type { ExchangeRule, MqttPage, Rule }

export async function mqttPage<Action extends keyof MqttItems>(
  cluster: Cluster,
  action: Action,
  about: string,
  after = '',
): Promise<MqttPage<MqttItems[Action]>> {
  const samsaMqtt = { action, about: Buffer.from(about), after: Buffer.from(after) }
  const request = { includeClusterAuthorizedOperations: false, samsaMqtt }
  const send = async () => {
    const response = await cluster.toController('describeCluster', request, { lane: 'mqtt' })
    const reply = response.samsaMqtt
    if (reply === null)
      throw new IncompatibleError('this cluster has no MQTT: it needs a newer Samsa')
    throwIfError(reply.errorCode, 'MQTT', reply.errorMessage)
    return JSON.parse(String(reply.page))
  }
  // A repeated change would remove what clients have made since the first.
  return await (action === 'sessions' || action === 'retained' ? cluster.retrying(send) : send())
}

/** The items of all pages. */
export async function mqttItems<Action extends keyof MqttItems>(
  cluster: Cluster,
  action: Action,
  about: string,
): Promise<MqttItems[Action][]> {
  const items: MqttItems[Action][] = []
  for (let after: string | null = ''; after !== null;) {
    const page: MqttPage<MqttItems[Action]> = await mqttPage(cluster, action, about, after)
    items.push(...page.items)
    after = page.next
  }
  return items
}

export async function endSession(cluster: Cluster, clientId: string): Promise<void> {
  const ended = await mqttItems(cluster, 'end-session', clientId)
  if (ended.length > 0) return
  throw withHintKey(new ClientError(`client '${clientId}' has no session`), 'unknown-mqtt-client')
}

/** In base64 and with its name, a payload must fit in a request's `about`. */
export const publishedBytesMax = 32 * 1024

/** Returns the topic that stores the message. */
export async function publishMessage(
  cluster: Cluster,
  { payload, ...message }: Omit<Publish, 'payload'> & { readonly payload: Buffer },
): Promise<string> {
  const request: Publish = { ...message, payload: payload.toString('base64') }
  const [topic = ''] = await mqttItems(cluster, 'publish', JSON.stringify(request))
  return topic
}

/** Returns the ids of those that it has ended. */
export async function endSessions(cluster: Cluster, requested: EndSessions): Promise<string[]> {
  const ended: string[] = []
  for (const clientIds of inParts(requested.clientIds)) {
    const about = JSON.stringify({ ...requested, clientIds })
    ended.push(...(await mqttItems(cluster, 'end-sessions', about)))
  }
  return ended
}

export async function importUsers(
  cluster: Cluster,
  requested: ImportUsers,
): Promise<ImportedUser[]> {
  const imported: ImportedUser[] = []
  for (const users of inParts(requested.users)) {
    const items = await mqttItems(cluster, 'import-users', JSON.stringify({ ...requested, users }))
    imported.push(...items)
  }
  return imported
}

/** Parts that leave half of a request for its other fields. */
function* inParts<Item>(items: readonly Item[]): Generator<Item[]> {
  let [part, bytes]: [Item[], number] = [[], 0]
  for (const item of items) {
    bytes += Buffer.byteLength(JSON.stringify(item)) + 1
    if (part.push(item) < aboutItemsMax && bytes < aboutBytesMax / 2) continue
    yield part
    ;[part, bytes] = [[], 0]
  }
  if (part.length > 0) yield part
}

const allBrokers = { type: 'broker', name: '' } as const

/** For the names that no other rule matches. */
export const lastRule: Rule = { filter: '#', topic: 'mqtt', levels: [] }

async function storedRules(cluster: Cluster): Promise<string> {
  const configs = await describeConfigs(cluster, allBrokers, [rulesConfig])
  return configs.find(({ name }) => name === rulesConfig)?.value ?? ''
}

export async function listRules(cluster: Cluster): Promise<Rule[]> {
  return parseRules(await storedRules(cluster))
}

/** As a broker has them: unlike other rules, these can be in its file. */
export async function listExchangeRules(cluster: Cluster): Promise<ExchangeRule[]> {
  const names = [exchangeRulesConfig]
  const isSet = ({ name, value }: Config) => name === exchangeRulesConfig && value !== null
  const ofCluster = (await describeConfigs(cluster, allBrokers, names)).find(isSet)
  if (ofCluster !== undefined) return parseExchangeRules(ofCluster.value ?? '')
  await cluster.retrying(() => cluster.refresh([]))
  const broker = { type: 'broker', name: String(cluster.brokers[0]?.id) } as const
  return parseExchangeRules(
    (await describeConfigs(cluster, broker, names)).find(isSet)?.value ?? '',
  )
}

/** Returns the rules that `change` has made of the present ones. */
export async function changeExchangeRules(
  cluster: Cluster,
  change: (before: readonly ExchangeRule[]) => ExchangeRule[],
): Promise<ExchangeRule[]> {
  const rules = change(await listExchangeRules(cluster))
  try {
    const value = formatExchangeRules(rules)
    await changeConfigs(cluster, allBrokers, [{ name: exchangeRulesConfig, value }])
    return rules
  } catch (error) {
    throw error instanceof RuleError ? new InputError(error.message, { cause: error }) : error
  }
}

/** Why sessions can lose what they have queued in the topic; null if nothing is known of that. */
export async function lossIn(cluster: Cluster, topic: string): Promise<string | null> {
  const names = ['cleanup.policy']
  try {
    const configs = await describeConfigs(cluster, { type: 'topic', name: topic }, names)
    const policy = configs.find(({ name }) => name === 'cleanup.policy')?.value
    return policy?.includes('compact') === true ? compactionWarning(topic) : null
  } catch (error) {
    // The topic is missing, or its configs are hidden. The nodes warn in their logs, too.
    if (error instanceof KafkaError) return null
    throw error
  }
}

/**
 * Lets the topic of a rule take what the topic mqtt takes, unless somebody has chosen its limit.
 * Returns what to tell; null if nothing has changed.
 */
export async function raiseMessageLimit(cluster: Cluster, topic: string): Promise<string | null> {
  const [resource, name] = [{ type: 'topic', name: topic } as const, 'max.message.bytes']
  const setting = `${name}=${messageBytesDefault}`
  try {
    const configs = await describeConfigs(cluster, resource, [name])
    if (configs.find((one) => one.name === name)?.source !== 'default') return null
    await changeConfigs(cluster, resource, [{ name, value: String(messageBytesDefault) }])
    return `topic ${topic} now has ${setting}, like the topic mqtt`
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return `topic ${topic} may refuse messages above 1 MiB: set ${setting} (${error.reason})`
  }
}

/** Returns the rules that `change` has made of the present ones. */
export async function changeRules(
  cluster: Cluster,
  change: (before: readonly Rule[]) => Rule[],
): Promise<Rule[]> {
  const stored = await storedRules(cluster)
  try {
    const rules = change(parseRules(stored))
    const changes = changesTo(rules, stored)
    if (changes.length > 0) await changeConfigs(cluster, allBrokers, changes)
    return rules
  } catch (error) {
    throw error instanceof RuleError ? new InputError(error.message, { cause: error }) : error
  }
}

/** Writes the whole list only if it must, as that undoes what others have changed meanwhile. */
function changesTo(rules: readonly Rule[], stored: string): (ConfigChange | ListChange)[] {
  const name = rulesConfig
  const textsOf = (some: readonly Rule[]) => some.map((rule) => formatRules([rule]))
  const [before, after] = [textsOf(parseRules(stored)), textsOf(rules)]
  if (before.every((text, index) => text === after[index])) {
    const value = after.slice(before.length).join()
    return value === '' ? [] : [{ name, operation: 'append', value }]
  }
  const stays = before.map((text) => after.includes(text))
  if (before.filter((_, index) => stays[index]).join() !== after.join()) {
    return [{ name, value: after.join() }]
  }
  // An entry is subtracted as it was spelled.
  const gone = stored.split(',').filter((_, index) => !stays[index])
  return [{ name, operation: 'subtract', value: gone.join() }]
}
