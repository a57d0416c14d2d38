// `samsa mqtt rules`, `add-rule` and `remove-rule`: which Kafka topics store which MQTT topics.

import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import {
  changeRules,
  lastRule,
  listRules,
  lossIn,
  mqttItems,
  type Rule,
  raiseMessageLimit,
} from '@samsa/kafka-client/mqtt'
import { overlaps } from '@samsa/proto/mqtt/rules'
import { defineClientCommand } from '../command/client-command.ts'
import { confirmSideEffects, yesOption } from '../command/confirm.ts'
import type { Io } from '../command/io.ts'
import { refuseStar } from '../command/names.ts'
import { integer, integers } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'
import type { Column } from '../format/table.ts'

async function printRules(io: Io, json: boolean, rules: readonly Rule[]): Promise<void> {
  const columns: Column<Rule>[] = [
    { title: 'POSITION', value: (rule) => rules.indexOf(rule) + 1 || null },
    { title: 'FILTER', value: ({ filter }) => filter },
    { title: 'TOPIC', value: ({ topic }) => topic },
    { title: 'LEVELS', value: ({ levels }) => levels.join() || 'all' },
  ]
  await (json ? printJson(io, rules) : printTable(io, columns, [...rules, lastRule]))
}

/** Sessions keep what they have queued in a topic as long as some rule leads to it. */
async function lossesOf(cluster: Cluster, isDropped: (rule: Rule) => boolean): Promise<string[]> {
  const rules = await listRules(cluster)
  const kept = [...rules.filter((rule) => !isDropped(rule)), lastRule].map(({ topic }) => topic)
  const topic = rules.find((rule) => !kept.includes(rule.topic))?.topic
  if (topic === undefined) return []
  const amount = await queuedIn(cluster, topic)
  return [`Sessions will lose the messages that they have queued in topic ${topic}: ${amount}.`]
}

async function queuedIn(cluster: Cluster, topic: string): Promise<string> {
  try {
    const [found] = await cluster.listTopics([topic])
    if (found === undefined) return 'how many is unknown, as the topic is missing or hidden'
    const counts = (await mqttItems(cluster, 'sessions', ''))
      .map(({ queued, queuedByTopicId: byId }) => (byId ? (byId[found.id] ?? 0) : queued))
      .filter((count) => count > 0)
    if (counts.length === 0) return 'none at the moment'
    const total = counts.reduce((sum, count) => sum + count)
    return `up to ${counted(total, 'message')} of ${counted(counts.length, 'session')}`
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return `how many is unknown (${error.reason})`
  }
}

async function warnOfLoss(io: Io, cluster: Cluster, topic: string): Promise<void> {
  const loss = await lossIn(cluster, topic)
  if (loss !== null) await note(io, loss)
}

export const mqttRules = defineClientCommand({
  positionals: '',
  options: {},
  notes: `The first rule that matches an MQTT topic gives the Kafka topic, and the LEVELS of the
MQTT topic choose the partition. Other MQTT topics are stored in the Kafka topic mqtt.`,
  async run({ cluster, io, json }) {
    const rules = await listRules(cluster)
    await printRules(io, json, rules)
    const topics = new Set(rules.map(({ topic }) => topic))
    topics.delete(lastRule.topic)
    for (const { name } of await cluster.listTopics([...topics])) {
      if (topics.delete(name)) await warnOfLoss(io, cluster, name)
    }
    for (const topic of topics) {
      const fix = `its MQTT topics are refused until 'samsa topic create ${topic}'`
      await note(io, `topic ${topic} is hidden from you, or missing: then ${fix}`)
    }
  },
})

export const mqttAddRule = defineClientCommand({
  positionals: '<filter> <kafka-topic>',
  positionalsMin: 2,
  positionalsMax: 2,
  options: {
    levels: integers('N,N', "The MQTT topic's levels that choose the partition, from 1; else all."),
    position: integer('N', 'Its place among the rules; by default the last.', { min: 1 }),
    yes: yesOption,
  },
  notes: `The Kafka topic must exist. If it has the default max.message.bytes, that is raised to
16 MiB. A rule with the same filter is replaced; if that was the last rule of another Kafka topic,
sessions lose what they have queued there. Messages from before and after the change may reach a
subscriber out of order. On Kubernetes, set spec.mqtt.rules instead.

Example:
  samsa mqtt add-rule 'sensors/#' telemetry --levels 2`,
  async run(invocation) {
    const { options, positionals, cluster, io, json } = invocation
    const [filter = '', topic = ''] = positionals
    refuseStar(filter)
    // The first client creates the default topic.
    if (topic !== lastRule.topic) await cluster.retrying(() => cluster.refresh([topic]))
    const isDropped = (rule: Rule) => rule.filter === filter && rule.topic !== topic
    await confirmSideEffects(invocation, await lossesOf(cluster, isDropped))
    const added = { filter, topic, levels: options.levels ?? [] }
    const rules = await changeRules(cluster, (before) => {
      const former = before.findIndex((rule) => rule.filter === filter) + 1
      const position = options.position ?? (former || before.length + 1)
      return before.filter((rule) => rule.filter !== filter).toSpliced(position - 1, 0, added)
    })
    await printRules(io, json, rules)
    if (topic !== lastRule.topic) {
      const raised = await raiseMessageLimit(cluster, topic)
      if (raised !== null) await note(io, raised)
      await warnOfLoss(io, cluster, topic)
    }
    const rival = rules.slice(0, rules.indexOf(added)).find((one) => overlaps(one.filter, filter))
    if (rival === undefined) return
    const fix = `--position ${rules.indexOf(rival) + 1} puts the new rule before it`
    await note(io, `MQTT topics that also match ${rival.filter} go to ${rival.topic}; ${fix}`)
  },
})

export const mqttRemoveRule = defineClientCommand({
  positionals: '<filter>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: { yes: yesOption },
  notes: `If you remove the last rule of a Kafka topic, sessions lose what they have queued there.
The Kafka topic keeps its records.`,
  async run(invocation) {
    const { positionals, cluster, io, json } = invocation
    const [filter] = positionals
    const isDropped = (rule: Rule) => rule.filter === filter
    await confirmSideEffects(invocation, await lossesOf(cluster, isDropped))
    const rules = await changeRules(cluster, (before) => {
      if (before.some(isDropped)) return before.filter((rule) => !isDropped(rule))
      throw new CommandError(`no rule has the filter '${filter}'; 'samsa mqtt rules' lists them`)
    })
    await printRules(io, json, rules)
  },
})
