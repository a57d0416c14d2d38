// Both ends of a call of Carry. Like replication they run without grpc-js (direct-grpc/), whose
// servers take only 64 KiB for each round trip. grpc-js serves what a proxy has passed on.

import type { Socket } from 'node:net'
import type { Address } from '@samsa/proto/address'
import { type Frame, Gateway, type GatewayHandlers } from '@samsa/proto/grpc/gen/gateway'
import { messageBytesMax } from '@samsa/proto/grpc/options'
import type { Timers } from '../../runtime/clock.ts'
import { openingFrames } from '../direct-grpc/call-protocol.ts'
import { CallSocket } from '../direct-grpc/call-socket.ts'
import { clientPreface, directMethods } from '../direct-grpc/frames.ts'
import { recognizeCall, responseHeaders } from '../direct-grpc/incoming-call.ts'
import { DirectCall, type OutgoingCallOptions } from '../direct-grpc/outgoing-call.ts'
import type { GrpcServer, PeerCall } from '../grpc-server.ts'
import type { Stream, StreamEvents } from './frames.ts'
import { frameBytes } from './limits.ts'
import type { NodeGateway } from './node-gateway.ts'

const limits = { bufferBytes: 256 * 1024, frameBytesMax: 2 * frameBytes, messageBytesMax }
const serverOpening = openingFrames(limits, directMethods.gateway)
const opening = Buffer.concat([clientPreface, serverOpening])
const carry = { ...Gateway.carry, limits, opening, peer: 'node' }

export function openStream(
  address: Address,
  options: OutgoingCallOptions,
  events: StreamEvents,
): Stream {
  return new DirectCall(carry, address, options)
    .on('data', (frame) => events.onFrame(frame))
    .on('error', (error) => events.onEnd(error.message))
}

export function serveStreams(
  server: GrpcServer,
  gateway: NodeGateway,
  timers: Timers,
  isTolerated: (nodeId: number) => boolean,
): void {
  const accept = (caller: PeerCall, stream: Stream) =>
    gateway.accept(stream, (nodeId) => server.isNode(caller, nodeId))
  const handlers: GatewayHandlers = {
    carry: (call) => {
      const events = accept(call, {
        write: (frame, onSent) => call.writable && call.write(frame, onSent),
        cancel: () => call.end(),
      })
      call.on('data', (frame: Frame) => events.onFrame(frame))
      for (const end of ['error', 'end', 'cancelled']) call.on(end, () => events.onEnd(end))
    },
  }
  server.add(Gateway, handlers)
  const serve = (socket: Socket) => {
    const peer = `${socket.remoteAddress}:${socket.remotePort}`
    const stream: Stream = {
      write: (frame, onSent) => call.write([carry.responseSerialize(frame)], onSent),
      cancel: () => call.destroy(),
    }
    const events = accept({ getPeer: () => peer }, stream)
    let fromId = -1
    const call: CallSocket<Frame> = new CallSocket(socket, {
      limits,
      timers,
      opening: serverOpening,
      responseHeaders,
      decode: carry.requestDeserialize,
      isTolerated: () => isTolerated(fromId),
      onMessage: (frame) => {
        if (fromId < 0) fromId = frame.hello?.fromId ?? -1
        events.onFrame(frame)
      },
      onEnd: () => {
        socket.destroy()
        events.onEnd('the call has ended')
      },
    })
    call.startReading()
  }
  server.addDirect((socket, giveBack) =>
    recognizeCall(socket, timers, (isOurs) => (isOurs ? serve(socket) : giveBack()), opening),
  )
}
