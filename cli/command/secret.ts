// Reads a secret from a file, standard input or a hidden prompt. Never from an argument, as other
// users can see those in the process list.

import { addAbortSignal, type Readable } from 'node:stream'
import { fileText, TextError, Utf8Chunks } from '@samsa/base/text'
import { CommandError } from '../errors.ts'
import { type Io, write } from './io.ts'

/** A longer first line is probably not a password. */
const secretBytesMax = 4096

/** Whether this config holds a secret, judged by its name. */
export function isSecretConfig(name: string): boolean {
  return /password$|jaas\.config$|secret\.key$|keystore\.key$|\.scram$/i.test(name)
}

interface Terminal extends Readable {
  readonly isTTY?: boolean
  setRawMode?(raw: boolean): void
}

/** Returns the first line of a text; throws when it is empty. */
export function secretOf(text: string, from: string): string {
  const [line = ''] = text.split(/\r?\n/, 1)
  if (line === '') throw new CommandError(`${from} holds no password in its first line`)
  if (Buffer.byteLength(line) > secretBytesMax) {
    throw new CommandError(`the password of ${from} is longer than ${secretBytesMax} bytes`)
  }
  return line
}

/** Prompts twice on a terminal; otherwise reads the first line of standard input. */
export async function readSecret(io: Io, prompt: string): Promise<string> {
  const terminal: Terminal = io.stdin
  if (terminal.isTTY !== true || terminal.setRawMode === undefined) {
    return secretOf(await pipedLine(io), 'standard input')
  }
  terminal.setRawMode(true)
  try {
    const first = await typed(io, `${prompt}: `)
    const second = await typed(io, `${prompt} again: `)
    if (first !== second) throw new CommandError('the two passwords are not the same')
    return secretOf(first, 'the answer')
  } finally {
    terminal.setRawMode(false)
    terminal.pause()
  }
}

async function pipedLine({ stdin, signal }: Io): Promise<string> {
  const chunks = new Utf8Chunks()
  let bytes = Buffer.alloc(0)
  try {
    for await (const chunk of addAbortSignal(signal, stdin)) {
      bytes = Buffer.concat([bytes, chunks.push(chunk as Buffer)])
      const end = bytes.findIndex((byte) => byte === 0x0a || byte === 0x0d)
      if (end >= 0) return fileText(bytes.subarray(0, end))
      if (bytes.length > secretBytesMax) throw new CommandError('the first line is too long')
    }
    return fileText(Buffer.concat([bytes, chunks.push(Buffer.alloc(0), { isLast: true })]))
  } catch (error) {
    if (signal.aborted) throw new CommandError('stopped before a password was given')
    if (error instanceof TextError) throw new CommandError(`standard input: ${error.message}`)
    throw error
  }
}

async function typed(io: Io, prompt: string): Promise<string> {
  await write(io.stderr, prompt)
  try {
    return await typedLine(io.stdin, io.signal)
  } finally {
    await write(io.stderr, '\n')
  }
}

/** In raw mode the terminal handles neither backspace nor Ctrl-C, so this function does. */
function typedLine(stdin: Readable, signal: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = ''
    const onData = (chunk: Buffer | string) => {
      for (const letter of String(chunk)) {
        if (letter === '\n' || letter === '\r' || letter === '\u0004') return end(text)
        if (letter === '\u0003') return fail(new CommandError('no password was given'))
        if (letter === '\u007F' || letter === '\b') text = text.slice(0, -1)
        else text += letter
      }
      if (text.length > secretBytesMax) fail(new CommandError('the first line is too long'))
    }
    const stop = () => {
      stdin.off('data', onData)
      stdin.off('end', onEnd)
      stdin.off('error', fail)
      signal.removeEventListener('abort', onAbort)
      stdin.pause()
    }
    const end = (line: string) => {
      stop()
      resolve(line)
    }
    const fail = (error: Error) => {
      stop()
      reject(error)
    }
    const onEnd = () => end(text)
    const onAbort = () => fail(new CommandError('stopped before a password was given'))
    stdin.on('data', onData)
    stdin.on('end', onEnd)
    stdin.on('error', fail)
    signal.addEventListener('abort', onAbort)
    stdin.resume()
  })
}
