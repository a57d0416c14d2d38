// The calls between brokers about transactions: markers go to leaders, and AddPartitionsToTxn to
// coordinators. Their bodies are Kafka's own messages, each in a fixed version. A call to this
// broker is encoded, too, which fills in the fields that the caller has left out.

import {
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '@samsa/proto/kafka/add-partitions-to-txn'
import {
  writeTxnMarkersRequest,
  writeTxnMarkersResponse,
} from '@samsa/proto/kafka/write-txn-markers'
import type { Message } from '@samsa/proto/wire/message'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import type { BrokerCalls } from './broker-calls.ts'

export const writeMarkersCall = kafkaCall(
  'writeMarkers',
  2,
  writeTxnMarkersRequest,
  writeTxnMarkersResponse,
)
export const addPartitionsCall = kafkaCall(
  'addPartitions',
  5,
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
)

function kafkaCall<Request, RequestIn, Response, ResponseIn>(
  name: 'writeMarkers' | 'addPartitions',
  version: number,
  request: Message<Request, RequestIn>,
  response: Message<Response, ResponseIn>,
) {
  const encode = <In>(message: Message<unknown, In>, value: In) => {
    const writer = new Writer()
    message.encode(writer, value, version)
    return writer.toBuffer()
  }
  return {
    async call(calls: BrokerCalls, brokerId: number, value: RequestIn): Promise<Response> {
      const body = await calls.call(brokerId, name, encode(request, value))
      return response.decode(new Reader(body), version)
    },
    serve(calls: BrokerCalls, handler: (request: Request) => Promise<ResponseIn>): void {
      calls.serve(name, async (body) =>
        encode(response, await handler(request.decode(new Reader(body), version))),
      )
    },
  }
}
