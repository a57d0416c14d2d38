// Finds out what listens at an address where gRPC has failed. Sends no credentials.

import { connect, isIP, type Socket } from 'node:net'
import { type ConnectionOptions, connect as connectTls } from 'node:tls'
import { setTimeout } from '@samsa/base/timers'
import type { Address } from '@samsa/proto/address'
import { apiVersionsRequest, apiVersionsResponse } from '@samsa/proto/kafka/api-versions'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import { kafkaProbeTimeoutMs } from './limits.ts'

export interface KafkaPort {
  /** Null for Kafka itself, and for Samsa up to 0.4. */
  readonly grpc: {
    readonly clusterId: string
    readonly ports: readonly { readonly port: number; readonly securityProtocol: string }[]
  } | null
}

/** ApiVersions without a client id, which a broker answers before any log-in. */
const version = 3
const correlationId = '53616d73'
const header = Buffer.from(`00120003${correlationId}ffff00`, 'hex')
const responseBytesMax = 64 * 1024

/** Null if the address does not speak the Kafka protocol, by TLS with these options or without. */
export async function askKafkaPort(
  address: string,
  tls: ConnectionOptions | null,
): Promise<KafkaPort | null> {
  const target = targetOf(address)
  if (target === null) return null
  const secured = tls && (await ask(connectTls(secure(target, tls))))
  return secured ?? (await ask(connect(target)))
}

function ask(socket: Socket): Promise<KafkaPort | null> {
  return probe<KafkaPort | null>(socket, null, (resolve) => {
    let received = Buffer.alloc(0)
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      if (received.length < 8) return
      const sizeBytes = received.readUInt32BE(0)
      if (received.toString('hex', 4, 8) !== correlationId || sizeBytes > responseBytesMax) {
        resolve(null)
      } else if (received.length >= 4 + sizeBytes) resolve({ grpc: grpcIn(received.subarray(8)) })
    })
    socket.write(request())
  })
}

function request(): Buffer {
  const writer = new Writer()
  const software = { clientSoftwareName: 'samsa-client', clientSoftwareVersion: 'probe' }
  apiVersionsRequest.encode(writer, { ...software, samsaGrpc: true }, version)
  const frame = Buffer.concat([Buffer.alloc(4), header, writer.toBuffer()])
  frame.writeUInt32BE(frame.length - 4)
  return frame
}

function grpcIn(response: Buffer): KafkaPort['grpc'] {
  try {
    return apiVersionsResponse.decode(new Reader(response), version).samsaGrpc
  } catch {
    // A broker that lacks this version answers in another.
    return null
  }
}

/** Whether the server begins a TLS handshake. Its certificate is refused or unused. */
export async function speaksTls(address: string): Promise<boolean> {
  const target = targetOf(address)
  if (target === null) return false
  const socket = connectTls(secure(target, {}))
  return await probe(socket, false, (resolve) => socket.once('keylog', () => resolve(true)))
}

/** Whether the server answers the opening of HTTP/2 in HTTP/1, and so cannot serve gRPC. */
export async function speaksOnlyHttp1(address: string, tls: ConnectionOptions | null) {
  const target = targetOf(address)
  if (target === null) return false
  const socket: Socket = tls
    ? connectTls(secure(target, { ...tls, ALPNProtocols: ['h2', 'http/1.1'] }))
    : connect(target)
  return await probe(socket, false, (resolve) => {
    socket.once('data', (chunk: Buffer) => resolve(chunk.toString('latin1', 0, 7) === 'HTTP/1.'))
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  })
}

/** Closes the socket at the result, which is `otherwise` if the connection ends or stays silent. */
async function probe<T>(
  socket: Socket,
  otherwise: T,
  listen: (resolve: (result: T) => void) => void,
): Promise<T> {
  const timer = setTimeout(() => socket.destroy(), kafkaProbeTimeoutMs)
  const result = await new Promise<T>((resolve) => {
    socket.on('error', () => resolve(otherwise))
    socket.on('close', () => resolve(otherwise))
    listen(resolve)
  })
  clearTimeout(timer)
  socket.destroy()
  return result
}

/** A proxy may route by the server name. */
function secure(target: Address, { servername = target.host, ...tls }: ConnectionOptions) {
  return { ...target, ...tls, ...(isIP(servername) === 0 && { servername }) }
}

function targetOf(address: string): Address | null {
  const { host, port } = split(address)
  return port > 65_535 ? null : { host: host.replace(/^\[|\]$/g, ''), port }
}

export function split(address: string): { host: string; port: number } {
  const colon = address.lastIndexOf(':')
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) }
}
