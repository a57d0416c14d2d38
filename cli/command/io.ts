// The process resources that a command uses: its three streams and a stop signal. Tests provide
// their own; cli/process.ts passes the real ones.

import { type Readable, Writable } from 'node:stream'
import { visible } from '@samsa/base/text'
import { CommandError, OutputClosedError } from '../errors.ts'

export interface Io {
  readonly stdin: Readable
  readonly stdout: Writable
  readonly stderr: Writable
  /** For a command whose `stdout` ignores errors: the same stream, which reports them. */
  readonly checkedStdout?: Writable
  /** Environment variables. */
  readonly env?: Readonly<Record<string, string | undefined>>
  /** Aborts on the first SIGINT, SIGTERM or SIGHUP; the command should then end cleanly. */
  readonly signal: AbortSignal
  /** Whether stderr is a terminal, so that a progress line can overwrite itself. */
  readonly stderrIsTerminal: boolean
  /** Whether stdout is a terminal; progress lines would then mix with the output. */
  readonly stdoutIsTerminal?: boolean
  /** Calls back when the reader of stdout has closed it; the returned function stops watching. */
  readonly watchOutput?: (onClosed: () => void) => () => void
}

/** What begins with a control character and is ours: the colours of format/colour.ts, and space. */
const ours = ['\x1b\\[(?:2|22|3[1239])m', '\n', '\r\n', '\t']
const controls = new RegExp(`(?!${ours.join('|')})\\p{Cc}`, 'gu')

/** Clients choose names, and a terminal would obey the control characters in them. */
function harmless(text: string): string {
  return text.replace(controls, visible)
}

/**
 * Text is made harmless, in a way that keeps the meaning of JSON; bytes pass as they are.
 * Resolves once the stream accepts more data, so that output is never buffered without limit.
 * Throws an OutputClosedError when the reader has closed the stream, and a CommandError with the
 * reason for other failures.
 */
export async function write(stream: Writable, chunk: string | Buffer): Promise<void> {
  if (chunk.length === 0) return
  await new Promise<void>((resolve, reject) => {
    stream.write(typeof chunk === 'string' ? harmless(chunk) : chunk, (error) => {
      if (error) reject(outputError(error))
      else resolve()
    })
  })
}

/** A function that prints warnings, for code that cannot wait for the stream. */
export function warningPrinter(io: Io): (warning: string) => void {
  return (warning) => io.stderr.write(harmless(`warning: ${warning}\n`))
}

function outputError(error: NodeJS.ErrnoException): CommandError {
  const cause = { cause: error }
  if (isClosed(error)) return new OutputClosedError('the output was closed by its reader', 1, cause)
  return new CommandError(`the output cannot be written: ${error.message}`, 1, cause)
}

function isClosed({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EPIPE' || code === 'ERR_STREAM_DESTROYED'
}

/** Wraps a stream so that data is dropped once its reader has closed it; other failures remain. */
export function ignoringClose(stream: Writable): Writable {
  const wrapper = new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, _, done) {
      stream.write(chunk, (error) => done(error && isClosed(error) ? null : error))
    },
  })
  // write() reports the error to its caller.
  return wrapper.on('error', () => undefined)
}

/** Wraps a stream so that writing never fails; data that it does not accept is lost. */
export function ignoringErrors(stream: Writable): Writable {
  stream.on('error', () => undefined)
  return new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, _, done) {
      stream.write(chunk, () => done())
    },
  })
}

export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve(), { once: true })
  })
}

export function isTerminal(stream: Readable & { readonly isTTY?: boolean }): boolean {
  return stream.isTTY === true
}
