// One end of a connection between two nodes, or of a node with itself: a link for each service, and
// the calls that wait for responses. A carrier takes the envelopes to the other end.

import type { Logger } from '@samsa/base/logger'
import { errorByCode } from '@samsa/proto/kafka/errors'
import type { Timers } from '../../runtime/clock.ts'
import { BrokerError, errorCodeOf } from '../../runtime/errors.ts'
import { InFlightMap } from '../../runtime/in-flight-map.ts'
import { callTimeoutMs, waitingBytesMax } from './limits.ts'
import type { Link, Payload, Service } from './service.ts'
import type { Shape } from './shapes.ts'

export type AnyLink = Link<Payload, Payload, Payload>
export type AnyService = Service<Payload, Payload, Payload>

type Part = 'message' | 'request' | 'response'

export interface Served {
  readonly declaration: Readonly<Record<Part, Pick<Shape<unknown>, 'mismatch'>>>
  readonly service: AnyService
}

/** See gateway.proto. */
export interface Envelope {
  readonly service: string
  readonly callId: number
  readonly errorCode: number
  readonly payload: Payload
}

export interface Carrier {
  readonly hasRoom: boolean
  /** It passes the sender's own objects, which need no check. */
  readonly isWithinNode?: boolean
  /** Calls nothing of the connection before it returns. */
  post(envelope: Envelope): void
  close(): void
}

export interface ConnectionOptions {
  readonly nodeId: number
  readonly isOutgoing: boolean
  readonly services: ReadonlyMap<string, Served>
  readonly loadService: (name: string) => Promise<unknown>
  readonly timers: Timers
  readonly logger: Logger
}

export class Connection {
  readonly #options: ConnectionOptions
  readonly #carrier: Carrier
  readonly #links = new Map<string, AnyLink>()
  readonly #calls = new InFlightMap<number, (response: Payload | BrokerError) => void>()
  #lastCallId = 0
  /** What has arrived while a service is being loaded. */
  #waiting: { readonly envelopes: Envelope[]; bytes: number } | null = null
  #isLost = false

  constructor(options: ConnectionOptions, carrier: Carrier) {
    this.#options = options
    this.#carrier = carrier
  }

  get isLost(): boolean {
    return this.#isLost
  }

  link(service: string): AnyLink {
    return this.#links.get(service) ?? this.#open(service)
  }

  #open(service: string): AnyLink {
    const { nodeId, isOutgoing, services } = this.#options
    const [isLost, carrier] = [() => this.#isLost, this.#carrier]
    const link: AnyLink = {
      nodeId,
      isOutgoing,
      get isLost() {
        return isLost()
      },
      get hasRoom() {
        return carrier.hasRoom && !isLost()
      },
      send: (payload) => this.#post({ service, callId: 0, errorCode: 0, payload }),
      call: (payload, timeoutMs = callTimeoutMs) => this.#call(service, payload, timeoutMs),
    }
    this.#links.set(service, link)
    services.get(service)?.service.onOpened?.(link)
    return link
  }

  #post(envelope: Envelope): void {
    if (!this.#isLost) this.#carrier.post(envelope)
  }

  #call(service: string, payload: Payload, timeoutMs: number): Promise<Payload> {
    const { nodeId, timers } = this.#options
    if (this.#isLost) return Promise.reject(this.#lostError())
    const callId = ++this.#lastCallId
    return new Promise((resolve, reject) => {
      this.#post({ service, callId, errorCode: 0, payload })
      const end = (response: Payload | BrokerError) => {
        timer.cancel()
        this.#calls.delete(callId)
        if (response instanceof BrokerError) reject(response)
        else resolve(response)
      }
      const timer = timers.schedule(timeoutMs, () =>
        end(new BrokerError('REQUEST_TIMED_OUT', `node ${nodeId} does not answer`)),
      )
      this.#calls.set(callId, end)
    })
  }

  #lostError(): BrokerError {
    return new BrokerError('NETWORK_EXCEPTION', `no connection to node ${this.#options.nodeId}`)
  }

  receive(envelope: Envelope, sizeBytes = 0): void {
    if (this.#isLost) return
    const served = this.#options.services.get(envelope.service)
    if (served === undefined || this.#waiting !== null) return this.#wait(envelope, sizeBytes)
    const { callId, payload } = envelope
    try {
      const link = this.link(envelope.service)
      if (callId === 0) {
        this.#check(served, 'message', payload)
        served.service.onMessage?.(link, payload)
      } else if (callId < 0) this.#calls.get(-callId)?.(this.#responseIn(served, envelope))
      // Never rejects.
      else void this.#respond(served, link, envelope)
    } catch (error) {
      this.#fail(envelope.service, error)
    }
  }

  #check({ declaration }: Served, part: Part, payload: Payload): void {
    if (this.#carrier.isWithinNode) return
    const path = declaration[part].mismatch(payload)
    if (path !== null) throw new Error(`${part}${path} is missing, or is not of its declared type`)
  }

  #responseIn(served: Served, { service, errorCode, payload }: Envelope): Payload | BrokerError {
    if (errorCode !== 0) {
      return new BrokerError(errorByCode(errorCode).name, (payload as { message: string }).message)
    }
    try {
      this.#check(served, 'response', payload)
      return payload
    } catch (error) {
      this.#report(service, error)
      return new BrokerError('UNKNOWN_SERVER_ERROR', String(error))
    }
  }

  async #respond(served: Served, link: AnyLink, call: Envelope): Promise<void> {
    const [service, callId] = [call.service, -call.callId]
    try {
      if (served.service.onCall === undefined) throw new Error('the service takes no calls')
      this.#check(served, 'request', call.payload)
      const payload = await served.service.onCall(link, call.payload)
      this.#post({ service, callId, errorCode: 0, payload })
    } catch (error) {
      if (!(error instanceof BrokerError)) this.#report(service, error)
      const payload: object = { message: error instanceof Error ? error.message : String(error) }
      this.#post({ service, callId, errorCode: errorCodeOf(error), payload })
    }
  }

  #wait(envelope: Envelope, sizeBytes: number): void {
    const { service } = envelope
    if (this.#waiting === null) this.#load(service).catch((error) => this.#fail(service, error))
    this.#waiting ??= { envelopes: [], bytes: 0 }
    this.#waiting.envelopes.push(envelope)
    this.#waiting.bytes += sizeBytes
    if (this.#waiting.bytes > waitingBytesMax) this.lose()
  }

  async #load(service: string): Promise<void> {
    await this.#options.loadService(service)
    if (!this.#options.services.has(service)) throw new Error('this node has no such service')
    const envelopes = this.#waiting?.envelopes ?? []
    this.#waiting = null
    for (const envelope of envelopes) this.receive(envelope)
  }

  #fail(service: string, error: unknown): void {
    if (!this.#isLost) this.#report(service, error)
    this.lose()
  }

  #report(service: string, error: unknown): void {
    const { logger, nodeId: peer } = this.#options
    logger.error({ peer, service, error }, 'a message from a node could not be handled')
  }

  onRoom(): void {
    // The first may take all the room, so services take turns.
    const [first] = this.#links
    if (first !== undefined && this.#links.delete(first[0])) this.#links.set(...first)
    for (const [name, link] of this.#links) this.#options.services.get(name)?.service.onRoom?.(link)
  }

  /** Idempotent. */
  lose(): void {
    if (this.#isLost) return
    this.#isLost = true
    this.#waiting = null
    this.#carrier.close()
    for (const end of this.#calls.values()) end(this.#lostError())
    for (const [name, link] of this.#links) this.#options.services.get(name)?.service.onLost?.(link)
  }
}
