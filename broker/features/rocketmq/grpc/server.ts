// The server of RocketMQ 5's gRPC protocol. Owns the connections and the budgets of their calls.
// Checks the signature in a call's headers before it reads the body, and then runs the handler.

import { createHmac } from 'node:crypto'
import type { Socket } from 'node:net'
import { ClientRequest, StatusResponse } from '@samsa/proto/grpc/gen/rocketmq'
import type { Peer, ProtocolServer } from '../../../network/protocol-server.ts'
import { StorageError, statusOf as transportStatusOf } from '../../../protocols/grpc/failure.ts'
import {
  type Http2Connection,
  Http2Connections,
} from '../../../protocols/grpc/listener/connections.ts'
import type { Http2Wire } from '../../../protocols/grpc/listener/http2-wire.ts'
import { RequestMemory } from '../../../protocols/grpc/listener/request-memory.ts'
import { ConnectionQuota } from '../../../protocols/shared/rules/quota.ts'
import { ByteBudget } from '../../../runtime/byte-budget.ts'
import { accessKeysMax, requestOverheadBytes } from '../limits.ts'
import { LogIn, type Signed } from '../log-in.ts'
import type { RocketMq } from '../rocketmq.ts'
import { Call, type CallHost, firstHeader, type Method } from './call.ts'
import { Leases } from './leases.ts'
import { acknowledge, changeInvisibleDuration, forwardToDeadLetters } from './outcomes.ts'
import { receive } from './receive.ts'
import { queryAssignment, queryRoute } from './routes.ts'
import { endTransaction, recall, send } from './send.ts'
import { GrpcRefusal, grpcRefusalOf, ok, refuse, statusOf } from './status.ts'
import { telemetry } from './telemetry.ts'

interface Connection extends CallHost {
  readonly http2: Http2Connection
  /** By access key. */
  readonly logIns: Map<string, LogIn>
  /** One for each call in progress. Aborting it ends the call's waits. */
  readonly calls: Set<AbortController>
  isEnding: boolean
}

const pathPrefix = '/apache.rocketmq.v2.MessagingService/'
const ended = new Error('the call has ended')

/** The methods of RocketMQ's MessagingService that Samsa serves. */
const methods: ReadonlyMap<string, Method> = new Map(
  Object.entries<Method>({
    QueryRoute: { handle: queryRoute },
    Telemetry: { handle: telemetry, waits: true },
    Heartbeat: { handle: heartbeat },
    NotifyClientTermination: { handle: terminate },

    SendMessage: { handle: send },
    EndTransaction: { handle: endTransaction },
    RecallMessage: { handle: recall },

    QueryAssignment: { handle: queryAssignment },
    ReceiveMessage: { handle: receive, waits: true },
    AckMessage: { handle: acknowledge },
    ChangeInvisibleDuration: { handle: changeInvisibleDuration },
    ForwardMessageToDeadLetterQueue: { handle: forwardToDeadLetters },
  }),
)

export class GrpcServer implements ProtocolServer {
  readonly #rocketMq: RocketMq
  readonly #http2: Http2Connections
  readonly #connections = new Set<Connection>()
  /** For large requests that are arriving. */
  readonly #memory: RequestMemory
  /** For calls in progress, other than those that wait. */
  readonly #unanswered: ByteBudget

  constructor(rocketMq: RocketMq) {
    const { grpcAppendBytes, queuedRequestBytes } = rocketMq.services.config().memory
    this.#rocketMq = rocketMq
    this.#http2 = new Http2Connections(rocketMq.services)
    this.#memory = new RequestMemory(grpcAppendBytes)
    this.#unanswered = new ByteBudget(queuedRequestBytes)
  }

