// Creates the demo's topics and queues, and remembers their ids in the data directory. A name that
// exists with another id is a user's, so the demo must not write to it or change it.

import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { listGroups } from '@samsa/kafka-client/groups/groups'
import { callManagement, listQueues } from '@samsa/kafka-client/queues/queues'
import { SchemaRegistry } from '@samsa/kafka-client/schema-registry/registry'
import { createTopics, type NewTopic } from '@samsa/kafka-client/topics/topics'
import { deadEmailQueue, emailQueue, exchange, groups, topics } from './names.ts'

export class NameInUseError extends Error {
  override readonly name = 'NameInUseError'

  constructor(what: string) {
    super(`stopped, because ${what} is not the demo's own: delete it, or use another --data-dir`)
  }
}

/** So that a demo that runs for weeks stays small. */
function configsOf(topic: string): NewTopic['configs'] {
  // Brokers warn of a short retention time in a topic that stores MQTT's messages.
  const isOfMqtt = topic === topics.telemetry.name
  return [
    isOfMqtt ? ['retention.bytes', '8388608'] : ['retention.ms', '3600000'],
    ['segment.ms', '600000'],
  ]
}

const queueArguments = {
  [deadEmailQueue]: { 'x-max-length': 100 },
  [emailQueue]: {
    'x-max-length': 1_000,
    'x-dead-letter-exchange': '',
    'x-dead-letter-routing-key': deadEmailQueue,
  },
}
/** A queue is stored in a topic of its name. */
const topicNames = [
  ...Object.values(topics).map(({ name }) => name),
  ...Object.keys(queueArguments),
]

export class Resources {
  readonly #path: string
  /** Created by this run, and still without their first records. */
  readonly emptyTopics = new Set<string>()
  #preparing: Promise<void> | undefined

  constructor(dataDir: string) {
    this.#path = join(dataDir, 'demo-topics.txt')
  }

  /** Creates what is missing. Parts that start together share one attempt. */
  prepare(cluster: Cluster): Promise<void> {
    this.#preparing ??= this.#prepare(cluster).finally(() => {
      this.#preparing = undefined
    })
    return this.#preparing
  }

  async #prepare(cluster: Cluster): Promise<void> {
    const isFirstRun = !existsSync(this.#path)
    const lines = isFirstRun ? [] : readFileSync(this.#path, 'utf8').split('\n')
    const existing = await cluster.retrying(() => cluster.listTopics(topicNames))
    // A line without an id: the last run ended while it created the topic.
    const foreign = existing.find(
      ({ name, id }) => !lines.includes(`${name} ${id}`) && !lines.includes(name),
    )
    if (foreign !== undefined) throw new NameInUseError(`topic ${foreign.name}`)
    await refuseForeignNames(cluster, isFirstRun)
    const missing = topicNames.filter((name) => !existing.some((topic) => topic.name === name))
    this.#save([...existing.map(({ name, id }) => `${name} ${id}`), ...missing])
    await this.#create(cluster, missing)
    const all = await cluster.retrying(() => cluster.refresh(topicNames))
    this.#save(all.map(({ name, id }) => `${name} ${id}`))
  }

  async #create(cluster: Cluster, missing: readonly string[]): Promise<void> {
    const desired = Object.values(topics)
      .filter(({ name }) => missing.includes(name))
      .map((topic) => ({
        ...topic,
        replicationFactor: -1,
        assignments: [],
        configs: configsOf(topic.name),
      }))
    const outcomes = desired.length === 0 ? [] : await createTopics(cluster, desired, false)
    for (const { name, error } of outcomes) {
      if (error !== undefined) throw error
      this.emptyTopics.add(name)
    }
    const declare = (method: string, path: string, body: object) =>
      callManagement(cluster, method, `/api/${path}`, body)
    for (const [name, table] of Object.entries(queueArguments)) {
      await declare('PUT', `queues/%2F/${name}`, { durable: true, arguments: table })
    }
    await declare('PUT', `exchanges/%2F/${exchange}`, { type: 'topic', durable: true })
    await declare('POST', `bindings/%2F/e/${exchange}/q/${emailQueue}`, { routing_key: 'order.*' })
  }

  #save(lines: readonly string[]): void {
    writeFileSync(`${this.#path}.new`, lines.map((line) => `${line}\n`).join(''))
    renameSync(`${this.#path}.new`, this.#path)
  }
}

/** Groups, subjects and exchanges have no ids, so only the first run can tell whose they are. */
async function refuseForeignNames(cluster: Cluster, isFirstRun: boolean): Promise<void> {
  const queue = (await listQueues(cluster, '/')).find(
    ({ name, samsa_store: store }) => Object.hasOwn(queueArguments, name) && store?.topic !== name,
  )
  if (queue !== undefined) throw new NameInUseError(`queue ${queue.name}`)
  if (!isFirstRun) return
  const group = (await listGroups(cluster)).find(({ groupId }) =>
    groups.some(({ id }) => id === groupId),
  )
  if (group !== undefined) throw new NameInUseError(`group ${group.groupId}`)
  const subjects = await new SchemaRegistry(cluster).subjects()
  const subject = subjects.find((one) => topicNames.some((name) => one === `${name}-value`))
  if (subject !== undefined) throw new NameInUseError(`subject ${subject}`)
  const exchanges = await callManagement<{ name: string }[]>(cluster, 'GET', '/api/exchanges/%2F')
  if (exchanges.some(({ name }) => name === exchange))
    throw new NameInUseError(`exchange ${exchange}`)
}
