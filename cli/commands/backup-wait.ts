// Shows what a command waits for while the brokers work on the bucket.

import { printable } from '@samsa/base/text'
import { type Wait, waitUntilDone } from '@samsa/kafka-client/bucket/wait'
import type { Io } from '../command/io.ts'
import { duration, withDefault } from '../command/options.ts'
import { StatusLine } from '../format/status-line.ts'
import { formatSize } from '../units.ts'

/** Shorter waits are the rule, and not worth a line. */
const quietMs = 2_000

export const timeoutOption = withDefault(
  duration('TIME', 'How long to wait; the brokers go on afterwards.'),
  600_000,
  '10m',
)

/** Resolves with what was left when the time was up. */
export async function waitWithProgress(
  io: Io,
  timeoutMs: number,
  step: () => Promise<readonly Wait[]>,
  progress = () => '',
): Promise<readonly Wait[]> {
  const line = new StatusLine(io)
  const startMs = performance.now()
  const onWait = (waits: readonly Wait[]) => {
    if (performance.now() - startMs >= quietMs) line.show(progress() + waitsText(waits))
  }
  try {
    return await waitUntilDone(step, { timeoutMs, signal: io.signal, onWait })
  } finally {
    line.close()
  }
}

export function waitsText(waits: readonly Wait[]): string {
  const bytes = waits.reduce((sum, { pendingBytes = 0 }) => sum + pendingBytes, 0)
  const more = waits.length > 1 ? ` (and ${waits.length - 1} more)` : ''
  const left = bytes > 0 ? `, ${formatSize(bytes)} to upload` : ''
  return `waits for ${printable(waits[0]?.text ?? '')}${more}${left}`
}
