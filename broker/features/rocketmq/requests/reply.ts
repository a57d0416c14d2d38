// Passes the reply to a request on to the producer that waits for it. Replies are not stored.

import { addressText } from '@samsa/proto/address'
import { refuse, requestCodes, responseCodes } from '@samsa/proto/rocketmq/codes'
import { encodeProperties, offsetMessageId } from '@samsa/proto/rocketmq/message'
import { defaultTopic } from '../messages/names.ts'
import { type Call, type Reply } from '../remoting/call.ts'
import { checkedName } from '../rights.ts'
import { checkBodySize, sendHeaderOf, throttle } from './send.ts'

export async function reply(call: Call): Promise<Reply> {
  const { rocketMq, connection, command } = call
  const { peer, session } = connection
  const { properties, ...sent } = sendHeaderOf(call)
  const correlationId = checkedName('a correlation id', properties.get('CORRELATION_ID'))
  checkBodySize(call)
  await throttle(call)
  call.quota.charge('produceBytes', command.body.length)
  const nowMs = String(rocketMq.services.clock.nowMs())
  const response = await rocketMq.clients.forward({
    to: { type: 'requester', correlationId },
    code: requestCodes.PUSH_REPLY_MESSAGE_TO_CLIENT,
    isOneWay: false,
    fields: {
      producerGroup: sent.producerGroup,
      topic: sent.topic,
      defaultTopic,
      defaultTopicQueueNums: String(sent.defaultTopicQueueNums),
      queueId: String(sent.queueId),
      sysFlag: String(sent.sysFlag),
      bornTimestamp: String(sent.bornTimestamp),
      flag: String(sent.flag),
      properties: encodeProperties(properties.set('PUSH_REPLY_TIME', nowMs)),
      reconsumeTimes: String(sent.reconsumeTimes),
      unitMode: 'false',
      bornHost: session.address,
      storeHost: addressText({ host: peer.localHost, port: peer.localPort }),
      storeTimestamp: nowMs,
    },
    bytes: [command.body],
  })
  if (response?.code !== responseCodes.SUCCESS) {
    refuse('SYSTEM_ERROR', 'the producer of the request does not wait for its reply any more')
  }
  const msgId = offsetMessageId(session.storeHost, 0n)
  return { fields: { msgId, queueId: sent.queueId, queueOffset: 0 } }
}
