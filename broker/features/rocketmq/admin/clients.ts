// Shows the connections of a group, and passes mqadmin's questions on to a consumer.

import { refuse, requestCodes, responseCodes } from '@samsa/proto/rocketmq/codes'
import { encodeStored } from '@samsa/proto/rocketmq/message'
import type { ClientView, ConsumerView } from '../calls.ts'
import { isByTags } from '../messages/filters.ts'
import { brokerName } from '../messages/names.ts'
import { type Call, type Reply } from '../remoting/call.ts'
import { checkedName } from '../rights.ts'
import { storedMessage } from './messages.ts'
import { mayDescribe } from './rights.ts'
import { bodyReply } from './tables.ts'

function connectionOf({ clientId, address, language, version }: ClientView) {
  return { clientId: clientId || address, clientAddr: address, language, version }
}

function subscriptionOf({ topic, type, expression, version }: ConsumerView['subscriptions'][0]) {
  const tags = isByTags(type) ? expression.split('||').map((tag) => tag.trim()) : []
  const tagsSet = tags.filter((tag) => tag !== '' && tag !== '*')
  return {
    topic,
    subString: expression,
    expressionType: type || 'TAG',
    subVersion: version,
    tagsSet,
  }
}

export async function consumerConnections(call: Call): Promise<Reply> {
  const group = call.group('DESCRIBE', call.text('consumerGroup'))
  const clients = await call.rocketMq.clients.list(group)
  const consumers = clients.flatMap(({ consumer }) => consumer ?? [])
  const [first = refuse('CONSUMER_NOT_ONLINE', `the consumer group[${group}] not online`)] =
    consumers
  const subscriptions = consumers
    .flatMap((one) => one.subscriptions)
    .filter(({ topic }) => mayDescribe(call, topic))
    .map((one) => [one.topic, subscriptionOf(one)])
  return bodyReply({
    connectionSet: clients.map(connectionOf),
    subscriptionTable: Object.fromEntries(subscriptions),
    consumeType: first.consumeType || undefined,
    messageModel: first.messageModel || undefined,
    consumeFromWhere: first.consumeFromWhere || undefined,
  })
}

/** No ACL names a group of producers. */
export async function producerConnections(call: Call): Promise<Reply> {
  call.caller.require('DESCRIBE', 'CLUSTER')
  const group = checkedName('a group', call.text('producerGroup'))
  const clients = await call.rocketMq.clients.list(group, { isOfProducers: true })
  if (clients.length === 0) refuse('SYSTEM_ERROR', `the producer group[${group}] not exist`)
  return bodyReply({ connectionSet: clients.map(connectionOf) })
}

export async function allProducers(call: Call): Promise<Reply> {
  call.caller.require('DESCRIBE', 'CLUSTER')
  const data = new Map<string, Map<string, object>>()
  for (const { group, clientId, address, ...rest } of await call.rocketMq.admin.producers()) {
    const { language, version, seenMs: lastUpdateTimestamp } = rest
    const id = clientId || address
    const info = { clientId: id, remoteIP: `/${address}`, language, version, lastUpdateTimestamp }
    // A producer is connected to both brokers of its routes.
    data.set(group, (data.get(group) ?? new Map<string, object>()).set(id, info))
  }
  const lists = Array.from(data, ([group, clients]) => [group, [...clients.values()]])
  return bodyReply({ data: Object.fromEntries(lists) })
}

/** The answer has the consumer's settings and stacks, so the right to describe is not enough. */
export function runningInfo(call: Call): Promise<Reply> {
  const group = call.group('READ', call.text('consumerGroup'))
  const fields = { jstackEnable: String(call.text('jstackEnable', '') === 'true') }
  return ask(call, group, { fields, body: Buffer.alloc(0) })
}

export async function consumeDirectly(call: Call): Promise<Reply> {
  const group = call.group('READ', call.text('consumerGroup'))
  const msgId = call.text('msgId')
  if (!/^([\da-f]{32}|[\da-f]{56})$/i.test(msgId)) {
    refuse('INVALID_PARAMETER', 'the id is not the offset id of a message')
  }
  const message = await storedMessage(call, BigInt.asUintN(63, BigInt(`0x${msgId.slice(-16)}`)))
  const fields = { msgId, brokerName, topic: message.topic }
  return await ask(call, group, { fields, body: encodeStored([message]) })
}

async function ask(call: Call, group: string, request: { fields: object; body: Buffer }) {
  const clientId = checkedName('a client id', call.text('clientId'))
  const response = await call.rocketMq.clients.forward({
    to: { type: 'consumer', group, clientId },
    code: requestCodes[call.name],
    isOneWay: false,
    fields: { ...request.fields, consumerGroup: group, clientId },
    bytes: [request.body],
  })
  const who = `the consumer ${clientId} of ${group}`
  if (response === null) refuse('SYSTEM_ERROR', `${who} is not online, or has not answered`)
  if (response.code !== responseCodes.SUCCESS) refuse('SYSTEM_ERROR', `${who}: ${response.remark}`)
  return { body: response.bytes[0] }
}
