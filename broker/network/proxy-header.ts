// Reads the header of HAProxy's PROXY protocol, versions 1 and 2, with which a load balancer begins
// a connection to tell whose it is. Pure. The optional fields of version 2 (TLVs) are skipped.

import { isIPv4, isIPv6 } from 'node:net'
import type { Address } from '@samsa/proto/address'
import { callerHost, plainAddress } from '../runtime/address.ts'
import { proxyHeaderBytesMax } from './limits.ts'

/** The address of a client. */
export interface Origin extends Address {
  /** Where it has connected to, if that was a load balancer. */
  readonly balancer?: Address
}

export interface ProxyHeader {
  /** What follows belongs to the listener's protocol. */
  readonly bytes: number
  /** Null for the balancer's own connections, such as health checks, and for clients without IP. */
  readonly origin: Origin | null
}

export class ProxyHeaderError extends Error {
  override readonly name = 'ProxyHeaderError'
}

const textSignature = Buffer.from('PROXY ')
/** With its line end. */
const textBytesMax = 107
const textForm = /^PROXY TCP([46]) ([\da-fA-F.:]+) ([\da-fA-F.:]+) (0|[1-9]\d*) (0|[1-9]\d*)$/
const portMax = 65_535

const binarySignature = Buffer.from('\r\n\r\n\0\r\nQUIT\n')
/** The signature, version and command, family and transport, and the length of the rest. */
const binaryStartBytes = 16
const commands = { local: 0x20, proxy: 0x21 }
/** By family: unspecified, IPv4, IPv6, Unix. */
const hostBytesOf = [0, 4, 16, 0]
/** Unspecified, stream, datagram. */
const transportMax = 2

/** Null if more bytes are needed. Throws a ProxyHeaderError as soon as they cannot be a header. */
export function readProxyHeader(received: Buffer): ProxyHeader | null {
  if (mayBeginWith(received, binarySignature)) return readBinary(received)
  if (mayBeginWith(received, textSignature)) return readText(received)
  throw new ProxyHeaderError('the connection begins without a PROXY header')
}

function mayBeginWith(received: Buffer, signature: Buffer): boolean {
  return received.subarray(0, signature.length).equals(signature.subarray(0, received.length))
}

function readText(received: Buffer): ProxyHeader | null {
  const end = received.subarray(0, textBytesMax).indexOf('\r\n')
  if (end < 0 && received.length < textBytesMax) return null
  if (end < 0) throw invalid(`has no line end within ${textBytesMax} bytes`)
  const line = received.toString('latin1', 0, end)
  const bytes = end + 2
  if (/^PROXY UNKNOWN( |$)/.test(line)) return { bytes, origin: null }
  const [, family, from = '', to = '', fromPort, toPort] = textForm.exec(line) ?? []
  const isOfFamily = family === '4' ? isIPv4 : isIPv6
  const fits = Math.max(Number(fromPort), Number(toPort)) <= portMax
  if (!fits || !isOfFamily(from) || !isOfFamily(to)) throw invalid('has no valid addresses')
  const balancer = addressOf(to, Number(toPort))
  return { bytes, origin: { ...addressOf(from, Number(fromPort)), balancer } }
}

function readBinary(received: Buffer): ProxyHeader | null {
  if (received.length < binaryStartBytes) return null
  const command = received.readUInt8(12)
  const protocol = received.readUInt8(13)
  const bytes = binaryStartBytes + received.readUInt16BE(14)
  if (command !== commands.local && command !== commands.proxy) {
    throw invalid('has an unknown version or command')
  }
  if (bytes > proxyHeaderBytesMax) throw invalid(`has more than ${proxyHeaderBytesMax} bytes`)
  if (received.length < bytes) return null
  if (command === commands.local) return { bytes, origin: null }
  const hostBytes = hostBytesOf[protocol >> 4]
  const transport = protocol & 0xf
  if (hostBytes === undefined || transport > transportMax) throw invalid('has an unknown family')
  if (hostBytes === 0 || transport === 0) return { bytes, origin: null }
  const body = received.subarray(binaryStartBytes, bytes)
  if (body.length < 2 * (hostBytes + 2)) throw invalid('is too short for its addresses')
  // Both hosts come first, then both ports.
  const address = (index: 0 | 1) => {
    const host = body.subarray(index * hostBytes, (index + 1) * hostBytes)
    const text = hostBytes === 4 ? host.join('.') : host.toString('hex').replace(/.{4}\B/g, '$&:')
    return addressOf(text, body.readUInt16BE(2 * (hostBytes + index)))
  }
  return { bytes, origin: { ...address(0), balancer: address(1) } }
}

/** Spelled as for a direct connection, since ACLs and quotas compare hosts as text. */
function addressOf(host: string, port: number): Address {
  return { host: callerHost({ remoteAddress: plainAddress(host) }), port }
}

function invalid(what: string): ProxyHeaderError {
  return new ProxyHeaderError(`the PROXY header ${what}`)
}
