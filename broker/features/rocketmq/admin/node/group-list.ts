// Lists, resets and deletes the groups whose coordinator this node is. Keeps no state.

import { forEachLimited } from '@samsa/base/limited-tasks'
import { consumerProtocolType } from '@samsa/proto/kafka/consumer-protocol'
import { errorByCode, errorByName, errorCodes } from '@samsa/proto/kafka/errors'
import type { BrokerServices } from '../../../../protocols/shared/services.ts'
import { BrokerError } from '../../../../runtime/errors.ts'
import type { QueueOffset } from '../../calls.ts'
import { Member } from '../../groups/member.ts'
import { concurrentQueuesMax } from '../limits.ts'

/** With a topic: those that have offsets for it. */
export async function groupsHere(services: BrokerServices, topic: string | null) {
  const filters = { statesFilter: [], typesFilter: ['classic', 'consumer', 'share'] }
  const { errorCode, groups } = services.groups.listGroups(filters)
  if (errorCode !== errorCodes.NONE) {
    const { name, text } = errorByCode(errorCode)
    throw new BrokerError(name, text)
  }
  // A group that has only ever had offsets has no protocol.
  const all = groups.filter(({ protocolType }) =>
    [consumerProtocolType, 'share', ''].includes(protocolType),
  )
  if (topic === null) return all.map(({ groupId }) => groupId)
  const readers: string[] = []
  await forEachLimited(all, concurrentQueuesMax, async ({ groupId, protocolType }) => {
    const topics =
      protocolType === 'share'
        ? ((await shareTopicsHere(services, groupId)) ?? [])
        : (await new Member(groupId, services).fetch(null)).map((one) => one.topic)
    if (topics.includes(topic)) readers.push(groupId)
  })
  return readers
}

/** Members of a consumer group, other than the one that stands for RocketMQ's consumers. */
export async function hasKafkaMembersHere({ groups }: BrokerServices, group: string) {
  const classic = await groups.describeGroup(group, caller())
  const [modern] = await groups.describeGroups('consumer', [group], caller())
  const { name, text } = errorByCode(classic.errorCode)
  if (name !== 'NONE' && name !== 'GROUP_ID_NOT_FOUND') throw new BrokerError(name, text)
  const members = [...classic.members, ...(modern?.members ?? [])]
  return members.some(({ clientId }) => clientId !== caller().clientId)
}

/** Resolves with Kafka's error code. */
export async function deleteGroupHere({ groups }: BrokerServices, group: string): Promise<number> {
  const [result] = await groups.deleteGroups([group], caller())
  return result?.errorCode ?? errorCodes.NONE
}

/** Null unless it is a share group. */
export async function shareTopicsHere({ groups, metadata }: BrokerServices, group: string) {
  const state = await groups.shareState(group, caller())
  if (state === 'GROUP_ID_NOT_FOUND') return null
  if (typeof state === 'string') throw new BrokerError(state, errorByName(state).text)
  return [...state.keys()].flatMap((id) => metadata().topicsById.get(id)?.name ?? [])
}

export async function resetSharesHere(
  { groups }: BrokerServices,
  groupId: string,
  offsets: readonly QueueOffset[],
): Promise<void> {
  const topics = Array.from(
    Map.groupBy(offsets, ({ topic }) => topic),
    ([topicName, own]) => ({
      topicName,
      partitions: own.map((one) => ({ partitionIndex: one.partition, startOffset: one.offset })),
    }),
  )
  const result = await groups.alterShareOffsets({ groupId, topics }, caller())
  const parts = [result, ...result.responses.flatMap(({ partitions }) => partitions)]
  const { name, text } = errorByCode(parts.find(({ errorCode }) => errorCode)?.errorCode ?? 0)
  if (name !== 'NONE') throw new BrokerError(name, text)
}

function caller() {
  const { signal } = new AbortController()
  return { apiVersion: 2, clientId: 'rocketmq', clientHost: '', principal: '', signal }
}
