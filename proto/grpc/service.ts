// Converts generated services to the definitions of grpc-js. Decoded messages keep the received
// bytes in use: their `bytes` fields are views of them.

/** The generated codec of a message. */
export interface Codec<Written, Read> {
  /** Appends to `writer`, if there is one. With `isShared`, the bytes are a view of its memory. */
  encode(message: Written, writer?: object): { finish(isShared?: boolean): Uint8Array }
  /** Throws if the bytes are invalid. */
  decode(bytes: Uint8Array): Read
}

/** A method, with the types of its messages for encoding and decoding. */
export interface Method<RequestInit, Request, ResponseInit, Response> {
  readonly path: string
  readonly originalName: string
  readonly requestStream: boolean
  readonly responseStream: boolean
  readonly requestSerialize: (message: RequestInit) => Buffer
  readonly requestDeserialize: (bytes: Buffer) => Request
  readonly responseSerialize: (message: ResponseInit) => Buffer
  readonly responseDeserialize: (bytes: Buffer) => Response
}

export function defineMethod<RequestInit, Request, ResponseInit, Response>(of: {
  readonly path: string
  readonly request: Codec<RequestInit, Request>
  readonly response: Codec<ResponseInit, Response>
  readonly requestStream: boolean
  readonly responseStream: boolean
}): Method<RequestInit, Request, ResponseInit, Response> {
  const { path, request, response, requestStream, responseStream } = of
  return {
    path,
    originalName: path.slice(path.lastIndexOf('/') + 1),
    requestStream,
    responseStream,
    requestSerialize: (message) => serialize(request, message),
    requestDeserialize: (bytes) => request.decode(bytes),
    responseSerialize: (message) => serialize(response, message),
    responseDeserialize: (bytes) => response.decode(bytes),
  }
}

/** In Node the writer returns a Buffer. A message is sent and dropped, so it needs no copy. */
function serialize<Written>(codec: Codec<Written, unknown>, message: Written): Buffer {
  return codec.encode(message).finish(true) as Buffer
}
