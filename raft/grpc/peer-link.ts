// The outgoing stream to one other voter: opened when there is something to send, and again after
// it breaks. Queues little and drops the rest, as late messages are outdated. Before connecting it
// probes the port and reports when the connection is refused, so that a process that has died is
// noticed at once.

import type { ChannelCredentials, Client, ClientDuplexStream, ServiceError } from '@grpc/grpc-js'
import { backoffMs } from '@samsa/base/backoff'
import type { Address } from '@samsa/proto/address'
import { openBidiStream } from '@samsa/proto/grpc/calls'
import {
  type HelloInit,
  type PeerMessageInit,
  Raft,
  type Welcome,
} from '@samsa/proto/grpc/gen/raft'
import { grpcJs } from '@samsa/proto/grpc/grpc-js'
import { channelOptions } from '@samsa/proto/grpc/options'
import { status as statusCode } from '@samsa/proto/grpc/status-codes'
import type { RaftClock } from '../driver/clock.ts'
import { probe } from './probe.ts'

/** Limits of the queue while the stream is connecting or slow; further messages are dropped. */
const waitingMessagesMax = 512
const waitingBytesMax = 16 * 1024 * 1024

const noResponse = 'it does not answer'

const probeTimeoutMs = 500
const openTimeoutMs = 1_000
/**
 * Delay between connection attempts, doubled each time. A dead peer costs two connections a second.
 */
const retryMinMs = 25
const retryMaxMs = 500

export interface PeerLinkSetup {
  readonly clock: RaftClock
  readonly credentials: () => ChannelCredentials
  /** Tried one after another until one reaches the peer. */
  addresses(): readonly Address[]
  hello(): HelloInit
  /** The peer's address refuses connections: its process is not running. */
  onDown(): void
  /** The peer refused this voter. */
  onRefused(reason: string): void
  /** An attempt to connect has ended: with the reason if it failed otherwise than by a refusal. */
  onAttempt(address: Address, failure: string | null): void
}

interface Waiting {
  readonly message: PeerMessageInit
  readonly bytes: number
}

type Stream = ClientDuplexStream<PeerMessageInit, Welcome>
type State = 'idle' | 'dialing' | 'opening' | 'open' | 'closed'

export class PeerLink {
  readonly #setup: PeerLinkSetup
  #state: State = 'idle'
  #client: Client | null = null
  #stream: Stream | null = null
  #waiting: Waiting[] = []
  #waitingBytes = 0
  #retries = 0
  #retryAtMs = Number.NEGATIVE_INFINITY
  #isSuspected = false
  /** Number of failed attempts; selects the next address to try. */
  #addressIndex = 0
  /** The address where the peer was last reached. */
  #reached: Address | null = null
  #cancelTimeout: () => void = () => undefined

  constructor(setup: PeerLinkSetup) {
    this.#setup = setup
  }