  accept(socket: Socket, peer: Peer): void {
    const rocketMq = this.#rocketMq
    const connection: Connection = {
      rocketMq,
      peer,
      quota: new ConnectionQuota(socket, rocketMq.services),
      leases: new Leases(rocketMq),
      publishers: new Map(),
      consumers: new Map(),
      logIns: new Map(),
      calls: new Set(),
      isEnding: false,
      http2: this.#http2.accept(socket, {
        // It never rejects.
        onCall: (wire) => void this.#serve(connection, wire),
        onClosed: () => {
          this.#connections.delete(connection)
          rocketMq.totals.connections--
          connection.leases.close()
          for (const logIn of connection.logIns.values()) logIn.close()
        },
      }),
    }
    this.#connections.add(connection)
    rocketMq.totals.connections++
  }

  drain(): void {
    for (const connection of this.#connections) end(connection)
  }

  async #serve(connection: Connection, wire: Http2Wire): Promise<void> {
    const path = wire.header(':path')
    const name = path.startsWith(pathPrefix) ? path.slice(pathPrefix.length) : ''
    const method = methods.get(name)
    if (method === undefined) {
      const text = `Samsa does not support the method ${path}`
      return wire.end(transportStatusOf(new StorageError('UNSUPPORTED_VERSION', text)))
    }
    const ending = new AbortController()
    wire.signal.addEventListener('abort', () => ending.abort(ended))
    if (connection.isEnding) ending.abort(ended)
    connection.calls.add(ending)
    connection.quota.retain()
    let call: Call | undefined
    try {
      const principal = await userOf(connection, wire)
      const budget = method.waits ? this.#rocketMq.kept : this.#unanswered
      wire.reserve = (bytes, signal) => this.#memory.reserve(principal, bytes, signal)
      call = new Call(connection, { wire, name, principal, budget, signal: ending.signal })
      if (connection.http2.admit()) await run(method, call)
    } catch (error) {
      this.#refuse(connection, wire, { name, error })
    }
    wire.end(null)
    connection.calls.delete(ending)
    connection.quota.release()
    call?.release()
  }

  #refuse({ peer }: Connection, wire: Http2Wire, failed: { name: string; error: unknown }): void {
    const { logger, totals } = this.#rocketMq
    const refusal = grpcRefusalOf(failed.error)
    if (refusal === null) {
      const fields = { remoteHost: peer.host, request: failed.name, error: failed.error }
      logger.error(fields, 'a request failed unexpectedly')
    } else if (wire.signal.aborted) return
    const { code, message } =
      refusal ?? new GrpcRefusal('INTERNAL_SERVER_ERROR', "see the node's log")
    totals.errors[code] = (totals.errors[code] ?? 0) + 1
    const response = StatusResponse.encode({ status: statusOf(code, message) }).finish()
    wire.write(response as Buffer, () => undefined)
  }
}

/** Calls that have started are still answered, or the client would repeat them. */
function end(connection: Connection): void {
  connection.isEnding = true
  connection.http2.close()
  for (const call of connection.calls) call.abort(ended)
}

async function run(method: Method, call: Call): Promise<void> {
  call.hold(requestOverheadBytes)
  if (!call.quota.isEnforced) return await method.handle(call)
  await call.throttle('busyMs')
  await call.quota.timed(() => method.handle(call))
}

/** Notes nothing, because HTTP/2's pings already show whether a client is alive. */
async function heartbeat(call: Call): Promise<void> {
  await call.request(ClientRequest)
  call.send(StatusResponse, { status: ok })
}

async function terminate(call: Call): Promise<void> {
  await call.request(ClientRequest)
  await call.connection.leases.endOf(call)
  call.send(StatusResponse, { status: ok })
}

function userOf(connection: Connection, wire: Http2Wire): string | Promise<never> {
  const { logIns, peer, rocketMq } = connection
  const signed = signedOf(wire)
  const logIn =
    logIns.get(signed.accessKey) ?? new LogIn(peer, rocketMq.services, () => end(connection))
  const user = logIn.userOf(signed)
  if (typeof user !== 'string')
    return user.catch(({ message }: Error) => refuse('UNAUTHORIZED', message))
  logIns.set(signed.accessKey, logIn)
  if (logIns.size > accessKeysMax) end(connection)
  return user
}

/**
 * The signature covers only x-mq-date-time. Clients write that time in any zone, so its age cannot
 * be checked. Go's client appends a scope to the access key, after a slash.
 */
function signedOf(wire: Http2Wire): Signed {
  const [, accessKey = '', signature = ''] =
    /^MQv2-HMAC-SHA1 Credential=([^,/]+)(?:\/[^,]*)?,.*Signature=(\w+)$/.exec(
      wire.header('authorization').slice(0, 1_024),
    ) ?? []
  return {
    accessKey,
    signature: signature.toLowerCase(),
    sign: (secret) =>
      createHmac('sha1', secret).update(firstHeader(wire, 'x-mq-date-time')).digest('hex'),
  }
}
