// The Kafka protocol as far as the naive relay (relay.ts) needs it: frames, the few requests of a
// steady load, and responses in order. It trusts its input.

import type { Socket } from 'node:net'
import { apis } from '@samsa/proto/kafka/apis'
import {
  requestHeader,
  requestHeaderVersion,
  responseHeader,
  responseHeaderVersion,
} from '@samsa/proto/kafka/headers'
import type { Decoded, Encodable } from '@samsa/proto/wire/message'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'

/** Produce and Fetch name topics by id in these versions. */
const versions = {
  produce: 13,
  fetch: 17,
  listOffsets: 8,
  metadata: 12,
  initProducerId: 4,
  createTopics: 7,
  deleteTopics: 6,
}
type Name = keyof typeof versions
const names = new Map<number, Name>(
  Object.keys(versions).map((name) => [apis[name as Name].key, name as Name]),
)
const apiKeys = [...names].map(([apiKey, name]) => ({
  apiKey,
  minVersion: versions[name],
  maxVersion: versions[name],
}))

export type Body<N extends Name> = Decoded<(typeof apis)[N]['request']>
type Handler<In, Out> = (request: In, respond: (response: Out) => void, frame: Buffer) => void
export type Handlers = {
  [N in Name]: Handler<Body<N>, Encodable<(typeof apis)[N]['response']>>
}

/** Passes on the whole frames of each read, with their sizes. */
export function onFrames(socket: Socket, handle: (frames: Buffer[]) => void): void {
  let rest: Buffer = Buffer.alloc(0)
  socket.on('error', () => socket.destroy())
  socket.on('data', (bytes: Buffer) => {
    rest = rest.length === 0 ? bytes : Buffer.concat([rest, bytes])
    const frames: Buffer[] = []
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
      const size = 4 + rest.readInt32BE(0)
      frames.push(rest.subarray(0, size))
      rest = rest.subarray(size)
    }
    if (frames.length > 0) handle(frames)
  })
}

/** Records in the result are parts of `frame`. */
export function take<N extends Name>(name: N, frame: Buffer): Body<N> {
  const { request } = apis[name]
  const reader = new Reader(frame.subarray(4))
  requestHeader.decode(reader, requestHeaderVersion(request, versions[name]))
  return request.decode(reader, versions[name]) as Body<N>
}

export function serve(socket: Socket, handlers: Handlers): void {
  const due: { bytes?: Buffer }[] = []
  onFrames(socket, (frames) => {
    for (const frame of frames) {
      const place: { bytes?: Buffer } = {}
      due.push(place)
      // Clients send no other request than those that ApiVersions lists.
      const name = names.get(frame.readInt16BE(4)) ?? 'apiVersions'
      const respond = (response: unknown) => {
        place.bytes = responseTo(name, frame, response)
        for (; due[0]?.bytes !== undefined; due.shift()) socket.write(due[0].bytes)
      }
      if (name === 'apiVersions') respond({ errorCode: 0, apiKeys })
      else (handlers[name] as Handler<unknown, unknown>)(take(name, frame), respond, frame)
    }
  })
}

function responseTo(name: Name | 'apiVersions', frame: Buffer, response: unknown): Buffer {
  const api = apis[name]
  const version = frame.readInt16BE(6)
  const writer = new Writer()
  writer.int32(0)
  const headerVersion = responseHeaderVersion(api.key, api.response, version)
  responseHeader.encode(writer, { correlationId: frame.readInt32BE(8) }, headerVersion)
  api.response.encode(writer, response as never, version)
  const bytes = writer.toBuffer()
  bytes.writeInt32BE(bytes.length - 4, 0)
  return bytes
}
