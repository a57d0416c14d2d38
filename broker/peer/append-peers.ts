// Sends batches that the cluster itself writes by gRPC to their partition's leader: client and
// server side. Does not interpret the batches.

import type { BrokerId } from '@samsa/controller/image'
import { callUnary } from '@samsa/proto/grpc/calls'
import { Appends, type AppendsHandlers } from '@samsa/proto/grpc/gen/appends'
import { errorByCode, errorCodes } from '@samsa/proto/kafka/errors'
import type { AppendedOnce, AppendOnceRequest } from '../partition/io/append-once.ts'
import { BrokerError } from '../runtime/errors.ts'
import type { BrokerClients } from './broker-clients.ts'
import type { GrpcServer } from './grpc-server.ts'

/** More than the 30 s for which the leader waits for its replicas. */
const timeoutMs = 35_000

export function serveAppends(
  server: GrpcServer,
  append: (request: AppendOnceRequest) => Promise<AppendedOnce>,
): void {
  const handlers: AppendsHandlers = {
    append: ({ request }, done) => {
      const { topicId, partition, records, afterOffset } = request
      append({ topicId, partition, records, afterOffset }).then(
        ({ lastOffset, other }) => {
          if (other === null) done(null, { lastOffset })
          else done(null, { lastOffset, isOther: true, other })
        },
        (error: unknown) => {
          const name = error instanceof BrokerError ? error.kafkaError : 'UNKNOWN_SERVER_ERROR'
          done(null, { errorCode: errorCodes[name], errorMessage: String(error) })
        },
      )
    },
  }
  server.add(Appends, handlers)
}

/** Rejects if the batch is refused or the outcome is unknown. */
export async function appendAtPeer(
  clients: BrokerClients,
  broker: BrokerId,
  request: AppendOnceRequest,
): Promise<AppendedOnce> {
  const client = clients.of(broker)
  const answer = await callUnary(client, Appends.append, request, { timeoutMs })
  const { errorCode, errorMessage, lastOffset, isOther, other } = answer
  const { name } = errorByCode(errorCode)
  if (name !== 'NONE') throw new BrokerError(name, errorMessage)
  return { lastOffset, other: isOther ? other : null }
}
