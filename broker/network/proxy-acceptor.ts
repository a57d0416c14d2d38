// Takes the PROXY header off the connections of one listener, and counts how that ends. A header
// can name any address, so nothing is read from an address that is not trusted.

import type { Socket } from 'node:net'
import { callerHost } from '../runtime/address.ts'
import type { Timers } from '../runtime/clock.ts'
import { proxyHeaderMaxMs } from './limits.ts'
import { type Origin, ProxyHeaderError, readProxyHeader } from './proxy-header.ts'

export interface ProxyAcceptorOptions {
  readonly isTrusted: (host: string) => boolean
  readonly timers: Timers
}

export type ProxyOutcome =
  /** `local`: the header names no client, so the origin is the balancer. */
  | { readonly type: 'client' | 'local'; readonly origin: Origin }
  /** It ended before its first byte, as simple health checks do. */
  | { readonly type: 'empty' }
  | { readonly type: 'untrusted' | 'invalid' | 'late'; readonly reason: string }

const reasons = {
  untrusted: 'the address is not in samsa.proxy.protocol.trusted.addresses',
  late: `no PROXY header has arrived within ${proxyHeaderMaxMs} ms`,
  cut: 'the connection ended within its PROXY header',
}

export class ProxyAcceptor {
  readonly totals: Record<ProxyOutcome['type'], number> = {
    client: 0,
    local: 0,
    empty: 0,
    untrusted: 0,
    invalid: 0,
    late: 0,
  }
  readonly #options: ProxyAcceptorOptions

  constructor(options: ProxyAcceptorOptions) {
    this.#options = options
  }

  /**
   * Calls `onOutcome` once for an accepted, unread connection, perhaps at once. With an origin, the
   * socket is paused and keeps what followed the header; without, it is destroyed.
   */
  accept(socket: Socket, onOutcome: (outcome: ProxyOutcome) => void): void {
    const complete = (outcome: ProxyOutcome) => {
      this.totals[outcome.type]++
      if (!('origin' in outcome)) socket.destroy()
      onOutcome(outcome)
    }
    const host = callerHost(socket)
    // A connection that was reset before it was accepted has no address.
    if (host === '') complete({ type: 'empty' })
    else if (!this.#options.isTrusted(host))
      complete({ type: 'untrusted', reason: reasons.untrusted })
    else this.#read(socket, { host, port: socket.remotePort ?? 0 }, complete)
  }

  #read(socket: Socket, own: Origin, complete: (outcome: ProxyOutcome) => void): void {
    let received: Buffer = Buffer.alloc(0)
    const finish = (outcome: ProxyOutcome, rest?: Buffer) => {
      deadline.cancel()
      socket.pause().off('data', onData).off('close', onClose)
      if (rest !== undefined && rest.length > 0) socket.unshift(rest)
      complete(outcome)
    }
    const onData = (bytes: Buffer) => {
      received = received.length === 0 ? bytes : Buffer.concat([received, bytes])
      const header = headerOrError(received)
      if (header === null) return
      if (header instanceof Error) return finish({ type: 'invalid', reason: header.message })
      const type = header.origin === null ? 'local' : 'client'
      finish({ type, origin: header.origin ?? own }, received.subarray(header.bytes))
    }
    const onClose = () =>
      finish(received.length === 0 ? { type: 'empty' } : { type: 'invalid', reason: reasons.cut })
    const deadline = this.#options.timers.schedule(proxyHeaderMaxMs, () =>
      finish({ type: 'late', reason: reasons.late }),
    )
    socket.on('error', ignore).on('close', onClose).on('data', onData).resume()
  }
}

function headerOrError(received: Buffer) {
  try {
    return readProxyHeader(received)
  } catch (error) {
    if (error instanceof ProxyHeaderError) return error
    throw error
  }
}

/** The close event follows, and tells all that matters. */
function ignore(): void {}
