// The log of a node or the operator: one JSON line per event on stderr. Written in the background,
// and synchronously when the process ends. stdout is reserved for the ready line. If stderr cannot
// be written (full disk, closed terminal), log lines are lost but the process continues.

import { type DestinationStream, type Logger, type LoggerOptions, pino } from 'pino'

export interface NodeLogger {
  readonly logger: Logger
  /** Writes all buffered lines synchronously. */
  readonly flush: () => void
  /** Writes a line of another process's log as it is. */
  readonly pass: (line: string) => void
}

/** Buffer limit while stderr is slow or blocked; further lines are dropped. */
const bufferedBytesMax = 4 * 1024 * 1024

/** `output` takes the lines in place of stderr, and must not buffer them. */
export function openLogger(
  level: string,
  base: Readonly<Record<string, unknown>>,
  output?: DestinationStream,
): NodeLogger {
  const options: LoggerOptions = {
    level,
    base,
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }) },
    serializers: { error: pino.stdSerializers.err },
  }
  const passTo = (stream: DestinationStream) => (line: string) => stream.write(`${line}\n`)
  if (output !== undefined) {
    return { logger: pino(options, output), flush: () => undefined, pass: passTo(output) }
  }
  const destination = openDestination((lines) => {
    logger.warn({ lines }, 'lines of this log are missing: it could not be written')
  })
  const logger = pino(options, destination)
  const flush = () => {
    try {
      destination.flushSync()
    } catch {
      // stderr is closed, so the error cannot be reported.
    }
  }
  // Node prints the stack of a crash itself; write the earlier log lines before it.
  process.once('uncaughtExceptionMonitor', flush)
  return { logger, flush, pass: passTo(destination) }
}

function openDestination(onMissing: (lines: number) => void): ReturnType<typeof pino.destination> {
  // With a minLength of 0, flush() would do nothing.
  const limits = { minLength: 1, maxLength: bufferedBytesMax }
  const destination = pino.destination({ fd: 2, sync: false, ...limits })
  const flushSync = destination.flushSync.bind(destination)
  let isTaking = true
  let missing = 0
  destination.on('error', () => {
    isTaking = false
  })
  destination.on('write', () => {
    isTaking = true
  })
  destination.on('drop', () => {
    missing++
    // pino does not retry a full buffer by itself.
    if (!isTaking) destination.flush()
  })
  destination.on('drain', () => {
    const lines = missing
    missing = 0
    if (lines > 0) onMissing(lines)
  })
  // flushSync would retry forever and block the process.
  destination.flushSync = () => {
    if (isTaking) flushSync()
  }
  return destination
}
