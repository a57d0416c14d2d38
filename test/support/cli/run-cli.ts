// Runs `samsa` in this process and returns its output and exit code.

import { PassThrough, Readable, Writable } from 'node:stream'
import { runCli } from '@samsa/cli/cli'

const outputBytesMax = 1024 * 1024 * 1024

export interface CliResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
  readonly bytes: Buffer
}

export interface CliOptions {
  readonly input?: Buffer | string
  readonly signal?: AbortSignal
  readonly env?: Readonly<Record<string, string>>
  /** Each write to stdout fails with this code, such as EPIPE. */
  readonly outputError?: string
}

export async function runSamsa(
  args: readonly string[],
  options: CliOptions = {},
): Promise<CliResult> {
  const stdout = new PassThrough({ highWaterMark: outputBytesMax })
  const stderr = new PassThrough({ highWaterMark: outputBytesMax })
  const code = await runCli(args, {
    stdin: Readable.from(options.input === undefined ? [] : [Buffer.from(options.input)]),
    stdout: options.outputError === undefined ? stdout : failing(options.outputError),
    stderr,
    env: options.env ?? {},
    signal: options.signal ?? new AbortController().signal,
    stderrIsTerminal: false,
  })
  const bytes = (stdout.read() as Buffer | null) ?? Buffer.alloc(0)
  const errors = (stderr.read() as Buffer | null) ?? Buffer.alloc(0)
  return { code, stdout: bytes.toString(), stderr: errors.toString(), bytes }
}

function failing(code: string): Writable {
  const error = Object.assign(new Error(code), { code })
  return new Writable({ write: (_chunk, _encoding, done) => done(error) }).on('error', () => {})
}
