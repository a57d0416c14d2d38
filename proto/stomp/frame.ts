// A frame of STOMP 1.0 to 1.2, and its encoding. Pure. As in RabbitMQ, all versions have the
// escapes of 1.2.

export type Headers = ReadonlyMap<string, string>

export interface Frame {
  readonly command: string
  readonly headers: Headers
  readonly body: Buffer
}

/** A client's mistake. An ERROR frame has the title as its header `message`, the rest as its body. */
export class StompError extends Error {
  override readonly name = 'StompError'
  readonly title: string

  constructor(title: string, detail: string) {
    super(detail)
    this.title = title
  }
}

const escapes = new Map([
  ['\\', '\\\\'],
  [':', '\\c'],
  ['\n', '\\n'],
  ['\r', '\\r'],
])
const meanings = new Map([...escapes].map(([meaning, sequence]) => [sequence, meaning]))

export function hasEscapes(command: string): boolean {
  return command !== 'CONNECT' && command !== 'CONNECTED'
}

export function unescaped(text: string): string {
  return text.replace(/\\.?/gs, (sequence) => {
    const meaning = meanings.get(sequence)
    if (meaning !== undefined) return meaning
    throw new StompError('Invalid frame', `Unknown escape ${sequence}: write a backslash twice`)
  })
}

function escaped(text: string): string {
  return text.replace(/[\\:\n\r]/g, (character) => escapes.get(character) ?? character)
}

/** Adds content-length for a body. Leaves out headers that no escape can express. */
export function encodeFrame(
  command: string,
  headers: Iterable<readonly [string, string]>,
  body?: Buffer,
): Buffer {
  let head = `${command}\n`
  for (const [name, value] of headers) {
    const line = hasEscapes(command) ? `${escaped(name)}:${escaped(value)}` : `${name}:${value}`
    if (name !== '' && !line.includes('\0')) head += `${line}\n`
  }
  head += body === undefined ? '\n' : `content-length:${body.length}\n\n`
  const frame = Buffer.allocUnsafe(Buffer.byteLength(head) + (body?.length ?? 0) + 1)
  const headBytes = frame.write(head)
  body?.copy(frame, headBytes)
  frame[frame.length - 1] = 0
  return frame
}
