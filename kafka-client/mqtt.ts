// Sessions, retained messages and rules of MQTT (docs/MQTT.md). Only Samsa has them.

import type { MqttItems, MqttPage } from '@samsa/proto/kafka/mqtt-admin'
import { formatRules, parseRules, type Rule, RuleError, rulesConfig } from '@samsa/proto/mqtt/rules'
import { ClientError, InputError } from './client-error.ts'
import type { Cluster } from './cluster.ts'
import { changeConfigs, describeConfigs } from './configs.ts'
import { IncompatibleError, throwIfError } from './errors.ts'

export type { RetainedInfo, SessionInfo } from '@samsa/proto/kafka/mqtt-admin'
export type { MqttPage, Rule }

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
    const answer = response.samsaMqtt
    if (answer === null)
      throw new IncompatibleError('this cluster has no MQTT: it needs a newer Samsa')
    throwIfError(answer.errorCode, 'MQTT', answer.errorMessage)
    return JSON.parse(String(answer.page))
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
  for (let after: string | null = ''; after !== null; ) {
    const page: MqttPage<MqttItems[Action]> = await mqttPage(cluster, action, about, after)
    items.push(...page.items)
    after = page.next
  }
  return items
}

export async function endSession(cluster: Cluster, clientId: string): Promise<void> {
  const ended = await mqttItems(cluster, 'end-session', clientId)
  if (ended.length > 0) return
  throw new ClientError(`client '${clientId}' has no session; 'samsa mqtt clients' lists them`)
}

const allBrokers = { type: 'broker', name: '' } as const

/** For the names that no other rule matches. */
export const lastRule: Rule = { filter: '#', topic: 'mqtt', levels: [] }

export async function listRules(cluster: Cluster): Promise<Rule[]> {
  const configs = await describeConfigs(cluster, allBrokers, [rulesConfig])
  return parseRules(configs.find(({ name }) => name === rulesConfig)?.value ?? '')
}

export async function setRules(cluster: Cluster, rules: readonly Rule[]): Promise<void> {
  try {
    const value = formatRules(rules) || null
    await changeConfigs(cluster, allBrokers, [{ name: rulesConfig, value }])
  } catch (error) {
    throw error instanceof RuleError ? new InputError(error.message, { cause: error }) : error
  }
}
