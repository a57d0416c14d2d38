// Serves a protocol on TCP and in WebSockets on one port, both as streams of bytes: its first byte
// must not be that of GET. The bounds of incoming messages mean nothing.

import { isUtf8 } from 'node:buffer'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { type WebSocket, WebSocketServer } from 'ws'
import type { Timers } from '../runtime/clock.ts'
import { handshakeTimeoutMs } from './limits.ts'
import { joinedIfTiny } from './push-connection.ts'

export interface WebSocketOptions {
  /** By default any. */
  readonly path?: string
  /** The subprotocols, best first. */
  readonly protocols: readonly string[]
  readonly messageBytesMax: number
  /** Without this, each write is one message, of text if it is UTF-8. */
  readonly isBinary: boolean
  readonly timers: Timers
}

export interface WebSocketHandler {
  /** Why the request is forbidden; null if it is not. */
  refusal(headers: IncomingHttpHeaders): string | null
  onOpen(stream: Duplex): Opened
}

interface Opened {
  /** About this much of an incomplete message is in memory. */
  onArriving(bytes: number): void
}

const normalClosure = 1000
/** As from a socket, so that a reader can pause within a large message. */
const pieceBytes = 64 * 1024

export class WebSocketAcceptor {
  readonly #options: WebSocketOptions
  /** An import would also load Node's HTTP client, which takes 5 MB. */
  readonly #http = process.getBuiltinModule('node:http').createServer()
  readonly #upgrades: WebSocketServer
  /** Of the sockets that are not open yet. */
  readonly #handlers = new Map<Duplex, WebSocketHandler>()

  constructor(options: WebSocketOptions) {
    const { path, protocols, messageBytesMax: maxPayload } = options
    this.#options = options
    this.#upgrades = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      autoPong: false,
      path,
      maxPayload,
      handleProtocols: (offered) => protocols.find((one) => offered.has(one)) ?? false,
    })
    this.#http.on('request', ({ socket }) => {
      refuse(socket, '426 Upgrade Required', `open a WebSocket at ${path ?? '/'}`)
    })
    this.#http.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head))
  }

  /** The caller handles the socket's errors. */
  accept(socket: Socket, handler: WebSocketHandler): void {
    const deadline = this.#options.timers.schedule(handshakeTimeoutMs, () => socket.destroy())
    const forget = () => {
      deadline.cancel()
      this.#handlers.delete(socket.off('close', forget))
    }
    const onOpen = (stream: Duplex) => {
      forget()
      return handler.onOpen(stream)
    }
    this.#handlers.set(socket.on('close', forget), { ...handler, onOpen })
    socket.once('data', (first: Buffer): void => {
      socket.pause().unshift(first)
      if (first.toString('latin1', 0, 1) !== 'G') return void onOpen(socket)
      this.#http.emit('connection', socket)
      socket.resume()
    })
    socket.resume()
  }

  drain(): void {
    for (const socket of this.#handlers.keys()) socket.destroy()
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const handler = this.#handlers.get(socket)
    if (handler === undefined) return void socket.destroy()
    const reason = handler.refusal(request.headers)
    if (reason !== null) return refuse(socket, '403 Forbidden', reason)
    this.#upgrades.handleUpgrade(request, socket, head, (webSocket) => {
      let arrivingBytes = 0
      webSocket.on('message', () => {
        arrivingBytes = 0
        opened.onArriving(0)
      })
      socket.prependListener('data', ({ length }: Buffer) => {
        arrivingBytes += length
      })
      socket.on('data', () => {
        // Nothing else limits pings between the parts of a message.
        if (arrivingBytes > 2 * this.#options.messageBytesMax) socket.destroy()
        else opened.onArriving(arrivingBytes)
      })
      const opened = handler.onOpen(streamOf(webSocket, socket, this.#options))
    })
  }
}

function refuse(socket: Duplex, status: string, text: string): void {
  const head = `HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Type: text/plain\r\n\r\n`
  socket.end(`${head}${text}\n`, () => socket.destroy())
}

/** The library's own stream sends only binary messages, and one for each system call. */
function streamOf(webSocket: WebSocket, socket: Duplex, { isBinary }: WebSocketOptions): Duplex {
  // A pause also has to stop a message that is not complete.
  const read = () => (stream.isPaused() ? webSocket.pause() : webSocket.resume())
  const stream: Duplex = new Duplex({
    read,
    writev(writes: { chunk: Buffer }[], done) {
      const chunks = writes.map(({ chunk }) => chunk)
      const messages = isBinary ? joinedIfTiny(chunks) : chunks
      socket.cork()
      for (const [index, chunk] of messages.entries()) {
        // After an error the WebSocket closes; what it has received is still to be read.
        const onSent = index === messages.length - 1 ? () => done() : undefined
        webSocket.send(chunk, { binary: isBinary || !isUtf8(chunk) }, onSent)
      }
      socket.uncork()
    },
    final(done) {
      webSocket.close(normalClosure)
      done()
    },
    destroy(error, done) {
      webSocket.terminate()
      done(error)
    },
  })
  stream.on('pause', read).on('resume', read)
  webSocket.on('message', (bytes: Buffer, cameAsBinary): void => {
    if (isBinary && !cameAsBinary) return void stream.destroy()
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      if (!stream.push(bytes.subarray(at, at + pieceBytes))) webSocket.pause()
    }
  })
  // Pongs must not pile up for a client that never reads.
  webSocket.on('ping', (bytes) => socket.writableNeedDrain || webSocket.pong(bytes))
  webSocket.on('error', (error) => stream.destroy(error))
  webSocket.on('close', () => stream.push(null))
  // For `sentBytesOf`.
  return Object.assign(stream, { socket })
}
