// The route for the next ready messages of a queue. Reading takes nothing from the queue.

import { peekQueue } from '@samsa/kafka-client/queues/queues'
import { type Call, get, type Route } from '../http/routes.ts'
import { peekedBytesMax, peekedMessagesMax } from '../limits.ts'
import type { QueueMessageRow } from '../model.ts'
import { previewOf } from '../records/preview.ts'
import { queueOf } from './queues.ts'
import { queueRead } from './records.ts'

export const queueMessageRoutes: readonly Route[] = [
  get('/api/queues/:vhost/:queue/messages', list),
]

async function list(call: Call): Promise<QueueMessageRow[]> {
  const requested = Math.floor(Number(call.query.get('count'))) || peekedMessagesMax
  const options = {
    count: Math.min(peekedMessagesMax, Math.max(1, requested)),
    bytesMax: peekedBytesMax,
  }
  const messages = await queueRead(call, () => peekQueue(call.cluster, queueOf(call), options))
  return messages.map(({ payload, payload_bytes: bytes, ...message }) => {
    const { headers = {}, ...properties } = message.properties
    const preview = previewOf(Buffer.from(payload, 'base64'))
    return {
      exchange: message.exchange,
      routingKey: message.routing_key,
      isRedelivered: message.redelivered,
      properties,
      headers,
      preview: preview && { ...preview, bytes },
      payload: { base64: payload, bytes, bySchema: null },
    }
  })
}
