// The one reader of text that people have saved: configs, passwords, keys, plans, records. It takes
// the encodings that docs/guides/command-line.md lists, and throws with the cause for others. Pure;
// errors contain none of the text, which may be secret.

import { isUtf8 } from 'node:buffer'

export class TextError extends Error {
  override readonly name = 'TextError'
}

const utf8 = new TextDecoder()
const empty = Buffer.alloc(0)

/** Drops a stream's byte order mark, and turns UTF-16 into UTF-8. All other bytes pass unchanged. */
export class Utf8Chunks {
  /** The first bytes, for as long as they may become a mark. */
  #start: Buffer | null = empty
  #utf16: InstanceType<typeof TextDecoder> | null = null

  /** Throws a TextError. */
  push(chunk: Buffer, { isLast = false } = {}): Buffer {
    const bytes = this.#start === null ? chunk : this.#begin(this.#start, chunk, isLast)
    if (this.#utf16 === null) return bytes
    try {
      const text = this.#utf16.decode(bytes, { stream: !isLast })
      if (text.includes('\0')) throw new Error('text has no NUL')
      return Buffer.from(text)
    } catch (cause) {
      throw new TextError('the text begins as UTF-16, but is not: save it as UTF-8', { cause })
    }
  }

  #begin(before: Buffer, chunk: Buffer, isLast: boolean): Buffer {
    const start = Buffer.concat([before, chunk])
    const mark = start.toString('hex', 0, 3)
    this.#start = !isLast && /^(|ef|efbb|fe|ff)$/.test(mark) ? start : null
    if (this.#start !== null) return empty
    const utf16 = { fffe: 'utf-16le', feff: 'utf-16be' }[mark.slice(0, 4)]
    if (utf16 !== undefined) this.#utf16 = new TextDecoder(utf16, { fatal: true })
    return mark === 'efbbbf' ? start.subarray(3) : start
  }
}

/** The text of a file in UTF-8 or UTF-16, with \n as line ends. Throws a TextError. */
export function fileText(content: Buffer): string {
  return linesOf(content, (_, number) => {
    throw new TextError(`line ${number} is not UTF-8: save the file as UTF-8`)
  })
}

/**
 * As fileText, for Java's properties: a line that is not UTF-8 is ISO 8859-1, as Java reads it,
 * unless it has control characters there: those are letters of some other encoding.
 */
export function propertiesText(content: Buffer): string {
  return linesOf(content, (line, number) => {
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

/** `decodeOther` gets the lines that are not UTF-8; a NUL shows UTF-16 without its mark. */
function linesOf(content: Buffer, decodeOther: (line: Buffer, number: number) => string): string {
  const whole = new Utf8Chunks().push(content, { isLast: true }).toString('latin1')
  return whole
    .split(/\r\n|\r|\n/)
    .map((text) => Buffer.from(text, 'latin1'))
    .map((line, index) =>
      isUtf8(line) && !line.includes(0) ? utf8.decode(line) : decodeOther(line, index + 1),
    )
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
