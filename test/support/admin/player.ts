// Sends the requests of the admin scenario and makes the responses comparable: replaces ids by
// names and times by whether they are set, and sorts lists without a defined order.

import type { ApiName } from '@samsa/proto/kafka/apis'
import type { Event } from './cluster-scenario.ts'
import { isOwnConfigName } from './own-configs.ts'
import { adminScenario, type Step } from './scenario.ts'

export type Call = (api: ApiName, version: number, request: unknown) => Promise<unknown>

export interface Response extends Step {
  readonly response: unknown
}

export async function play(call: Call, options: { brokerPort: number }): Promise<Response[]> {
  const noEvents = () => Promise.reject(new Error('nothing happens in this scenario'))
  return await playScenario(adminScenario, { call, happen: noEvents, ...options })
}

export interface Player {
  readonly call: Call
  /** Carries out an event of the scenario. */
  readonly happen: (event: Event['event']) => Promise<void>
  readonly brokerPort: number
}

export async function playScenario(
  scenario: readonly (Step | Event)[],
  { call, happen, brokerPort }: Player,
): Promise<Response[]> {
  const normalizer = new Normalizer(brokerPort)
  const responses: Response[] = []
  for (const step of scenario) {
    if ('event' in step) {
      await happen(step.event)
      continue
    }
    const request = normalizer.withIds(step.request)
    const response = normalizer.normalize(await call(step.api, step.version, request))
    responses.push({ ...step, response })
  }
  return responses
}

const uuid = /^[A-Za-z0-9_-]{22}$/
const zeroUuid = 'AAAAAAAAAAAAAAAAAAAAAA'
/** Lists that Kafka returns in any order, with the key to sort them by. */
const unordered: Readonly<Record<string, (element: Record<string, unknown>) => string>> = {
  topics: ({ name, topicName, topicId }) => String(name ?? topicName ?? topicId),
  responses: ({ name, resourceName, topicId }) => String(name ?? resourceName ?? topicId),
  results: ({ name, resourceName }) => String(name ?? resourceName),
  configResources: ({ resourceType, resourceName }) =>
    `${String(resourceType)} ${String(resourceName)}`,
  configs: ({ name }) => String(name),
  replicaElectionResults: ({ topic }) => String(topic),
  partitionResult: ({ partitionId }) => String(partitionId),
  brokers: ({ brokerId, nodeId }) => String(brokerId ?? nodeId),
}

/** Whether Kafka 4.3.1 lacks the config. */
function isOwnConfig(config: unknown): boolean {
  const { name } = config as { readonly name?: string }
  return name !== undefined && isOwnConfigName(name)
}

class Normalizer {
  readonly #brokerPort: number
  readonly #names = new Map<string, string>()

  constructor(brokerPort: number) {
    this.#brokerPort = brokerPort
  }

  /** Replaces `<id NAME>` by the real id. */
  withIds(value: unknown): unknown {
    return JSON.parse(
      JSON.stringify(value).replaceAll(/"<id ([^>]*)>"/g, (_, name: string) => {
        for (const [id, known] of this.#names) if (known === name) return `"${id}"`
        throw new Error(`no topic ${name} has been seen`)
      }),
    )
  }

  normalize(value: unknown): unknown {
    this.#learn(value)
    return this.#plain(value, '')
  }

  #learn(value: unknown): void {
    if (value === null || typeof value !== 'object') return
    const { name, topicId } = value as { name?: unknown; topicId?: unknown }
    if (typeof name === 'string' && typeof topicId === 'string' && topicId !== zeroUuid) {
      this.#names.delete(topicId)
      for (const [id, known] of this.#names) if (known === name) this.#names.delete(id)
      this.#names.set(topicId, name)
    }
    for (const inner of Object.values(value)) this.#learn(inner)
  }

  #plain(value: unknown, key: string): unknown {
    if (typeof value === 'bigint') return Number(value)
    if (typeof value === 'string') return this.#plainText(value, key)
    if (typeof value === 'number') return this.#plainNumber(value, key)
    if (Array.isArray(value)) {
      const kafkas = key === 'configs' ? value.filter((config) => !isOwnConfig(config)) : value
      const plain = kafkas.map((element) => this.#plain(element, key))
      const sortKey = unordered[key]
      if (sortKey === undefined) return plain
      const keyed = plain.map((element): [string, unknown] => [
        sortKey(element as Record<string, unknown>),
        element,
      ])
      return keyed.sort(([a], [b]) => (a < b ? -1 : Number(a > b))).map(([, element]) => element)
    }
    if (value === null || typeof value !== 'object') return value
    // Tagged fields of our own are sent only when they are asked for, or have a value.
    const sent = Object.entries(value).filter(
      ([name, inner]) => !name.startsWith('samsa') || (inner !== null && inner !== -1),
    )
    const entries = sent.map(([name, inner]): [string, unknown] => [name, this.#plain(inner, name)])
    const plain = Object.fromEntries(entries)
    return plain['name'] === 'log.dirs' ? { ...plain, value: '<dirs>' } : plain
  }

  #plainText(value: string, key: string): string {
    if (key === 'clusterId') return '<cluster>'
    if (key === 'errorMessage') return value.replace(/(the cluster id) "[^"]*"/, '$1 <cluster>')
    if (key === 'host') return '<host>'
    const name = this.#names.get(value)
    if (name !== undefined) return `<id ${name}>`
    return uuid.test(value) && key.endsWith('Id') && value !== zeroUuid ? '<other id>' : value
  }

  #plainNumber(value: number, key: string): number | string {
    if (value === this.#brokerPort) return '<port>'
    if (key === 'port') return '<other port>'
    if (/^last.*Timestamp$|^logEndOffset$|^highWatermark$/.test(key)) {
      return value >= 0 ? '<known>' : '<unknown>'
    }
    if (key === 'producerId' && value >= 0) return '<producer id>'
    if (key === 'leaderEpoch' && value > 0) return '<epoch>'
    return value
  }
}
