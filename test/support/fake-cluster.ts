// A fake cluster with canned responses, for testing clients without a broker or port. Requests
// without a canned response are refused, as by a broker that does not serve the API.

import { type Broker, Cluster, type Topic } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import type { ApiName } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'

export interface FakeResponses {
  /** Topics visible to this user. */
  readonly topics?: readonly Topic[]
  readonly responses?: { readonly [N in ApiName]?: (body: never) => object }
}

const brokers: readonly Broker[] = [{ id: 1, host: 'fake', port: 1, rack: null }]

export function fakeCluster({ topics = [], responses = {} }: FakeResponses): Cluster {
  const { signal } = new AbortController()
  const cluster = new Cluster({ bootstrap: [], requestTimeoutMs: 50, signal })
  const call = async (api: ApiName, given: unknown) => {
    const respond = responses[api]
    if (respond === undefined) throw new KafkaError(errorCodes.UNSUPPORTED_VERSION, api)
    const version = 9
    const body: unknown = typeof given === 'function' ? given(version) : given
    return { response: respond(body as never), version }
  }
  const refresh = async (names: readonly string[] | null) => {
    const missing = names?.find((name) => topics.every((one) => one.name !== name))
    if (missing !== undefined) {
      throw new KafkaError(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, `topic ${missing}`)
    }
    return topics.filter(({ name }) => names?.includes(name) ?? true)
  }
  const listTopics = async (names: readonly string[] | null = null) => {
    return topics.filter(({ name }) => names?.includes(name) ?? true)
  }
  const leaderOf = async () => 1
  const fake = {
    refresh,
    listTopics,
    leaderOf,
    topic: async (name: string) => (await refresh([name]))[0],
    serves: async (api: ApiName) => responses[api] !== undefined,
    toAny: call,
    toBroker: async (_: number, api: ApiName, body: unknown) => await call(api, body),
    toController: async (api: ApiName, body: unknown) => (await call(api, body)).response,
  }
  Object.defineProperty(cluster, 'brokers', { value: brokers })
  return Object.assign(cluster, fake)
}

export function fakeTopic(name: string, partitions = 1): Topic {
  return {
    name,
    id: `id-${name}`,
    isInternal: name.startsWith('__'),
    partitions: Array.from({ length: partitions }, (_, index) => {
      return { index, errorCode: 0, leader: 1, leaderEpoch: 0, replicas: [1], isr: [1] }
    }),
  }
}
