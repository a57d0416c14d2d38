// The one reader of text that people have saved: configs, passwords, keys, plans, records. However
// an editor has encoded a file, it gives what the file says, or throws with the cause. Pure; errors
// contain none of the text, which may be secret.

import { isUtf8 } from 'node:buffer'

export class TextError extends Error {
  override readonly name = 'TextError'
}

/** Byte order marks; those of UTF-32 first, as one of them begins like that of UTF-16. */
const marks = [
  { encoding: 'utf-32', bytes: Buffer.from([0xff, 0xfe, 0, 0]) },
  { encoding: 'utf-32', bytes: Buffer.from([0, 0, 0xfe, 0xff]) },
  { encoding: 'utf-8', bytes: Buffer.from([0xef, 0xbb, 0xbf]) },
  { encoding: 'utf-16le', bytes: Buffer.from([0xff, 0xfe]) },
  { encoding: 'utf-16be', bytes: Buffer.from([0xfe, 0xff]) },
] as const

const empty = Buffer.alloc(0)

/** Drops a stream's byte order mark, and turns UTF-16 into UTF-8. All other bytes pass unchanged. */
export class Utf8Chunks {
  /** The first bytes, for as long as they may become a mark. */
  #start: Buffer | null = empty
  #utf16: InstanceType<typeof TextDecoder> | null = null

  /** Throws a TextError. */
  push(chunk: Buffer, { isLast = false } = {}): Buffer {
    const bytes = this.#start === null ? chunk : this.#afterMark(this.#start, chunk, isLast)
    if (this.#utf16 === null) return bytes
    try {
      return Buffer.from(this.#utf16.decode(bytes, { stream: !isLast }))
    } catch (error) {
      throw new TextError('the text begins as UTF-16, but is not: save it as UTF-8', {
        cause: error,
      })
    }
  }

  #afterMark(before: Buffer, chunk: Buffer, isLast: boolean): Buffer {
    const start = before.length === 0 ? chunk : Buffer.concat([before, chunk])
    const mayGrow = marks.some(({ bytes }) => bytes.length > start.length && begins(bytes, start))
    this.#start = mayGrow && !isLast ? start : null
    if (this.#start !== null) return empty
    const mark = marks.find(({ bytes }) => begins(start, bytes))
    if (mark === undefined) return start
    const { encoding, bytes } = mark
    if (encoding === 'utf-32') throw new TextError('the text is in UTF-32: save it as UTF-8')
    if (encoding !== 'utf-8') this.#utf16 = new TextDecoder(encoding, { fatal: true })
    return start.subarray(bytes.length)
  }
}

function begins(bytes: Buffer, prefix: Buffer): boolean {
  return bytes.subarray(0, prefix.length).equals(prefix)
}

/** The text of a file in UTF-8 or UTF-16, with \n as line ends. Throws a TextError. */
export function fileText(content: Buffer): string {
  return linesOf(content, (line, number) => {
    if (!line.includes(0) && isUtf8(line)) return line.toString()
    throw new TextError(`line ${number} is not UTF-8: save the file as UTF-8`)
  })
}

/**
 * As fileText, for Java's properties: a line that is not UTF-8 is ISO 8859-1, as Java reads it,
 * unless it has control characters there: those are letters of some other encoding.
 */
export function propertiesText(content: Buffer): string {
  return linesOf(content, (line, number) => {
    if (!line.includes(0) && isUtf8(line)) return line.toString()
    const text = line.toString('latin1')
    const isComment = /^\s*[#!]/.test(text)
    if (!line.includes(0) && (isComment || !/[\x80-\x9f]/.test(text))) return text
    throw new TextError(`line ${number} is neither UTF-8 nor ISO 8859-1: save the file as UTF-8`)
  })
}

/** As fileText, for a format that is all ASCII: other bytes can only be in its comments. */
export function asciiText(content: Buffer): string {
  return linesOf(content, (line) => line.toString())
}

/** A file in PEM form as OpenSSL reads it, also if it was indented or its lines were joined. */
export function pemText(content: Buffer): string {
  return asciiText(content)
    .replace(/^[^\S\n]+/gm, '')
    .replace(/(-----BEGIN [A-Z0-9 ]+-----)([^-]*)(-----END [A-Z0-9 ]+-----)[^\S\n]*\n?/g, tidyBlock)
}

function tidyBlock(_: string, begin: string, body: string, end: string): string {
  return `${[begin, ...(body.replace(/\s+/g, '').match(/.{1,64}/g) ?? []), end].join('\n')}\n`
}

/** A trust store in PEM form as node:tls takes it, which looks for no CRL among the authorities. */
export function trustOf(pem: string): { ca: string; crl?: string[] } {
  const crl = pem.match(/-----BEGIN X509 CRL-----[^-]*-----END X509 CRL-----/g)
  return crl === null ? { ca: pem } : { ca: pem, crl }
}

/** Files that were joined have marks within them, and some DOS programs end a file with Ctrl-Z. */
function linesOf(content: Buffer, decode: (line: Buffer, number: number) => string): string {
  const whole = new Utf8Chunks().push(content, { isLast: true })
  return whole
    .subarray(0, whole.at(-1) === 0x1a ? -1 : undefined)
    .toString('latin1')
    .split(/\r\n|\r|\n/)
    .map((line, index) => decode(Buffer.from(line, 'latin1'), index + 1).replace(/^\uFEFF+/, ''))
    .join('\n')
}

/** For a name in an error: characters that cannot be seen or told apart become \uXXXX. */
export function visible(name: string): string {
  return name.replace(/[^ -~]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

/** For users' text on a terminal: as `visible`, but letters and signs of all scripts stay. */
export function printable(text: string): string {
  return text.replace(/[\p{Other}\p{Separator}]/gu, visible)
}
