// Raw TCP connections to the tested broker, for frames that no client would send.

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'

/**
 * The result of a connection: the start of a response, closed by the broker, or neither before the
 * timeout.
 */
export type Outcome = 'answered' | 'closed' | 'waiting'

/** Sends bytes on a new connection and resets it as soon as the result is known. */
export function sendRaw(port: number, bytes: Buffer, patienceMs: number): Promise<Outcome> {
  return new Promise((resolve) => {
    const socket = open(port)
    const timer = setTimeout(() => finish('waiting'), patienceMs)
    function finish(outcome: Outcome): void {
      clearTimeout(timer)
      // A reset leaves no connection in TIME_WAIT; a hundred thousand would use up all ports.
      socket.resetAndDestroy()
      resolve(outcome)
    }
    socket.once('data', () => finish('answered'))
    socket.once('close', () => finish('closed'))
    socket.on('error', () => {})
    socket.once('connect', () => socket.write(bytes))
  })
}

/**
 * Sends bytes and returns everything received until the broker closes or `size` bytes have arrived.
 */
export function exchangeRaw(port: number, bytes: Buffer, size: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = open(port)
    const received: Buffer[] = []
    const timer = setTimeout(() => {
      socket.resetAndDestroy()
      reject(new Error(`neither an answer nor a close within ${exchangeTimeoutMs} ms`))
    }, exchangeTimeoutMs)
    socket.on('data', (chunk: Buffer) => {
      received.push(chunk)
      if (Buffer.concat(received).length >= size) socket.resetAndDestroy()
    })
    socket.once('close', () => {
      clearTimeout(timer)
      resolve(Buffer.concat(received))
    })
    socket.on('error', () => {})
    socket.once('connect', () => socket.write(bytes))
  })
}

/**
 * Sends a request and returns the size of the response, which may be too large to keep; 0 if the
 * broker closes the connection.
 */
export function responseBytes(port: number, request: Buffer, patienceMs = 60_000): Promise<number> {
  return new Promise((resolve, reject) => {
    const socket = open(port)
    let received = 0
    let size = Number.POSITIVE_INFINITY
    const timer = setTimeout(() => {
      reject(new Error(`no whole answer within ${patienceMs} ms, ${received} bytes of it`))
      socket.resetAndDestroy()
    }, patienceMs)
    socket.on('data', (chunk: Buffer) => {
      if (received === 0) size = 4 + chunk.readInt32BE(0)
      received += chunk.length
      if (received >= size) socket.resetAndDestroy()
    })
    socket.once('close', () => {
      clearTimeout(timer)
      resolve(received >= size ? size : 0)
    })
    socket.on('error', () => {})
    socket.once('connect', () => socket.write(request))
  })
}

/** Opens a connection, sends bytes and keeps it open until the caller destroys it. */
export function openRaw(port: number, bytes: Buffer): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = open(port)
    socket.once('error', reject)
    socket.once('connect', () => {
      socket.write(bytes, () => resolve(socket))
      socket.removeListener('error', reject)
      socket.on('error', () => {})
    })
  })
}

/**
 * The accept backlog is short (50 in Kafka), and a connection that does not fit is retried after a
 * second.
 */
const openedAtOnce = 40

/**
 * Opens many connections that send the same bytes, and keeps them open until the caller destroys
 * them. If a response is expected, waits for it before opening more, as it shows that the
 * connections were accepted.
 */
export async function openMany(
  port: number,
  count: number,
  bytes: Buffer,
  { isRead = true, hasResponse = false }: { isRead?: boolean; hasResponse?: boolean } = {},
): Promise<Socket[]> {
  const sockets: Socket[] = []
  while (sockets.length < count) {
    const next = Math.min(openedAtOnce, count - sockets.length)
    const opened = await Promise.all(Array.from({ length: next }, () => openRaw(port, bytes)))
    // Without a reader, responses fill the kernel's buffers, and then those of the node.
    if (isRead) for (const socket of opened) socket.resume()
    if (hasResponse) await Promise.all(opened.map((socket) => once(socket, 'data')))
    sockets.push(...opened)
  }
  return sockets
}

const exchangeTimeoutMs = 15_000

function open(port: number): Socket {
  return connect({ port, host: '127.0.0.1', noDelay: true })
}
