// The building blocks of the unary rows of calls.ts: a generated gRPC method with its time limit,
// its way to fail, and the conversions between its messages and the broker's own types.

import type { Client, handleUnaryCall } from '@grpc/grpc-js'
import { callUnary } from '@samsa/proto/grpc/calls'
import type { Method } from '@samsa/proto/grpc/service'
import type { GrpcServer } from './grpc-server.ts'

export interface UnaryCall<Request, Response> {
  readonly path: string
  readonly call: (client: Client, request: Request) => Promise<Response>
  readonly serve: (
    server: Pick<GrpcServer, 'add'>,
    handler: (request: Request) => Promise<Response>,
  ) => void
}

/** Between a value and a generated message, which has one type for writing and one for reading. */
export interface Conversion<Value, Init, Decoded> {
  readonly write: (value: Value) => Init
  readonly read: (decoded: Decoded) => Value
}

export function unary<Request, Response, RequestInit, RequestRead, ResponseInit, ResponseRead>(
  method: Method<RequestInit, RequestRead, ResponseInit, ResponseRead>,
  row: {
    readonly timeoutMs: number
    readonly request: Conversion<Request, NoInfer<RequestInit>, NoInfer<RequestRead>>
    readonly response: Conversion<Response, NoInfer<ResponseInit>, NoInfer<ResponseRead>>
    /** What another broker gets if the handler rejects: a gRPC status, or a response. */
    readonly onError: number | ((error: unknown) => NoInfer<ResponseInit>)
  },
): UnaryCall<Request, Response> {
  const { timeoutMs, request, response, onError } = row
  return {
    path: method.path,
    call: (client, value) =>
      callUnary(client, method, request.write(value), { timeoutMs }).then(response.read),
    serve(server, handler) {
      const respond = async (decoded: RequestRead) =>
        response.write(await handler(request.read(decoded)))
      const handle: handleUnaryCall<RequestRead, ResponseInit> = (call, done) => {
        respond(call.request).then(
          (message) => done(null, message),
          (error: unknown) => {
            if (typeof onError === 'number') done({ code: onError, details: String(error) })
            else done(null, onError(error))
          },
        )
      }
      server.add({ method }, { method: handle })
    },
  }
}

/** The message itself. Do not spread a decoded one: its default values are not own properties. */
export function asIs<Value>(): Conversion<Value, Value, Value> {
  return { write: (value) => value, read: (decoded) => decoded }
}

/** The only field of a message. */
export function field<Name extends string, Value>(
  name: Name,
): Conversion<Value, Record<Name, Value>, Record<Name, Value>> {
  return {
    write: (value) => ({ [name]: value }) as Record<Name, Value>,
    read: (decoded) => decoded[name],
  }
}

export const empty: Conversion<void, object, unknown> = { write: () => ({}), read: () => {} }
