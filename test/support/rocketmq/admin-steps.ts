// Generated requests of RocketMQ's admin tools, for the comparison with RocketMQ.

import type { RequestName } from '@samsa/proto/rocketmq/codes'
import type { Fields } from '@samsa/proto/rocketmq/command'
import * as fc from 'fast-check'
import type { WireClient } from './wire-client.ts'

const kind = fc.constant('admin' as const)
const call = <const T extends string>(...names: T[]) => fc.constantFrom(...names)
export const adminStep = fc.oneof(
  fc.record({
    kind,
    call: call('updateTopic'),
    perm: fc.constantFrom(6, 6, 6, 4, 2, 0),
    added: fc.nat(1),
  }),
  fc.record({
    kind,
    call: call('updateSubGroup'),
    consumeEnable: fc.constantFrom(true, true, false),
    retryMaxTimes: fc.constantFrom(16, 3),
  }),
  fc.record({ kind, call: call('reset'), timestamp: fc.constantFrom(0, -1) }),
  fc.record({ kind, call: call('clone', 'progress', 'topicStatus', 'consumersOfTopic') }),
)
type AdminStep = typeof adminStep extends fc.Arbitrary<infer T> ? T : never

/** For a topic with two queues, and the group of the same name. */
export class AdminSteps {
  readonly #client: WireClient
  readonly #topic: string
  #queues = 2
  isWritable = true

  constructor(client: WireClient, topic: string) {
    this.#client = client
    this.#topic = topic
  }

  /** Resolves with what the tool would show. */
  async act(step: AdminStep): Promise<unknown> {
    const [client, topic, group] = [this.#client, this.#topic, this.#topic]
    switch (step.call) {
      case 'updateTopic': {
        this.#queues += step.added
        this.isWritable = (step.perm & 2) !== 0
        const asked = { readQueueNums: this.#queues, writeQueueNums: this.#queues, perm: step.perm }
        const usual = { defaultTopic: 'TBW102', topicFilterType: 'SINGLE_TAG', order: false }
        await client.call('UPDATE_AND_CREATE_TOPIC', { topic, ...usual, ...asked })
        return await this.#shown('GET_TOPIC_CONFIG', { topic }, Object.keys(asked))
      }
      case 'updateSubGroup': {
        const asked = { consumeEnable: step.consumeEnable, retryMaxTimes: step.retryMaxTimes }
        await client.call('UPDATE_AND_CREATE_SUBSCRIPTIONGROUP', {}, { groupName: group, ...asked })
        return await this.#shown('GET_SUBSCRIPTIONGROUP_CONFIG', { group }, Object.keys(asked))
      }
      case 'reset': {
        // Of a group without consumers: RocketMQ applies a reset again at the next pull.
        const groupName = `${group}-reset`
        await client.call('UPDATE_AND_CREATE_SUBSCRIPTIONGROUP', {}, { groupName })
        const fields = {
          topic,
          group: groupName,
          timestamp: step.timestamp,
          isForce: true,
          queueId: -1,
        }
        return [
          await this.#table('INVOKE_BROKER_TO_RESET_OFFSET', fields),
          await this.#progress(groupName),
        ]
      }
      case 'clone': {
        const destGroup = `${group}-copy`
        await client.call('CLONE_GROUP_OFFSET', {
          srcGroup: group,
          destGroup,
          topic,
          offline: true,
        })
        return await this.#progress(destGroup)
      }
      case 'progress':
        return await this.#progress(group)
      case 'topicStatus':
        return await this.#table('GET_TOPIC_STATS_INFO', { topic }, ['minOffset', 'maxOffset'])
      default: {
        const { body } = await client.call('QUERY_TOPIC_CONSUME_BY_WHO', { topic })
        return JSON.parse(body.toString()).groupList.toSorted()
      }
    }
  }

  #progress(consumerGroup: string) {
    const fields = { consumerGroup, topic: this.#topic }
    return this.#table('GET_CONSUME_STATS', fields, ['brokerOffset', 'consumerOffset'])
  }

  async #shown(request: RequestName, fields: Fields, names: readonly string[]) {
    const all = JSON.parse((await this.#client.call(request, fields)).body.toString())
    return names.map((name) => all[name])
  }

  /** By queue. Such a table has objects as its keys, which JSON does not allow. */
  async #table(request: RequestName, fields: Fields, names?: readonly string[]) {
    const { body } = await this.#client.call(request, fields)
    const rows = body.toString().matchAll(/"queueId":(\d+)[^{}]*}:({[^{}]*}|-?\d+)/g)
    const cellOf = (text = '') => names?.map((name) => JSON.parse(text)[name]) ?? Number(text)
    return Object.fromEntries(Array.from(rows, ([, queueId, cell]) => [queueId, cellOf(cell)]))
  }
}