  send(message: PeerMessageInit, bytes: number): void {
    if (this.#state === 'idle') this.connect()
    if (this.#state === 'idle' || this.#state === 'closed') return
    if (this.#waitingBytes + bytes > waitingBytesMax) return
    if (this.#state === 'open') return this.#write({ message, bytes })
    if (this.#waiting.length >= waitingMessagesMax) return
    this.#waiting.push({ message, bytes })
    this.#waitingBytes += bytes
  }

  /** Opens the stream, unless the delay after the last attempt is still running. */
  connect(): void {
    if (this.#state !== 'idle' || this.#setup.clock.nowMs() < this.#retryAtMs) return
    void this.#connectNext()
  }

  /** Another connection to the peer broke: check whether its process is still running. */
  suspect(): void {
    if (this.#state === 'idle') void this.#connectNext()
    else if (this.#state === 'opening') this.#isSuspected = true
    else if (this.#state === 'open' && this.#reached !== null) {
      void probe(this.#reached, probeTimeoutMs).then((result) => {
        if (result === 'refused' && this.#state !== 'closed') this.#setup.onDown()
      })
    }
  }

  /** Never rejects, as `probe` does not. */
  async #connectNext(): Promise<void> {
    const addresses = this.#setup.addresses()
    const address = addresses[this.#addressIndex % addresses.length]
    if (address === undefined) return this.#failed()
    this.#state = 'dialing'
    const result = await probe(address, probeTimeoutMs)
    if (this.#state !== 'dialing') return
    if (result === 'listens') return this.#open(address)
    this.#failed()
    this.#setup.onAttempt(address, result === 'refused' ? 'nothing listens there' : noResponse)
    // A refusal at an address where the peer never was says nothing about the peer.
    const isItsOwn = addresses.length === 1 || isSame(address, this.#reached)
    if (result === 'refused' && isItsOwn) this.#setup.onDown()
  }

  #failed(): void {
    this.#state = 'idle'
    this.#addressIndex++
    this.#drop()
    this.#retryAtMs =
      this.#setup.clock.nowMs() + backoffMs(this.#retries++, [retryMinMs, retryMaxMs])
  }

  #drop(): void {
    this.#waiting = []
    this.#waitingBytes = 0
  }

  #open(address: Address): void {
    const { host, port } = address
    const { credentials, clock } = this.#setup
    const target = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
    this.#state = 'opening'
    this.#isSuspected = false
    this.#client = new (grpcJs().Client)(target, credentials(), channelOptions)
    const stream = openBidiStream(this.#client, Raft.exchange)
    this.#stream = stream
    stream.on('data', () => this.#opened(stream, address))
    stream.on('error', (error: ServiceError) => this.#onStreamError(stream, address, error))
    stream.on('end', () => this.#onStreamError(stream, address, null))
    this.#cancelTimeout = clock.after(openTimeoutMs, () =>
      this.#onStreamError(stream, address, null),
    )
    stream.write({ hello: this.#setup.hello() })
  }

  #opened(stream: Stream, address: Address): void {
    if (stream !== this.#stream || this.#state !== 'opening') return
    this.#cancelTimeout()
    this.#state = 'open'
    this.#reached = address
    this.#setup.onAttempt(address, null)
    this.#retries = 0
    const waiting = this.#waiting
    this.#drop()
    for (const each of waiting) this.#write(each)
  }

  #write({ message, bytes }: Waiting): void {
    const stream = this.#stream
    if (stream === null || stream.writableLength >= waitingMessagesMax) return
    this.#waitingBytes += bytes
    stream.write(message, () => {
      if (stream === this.#stream) this.#waitingBytes -= bytes
    })
  }

  #onStreamError(stream: Stream, address: Address, error: ServiceError | null): void {
    if (stream !== this.#stream) return
    const wasThere = this.#state === 'open' || this.#isSuspected
    this.#disconnect()
    if (this.#state === 'closed') return
    const code: number | undefined = error?.code
    const isRefused = error !== null && code === statusCode.FAILED_PRECONDITION
    if (isRefused) {
      this.#retries = Infinity
      this.#setup.onRefused(error.details)
    } else {
      this.#setup.onAttempt(address, error?.message ?? noResponse)
    }
    this.#failed()
    if (!wasThere || isRefused) return
    // Try the same address again: the peer is back soon, or the probe finds that its process has
    // ended.
    this.#addressIndex--
    void this.#connectNext()
  }

  #disconnect(): void {
    this.#cancelTimeout()
    const stream = this.#stream
    this.#stream = null
    stream?.cancel()
    this.#client?.close()
    this.#client = null
  }

  /** Messages already written are still sent, as far as the peer accepts them within that time. */
  async close(withinMs: number): Promise<void> {
    const stream = this.#stream
    const wasOpen = this.#state === 'open'
    this.#state = 'closed'
    this.#drop()
    if (stream !== null && wasOpen) {
      await new Promise<void>((resolve) => {
        const cancel = this.#setup.clock.after(withinMs, resolve)
        stream.once('status', () => {
          cancel()
          resolve()
        })
        stream.end()
      })
    }
    this.#disconnect()
  }
}

function isSame(a: Address, b: Address | null): boolean {
  return b !== null && a.host === b.host && a.port === b.port
}
