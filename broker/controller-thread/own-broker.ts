// Serves the broker of this process from the controller's thread, over a port between the two
// threads. Owns the open calls on the controller's side.

import type { MessagePort } from 'node:worker_threads'
import {
  CallRefused,
  type ControllerService,
  controllerServiceMethods,
} from '@samsa/controller/service/controller-service'
import { status } from '@samsa/proto/grpc/status-codes'
import {
  asBuffer,
  type CallFailure,
  type FromController,
  ownBytes,
  type ToController,
} from './call-messages.ts'

/**
 * Limit of unacknowledged bytes in the broker's metadata stream (`follow`); as much again may
 * briefly be in the port's queue.
 */
const inFlightBytesMax = 1024 * 1024

/** The methods of the controller's service that the broker calls. */
export type CalledService = Pick<ControllerService, CalledMethods>
type CalledMethods = 'call' | 'openSession' | 'follow'

interface OpenCall {
  take?(bytes: Buffer): void
  /** The broker has acknowledged further bytes. */
  taken?(byteCount: number): void
  /** The broker has ended or cancelled the call. */
  ended(): void
}

const { ask, session, follow } = controllerServiceMethods

export class OwnBroker {
  readonly #port: MessagePort
  readonly #service: CalledService
  readonly #calls = new Map<number, OpenCall>()

  constructor(port: MessagePort, service: CalledService) {
    this.#port = port
    this.#service = service
    port.on('message', (message: ToController) => this.#take(message))
    port.on('close', () => this.#leaveAll())
  }

  /** Ends all calls, like a server that closes. */
  close(): void {
    for (const id of this.#calls.keys()) this.#end(id, null)
    this.#port.close()
  }

  #take(message: ToController): void {
    const { id } = message
    const call = this.#calls.get(id)
    switch (message.type) {
      case 'call':
        return this.#open(id, message)
      case 'message':
        return call?.take?.(asBuffer(message.bytes))
      case 'taken':
        return call?.taken?.(message.byteCount)
      case 'end':
        return this.#end(id, null)
      case 'cancel':
        this.#calls.delete(id)
        return call?.ended()
      default:
        return undefined
    }
  }

  #open(id: number, { method, bytes }: ToController & { type: 'call' }): void {
    switch (method) {
      case 'call':
        return void this.#call(id, asBuffer(bytes))
      case 'session':
        return this.#session(id)
      case 'follow':
        return this.#follow(id, asBuffer(bytes))
      default:
        return undefined
    }
  }

  async #call(id: number, bytes: Buffer): Promise<void> {
    const response = await this.#service.call(ask.requestDeserialize(bytes))
    this.#send(id, ask.responseSerialize(response))
  }

  #session(id: number): void {
    const stream = {
      send: (response: Parameters<typeof session.responseSerialize>[0]) =>
        this.#send(id, session.responseSerialize(response)),
      end: () => this.#end(id, null),
    }
    const opened = this.#service.openSession(stream, (error) => this.#end(id, failureOf(error)))
    this.#calls.set(id, {
      take: (bytes) => opened.take(session.requestDeserialize(bytes)),
      ended: opened.ended,
    })
  }

  #follow(id: number, bytes: Buffer): void {
    let inFlightBytes = 0
    const send = (update: Buffer) => {
      inFlightBytes += update.length
      this.#send(id, update)
      return inFlightBytes < inFlightBytesMax
    }
    try {
      const following = this.#service.follow(follow.requestDeserialize(bytes), send)
      this.#calls.set(id, {
        taken: (byteCount) => {
          const isBlocked = inFlightBytes >= inFlightBytesMax
          inFlightBytes -= byteCount
          if (isBlocked && inFlightBytes < inFlightBytesMax) following.drained()
        },
        ended: () => following.stop(),
      })
    } catch (error) {
      this.#end(id, failureOf(error))
    }
  }

  #send(id: number, bytes: Uint8Array): void {
    this.#post({ type: 'message', id, bytes: ownBytes(bytes) })
  }

  #end(id: number, failure: CallFailure | null): void {
    const call = this.#calls.get(id)
    this.#calls.delete(id)
    this.#post({ type: 'end', id, failure })
    call?.ended()
  }

  #post(message: FromController): void {
    this.#port.postMessage(message)
  }

  #leaveAll(): void {
    for (const call of this.#calls.values()) call.ended()
    this.#calls.clear()
  }
}

function failureOf(error: unknown): CallFailure {
  if (error instanceof CallRefused) return { code: error.code, details: error.details }
  return { code: status.INTERNAL, details: error instanceof Error ? error.message : String(error) }
}
