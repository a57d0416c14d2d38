// A client of STOMP that shows every frame, for tests of what libraries hide.

import { connect, type Socket } from 'node:net'
import { encodeFrame } from '@samsa/proto/stomp/frame'
import { FrameParser } from '@samsa/proto/stomp/parser'

type Headers = Readonly<Record<string, string>>

/** The headers, beside `command` and `body`. */
export type Received = Headers & { readonly command: string; readonly body: string }

export class StompClient {
  readonly socket: Socket
  readonly #frames: Received[] = []
  #wake = () => {}

  static to(port: number, host = '127.0.0.1'): StompClient {
    return new StompClient(connect({ port, host, noDelay: true }))
  }

  constructor(socket: Socket) {
    this.socket = socket
    const parser = new FrameParser()
    socket.on('data', (bytes: Buffer) => {
      parser.add(bytes)
      for (let frame = parser.next(); frame !== null; frame = parser.next()) {
        const { command, headers, body } = frame
        this.#frames.push({ ...Object.fromEntries(headers), command, body: body.toString() })
      }
      this.#wake()
    })
    socket.on('error', () => socket.destroy())
    socket.on('close', () => this.#wake())
  }

  send(command: string, headers: Headers = {}, body = ''): void {
    this.socket.write(encodeFrame(command, Object.entries(headers), Buffer.from(body)))
  }

  /** The first unread frame that is wanted; the command CLOSED once there are no more. */
  async next(isNeeded: (frame: Received) => boolean = () => true): Promise<Received> {
    for (;;) {
      const at = this.#frames.findIndex(isNeeded)
      const [frame] = at < 0 ? [] : this.#frames.splice(at, 1)
      if (frame !== undefined) return frame
      if (this.socket.destroyed) return { command: 'CLOSED', body: '' }
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
  }

  /** Waits for the answer, and throws if it is an ERROR. */
  async call(command: string, headers: Headers = {}, body = ''): Promise<Received> {
    this.send(command, { receipt: 'r', ...headers }, body)
    const response = await this.next((frame) => frame.command !== 'MESSAGE')
    if (response.command === 'RECEIPT' || response.command === 'CONNECTED') return response
    throw new Error(`${response['message'] ?? response.command}: ${response.body}`)
  }

  logIn(headers: Headers = {}): Promise<Received> {
    return this.call('CONNECT', { 'accept-version': '1.2', ...headers })
  }

  close(): void {
    this.socket.destroy()
  }
}
