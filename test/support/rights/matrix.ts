// Sends every API in every version as every principal and collects the responses. Runs against
// Samsa and against Apache Kafka, whose responses are in test/vectors.

import { handlers } from '@samsa/broker/protocols/kafka/handlers/registry'
import { type ApiName, apis } from '@samsa/proto/kafka/apis'
import type { KafkaClient } from '../kafka-client.ts'
import { type Told, toldBy } from './answers.ts'
import { principals, userOf } from './principals.ts'
import type { Asks, Call } from './requests/ask.ts'
import { ofCluster } from './requests/cluster.ts'
import { ofGroups } from './requests/groups.ts'
import { ofRecords } from './requests/records.ts'
import { doomedTopics, logIn, makeTopics, type World } from './world.ts'

const asks: Asks = { ...ofRecords, ...ofGroups, ...ofCluster }

/** Only principals whose responses may differ, since recreating the topics for each is slow. */
const deleters: ReadonlySet<string> = new Set([
  'none',
  'all',
  'reader',
  'only TOPIC DELETE',
  'only TOPIC DESCRIBE',
  'all but TOPIC DELETE',
  'all but TOPIC DESCRIBE',
])

/** One request in one version, with the responses by principal. */
export interface Row {
  readonly api: ApiName
  readonly version: number
  readonly ask: string
  readonly responses: readonly { readonly to: readonly string[]; readonly told: Told }[]
}

/** A node with the resources of the matrix. */
export interface RightsTarget {
  readonly world: World
  readonly matrix: Matrix
  /** Connects to the SASL listener. */
  readonly connect: () => Promise<KafkaClient>
  close(): Promise<void>
}

export class Matrix {
  readonly #world: World
  readonly #connect: () => Promise<KafkaClient>
  readonly #clients = new Map<string, KafkaClient>()

  constructor(world: World, connect: () => Promise<KafkaClient>) {
    this.#world = world
    this.#connect = connect
  }

  async rows(api: ApiName): Promise<Row[]> {
    const { min, max } = apis[api].request.versions
    const rows: Row[] = []
    for (const [name, ask] of Object.entries(asks[api] ?? {})) {
      for (let version = min; version <= max; version++) {
        const row = await this.#row(api, version, name, ask as Call<ApiName>)
        if (row !== undefined) rows.push(row)
      }
    }
    return rows
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()))
  }

  async #row(
    api: ApiName,
    version: number,
    name: string,
    call: Call<ApiName>,
  ): Promise<Row | undefined> {
    if (call(version, this.#world) === undefined) return undefined
    const to = new Map<string, string[]>()
    const one = async (principal: (typeof principals)[number]) => {
      const user = userOf(principal)
      const told = JSON.stringify(await this.#told(user, api, version, call(version, this.#world)))
      to.set(told, [...(to.get(told) ?? []), principal.name])
    }
    if (api === 'deleteTopics' && name !== 'missing') {
      for (const principal of principals.filter((each) => deleters.has(each.name))) {
        await makeTopics(this.#world, doomedTopics)
        await one(principal)
      }
    } else if (api === 'initProducerId') for (const principal of principals) await one(principal)
    else await Promise.all(principals.map(one))
    const order = principals.map((principal) => principal.name)
    const responses = [...to]
      .map(([told, names]) => ({
        to: names.toSorted((a, b) => order.indexOf(a) - order.indexOf(b)),
        told: JSON.parse(told) as Told,
      }))
      .toSorted((a, b) => order.indexOf(a.to[0] ?? '') - order.indexOf(b.to[0] ?? ''))
    return { api, version, ask: name, responses }
  }

  async #told(user: string, api: ApiName, version: number, request: unknown): Promise<Told> {
    const client = this.#clients.get(user) ?? (await logIn(await this.#connect(), user))
    this.#clients.set(user, client)
    const response = client.send(api, version, request as never)
    const isUnanswered = api === 'produce' && (request as { readonly acks: number }).acks === 0
    // If no response is expected, a follow-up request shows whether the connection stayed open.
    const seen = isUnanswered
      ? Promise.race([response, client.send('apiVersions', 0, {})])
      : response
    try {
      const said = await seen
      return toldBy(isUnanswered ? {} : said, this.#world.topicIds)
    } catch {
      this.#clients.delete(user)
      await client.close()
      return 'the connection is closed'
    }
  }
}

export const servedApis: readonly ApiName[] = handlers.map(({ api }) => api)
