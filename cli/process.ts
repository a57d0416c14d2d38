// Connects the commands to the real process: streams, signals and exit code.

import type { Writable } from 'node:stream'
import { closeNewFiles } from '@samsa/broker/disk/private-folder'
import { runCli } from './cli.ts'
import { ignoringErrors } from './command/io.ts'
import { watchOutput } from './command/watch-output.ts'

/**
 * Exit codes after a second signal, as shells report them. SIGHUP is sent when the terminal is
 * closed.
 */
const exitCodeOfSignal = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const

/**
 * Ctrl-C signals both npm and this process, and npm forwards its signal: signals within this time
 * count as one.
 */
const duplicateSignalMs = 500

export async function runProcess(): Promise<void> {
  // What commands write has records or secrets, but for certificates, which set their own modes.
  if (process.argv[2] !== 'certs') closeNewFiles()
  const stop = new AbortController()
  let stoppedMs = 0
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      if (!stop.signal.aborted) {
        stoppedMs = performance.now()
        stop.abort()
      } else if (performance.now() - stoppedMs > duplicateSignalMs) {
        // The first signal asked for a clean stop; a second one ends the process at once.
        process.exit(exitCodeOfSignal[signal])
      }
    })
  }
  // `samsa dev` or the supervisor of this broker has ended: stop, as nothing else would.
  process.once('disconnect', () => stop.abort())
  // write() reports the error to its caller.
  process.stdout.on('error', () => undefined)
  // A closed terminal must not prevent a clean stop.
  const stderr = ignoringErrors(process.stderr)
  const exitCode = await runCli(process.argv.slice(2), {
    stdin: process.stdin,
    stdout: process.stdout,
    stderr,
    env: process.env,
    signal: stop.signal,
    stderrIsTerminal: process.stderr.isTTY,
    stdoutIsTerminal: process.stdout.isTTY,
    watchOutput: (onClosed) => watchOutput(process.pid, onClosed),
  })
  process.exitCode = exitCode
  // Handles left open after a command, such as an unread stdin, must not keep the process running.
  await drained(stderr)
  process.exit(exitCode)
}

function drained(stream: Writable): Promise<void> {
  return new Promise((resolve) => {
    if (stream.writableLength === 0) resolve()
    else stream.write('', () => resolve())
  })
}
