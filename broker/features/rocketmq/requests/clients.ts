// Heartbeats, by which clients announce their groups and subscriptions, and the list of a group's
// consumers, from which each of them computes its own queues.

import { refuse } from '@samsa/proto/rocketmq/codes'
import type { ConsumerView } from '../calls.ts'
import { groupsPerClientMax } from '../limits.ts'
import { type Call, itemsOf, jsonReply, type Reply } from '../remoting/call.ts'
import { checkedName } from '../rights.ts'

const textOf = (value: unknown) => (typeof value === 'string' ? value : '')

export async function heartbeat(call: Call): Promise<Reply> {
  const { session } = call.connection
  const { clientID, producerDataSet, consumerDataSet } = call.json()
  const clientId = checkedName('a client id', clientID)
  const all = itemsOf(consumerDataSet).map(
    (one) => [checkedName('a group', one.groupName), consumerOf(one)] as const,
  )
  if (all.length > groupsPerClientMax) {
    refuse('INVALID_PARAMETER', `a client can have ${groupsPerClientMax} consumer groups`)
  }
  for (const { groupName } of itemsOf(producerDataSet)) {
    session.addProducer(checkedName('a group', groupName))
  }
  // One group without a right does not stop the client's others.
  const allowed = all.filter(([group]) => call.caller.mayQuietly('READ', 'GROUP', group))
  await session.setConsumers(clientId, new Map(allowed))
  for (const [group] of all) call.caller.require('READ', 'GROUP', group)
  for (const [group] of all) demandGroup(call, group)
  return {}
}

/** Throws while consumers of another kind have the group. */
export function demandGroup({ rocketMq, connection }: Call, group: string): void {
  const refusal = rocketMq.groups.refusalOf(group, connection.session)
  if (refusal !== null) throw refusal
}

function consumerOf(data: Record<string, unknown>): ConsumerView {
  return {
    consumeType: textOf(data.consumeType),
    messageModel: textOf(data.messageModel).toUpperCase(),
    consumeFromWhere: textOf(data.consumeFromWhere),
    subscriptions: itemsOf(data.subscriptionDataSet).map((one) => ({
      topic: textOf(one.topic),
      type: textOf(one.expressionType),
      expression: textOf(one.subString),
      version: typeof one.subVersion === 'number' ? one.subVersion : 0,
    })),
  }
}

export async function unregister(call: Call): Promise<Reply> {
  const { session } = call.connection
  session.removeProducer(call.text('producerGroup', ''))
  await session.removeConsumer(call.text('consumerGroup', ''))
  return {}
}

/** A consumer asks at its start whether its SQL92 is valid. */
export function checkClientConfig(call: Call): Reply {
  const { expressionType, subString } = Object(call.json().subscriptionData)
  call.connection.session.filterOf(textOf(expressionType), textOf(subString))
  return {}
}

export async function consumerList(call: Call): Promise<Reply> {
  const group = call.group('DESCRIBE', call.text('consumerGroup'))
  await call.rocketMq.groups.onDividing(group, call.connection.session)
  // Without the list, a consumer takes no queues.
  demandGroup(call, group)
  return jsonReply({ consumerIdList: await consumerIds(call, group) })
}

export async function consumerIds(call: Call, group: string): Promise<string[]> {
  const clients = await call.rocketMq.clients.list(group)
  // With an empty list, consumers would give up their queues.
  if (clients.length === 0) refuse('SYSTEM_ERROR', `no consumer for this group, ${group}`)
  return clients.map(({ clientId }) => clientId)
}
