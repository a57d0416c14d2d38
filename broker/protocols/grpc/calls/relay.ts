// Passes calls on to other brokers, as bytes and with the verified caller. The other broker checks
// rights and quotas as for a client of its own. It takes such calls only from nodes, on its port
// for nodes. One message is in flight in each direction, so a slow end slows the other.

import type { Client, StatusObject } from '@grpc/grpc-js'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import type { Method } from '@samsa/proto/grpc/service'
import { status } from '@samsa/proto/grpc/status-codes'
import { hasFailure, StorageError, statusOf } from '../failure.ts'
import { peerTimeoutMs } from '../limits.ts'
import type { Identity } from './caller.ts'
import type { Wire } from './wire.ts'

/** Its messages are those of the method that `relayedKey` names. */
export const relayPath = '/samsa.relay.v1.Relay/Call'
/** Metadata key of a Relayed, as JSON. */
const relayedKey = 'samsa-relayed-bin'

export interface Relayed {
  readonly path: string
  readonly identity: Identity
}

/** Null if the metadata is not that of a relayed call. */
export function relayedOf(wire: Wire): Relayed | null {
  try {
    const { path, identity } = JSON.parse(wire.header(relayedKey)) as Relayed
    const texts = [path, identity.principal, identity.host, identity.listener]
    const isValid = [...texts, identity.clientId ?? ''].every((text) => typeof text === 'string')
    return isValid ? { path, identity } : null
  } catch {
    return null
  }
}

function metadataOf(relayed: Relayed) {
  const metadata = new (grpcJs().Metadata)()
  metadata.set(relayedKey, Buffer.from(JSON.stringify(relayed)))
  return metadata
}

export class Relay {
  readonly #clientOf: (nodeId: number) => Client

  /** `clientOf` throws if that broker has no address. */
  constructor(clientOf: (nodeId: number) => Client) {
    this.#clientOf = clientOf
  }

  /** Joins the wire to a call at that broker, until either ends. Never rejects. */
  async pass(
    wire: Wire,
    { nodeId, bytesMax, ...relayed }: Relayed & { nodeId: number; bytesMax: number },
  ): Promise<void> {
    let call: ReturnType<ReturnType<Client['getChannel']>['createCall']>
    try {
      const channel = this.#clientOf(nodeId).getChannel()
      call = channel.createCall(relayPath, Number.POSITIVE_INFINITY, null, null, null)
    } catch (error) {
      return wire.end(statusOf(unreachable(nodeId, error)))
    }
    call.start(metadataOf(relayed), {
      onReceiveMetadata: () => undefined,
      onReceiveMessage: (message: Buffer) => wire.write(message, () => call.startRead()),
      onReceiveStatus: (ending) => wire.end(statusFor(nodeId, ending)),
    })
    call.startRead()
    const { signal } = wire
    let onSent = () => {}
    const cancel = () => {
      call.cancelWithStatus(grpcJs().status.CANCELLED, 'the client has gone')
      onSent()
    }
    signal.addEventListener('abort', cancel, { once: true })
    try {
      for (;;) {
        const message = await wire.read(bytesMax)
        if (signal.aborted) return
        if (message === null) return call.halfClose()
        await new Promise<void>((resolve) => {
          onSent = resolve
          call.sendMessageWithContext({ callback: () => resolve() }, message)
        })
      }
    } catch (error) {
      wire.end(statusOf(error))
    }
  }

  /** Makes a unary call at another broker on the caller's behalf. Rejects with grpc-js's error. */
  ask<RequestInit, Response>(
    method: Method<RequestInit, unknown, never, Response>,
    request: RequestInit,
    { nodeId, identity, signal }: { nodeId: number; identity: Identity; signal: AbortSignal },
  ): Promise<Response> {
    const { path, requestSerialize, responseDeserialize } = method
    const metadata = metadataOf({ path, identity: { ...identity, isPassedOn: true } })
    return new Promise((resolve, reject) => {
      const call = this.#clientOf(nodeId).makeUnaryRequest(
        relayPath,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        { deadline: Date.now() + peerTimeoutMs },
        (error, response) => {
          signal.removeEventListener('abort', cancel)
          if (response === undefined) reject(error ?? new Error('no response'))
          else resolve(response)
        },
      )
      const cancel = () => call.cancel()
      signal.addEventListener('abort', cancel, { once: true })
    })
  }
}

/** The other broker's own status is passed on; that of the connection to it is not the client's. */
function statusFor(nodeId: number, ending: StatusObject): StatusObject | null {
  const code: number = ending.code
  if (code === status.OK) return null
  return hasFailure(ending) ? ending : statusOf(unreachable(nodeId, ending))
}

/** Retriable, and the request may have been carried out. */
function unreachable(nodeId: number, cause: unknown): StorageError {
  const text = `the call was relayed to broker ${nodeId}, which does not answer`
  return new StorageError('NETWORK_EXCEPTION', text, { cause })
}
