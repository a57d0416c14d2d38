// Turns a socket on which a browser asks for a WebSocket into a stream of bytes. The bounds of
// incoming messages mean nothing; each write is one message, of text if it is UTF-8.

import { isUtf8 } from 'node:buffer'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { type WebSocket, WebSocketServer } from 'ws'

export interface WebSocketOptions {
  readonly path: string
  /** The subprotocols, best first. */
  readonly protocols: readonly string[]
  readonly messageBytesMax: number
}

export interface WebSocketHandler {
  /** Why the request is forbidden; null if it is not. */
  refusal(headers: IncomingHttpHeaders): string | null
  onOpen(stream: Duplex): void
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
  readonly #handlers = new WeakMap<Duplex, WebSocketHandler>()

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
      refuse(socket, '426 Upgrade Required', `open a WebSocket at ${path}`)
    })
    this.#http.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head))
  }

  /** The caller limits the time until `onOpen`, and handles the socket's errors. */
  accept(socket: Socket, handler: WebSocketHandler): void {
    this.#handlers.set(socket, handler)
    this.#http.emit('connection', socket)
    socket.resume()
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
        handler.onArriving(0)
      })
      socket.prependListener('data', ({ length }: Buffer) => {
        arrivingBytes += length
      })
      socket.on('data', () => {
        // Nothing else limits pings between the parts of a message.
        if (arrivingBytes > 2 * this.#options.messageBytesMax) socket.destroy()
        else handler.onArriving(arrivingBytes)
      })
      handler.onOpen(streamOf(webSocket, socket))
    })
  }
}

function refuse(socket: Duplex, status: string, text: string): void {
  const head = `HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Type: text/plain\r\n\r\n`
  socket.end(`${head}${text}\n`, () => socket.destroy())
}

/** The library's own stream sends only binary messages, and one for each system call. */
function streamOf(webSocket: WebSocket, socket: Duplex): Duplex {
  const stream = new Duplex({
    read: () => webSocket.resume(),
    writev(writes: { chunk: Buffer }[], done) {
      socket.cork()
      for (const [index, { chunk }] of writes.entries()) {
        // After an error the WebSocket closes; what it has received is still to be read.
        const onSent = index === writes.length - 1 ? () => done() : undefined
        webSocket.send(chunk, { binary: !isUtf8(chunk) }, onSent)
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
  webSocket.on('message', (bytes: Buffer) => {
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      if (!stream.push(bytes.subarray(at, at + pieceBytes))) webSocket.pause()
    }
  })
  // Pongs must not pile up for a client that never reads.
  webSocket.on('ping', (bytes) => socket.writableNeedDrain || webSocket.pong(bytes))
  webSocket.on('error', (error) => stream.destroy(error))
  webSocket.on('close', () => stream.push(null))
  return stream
}
