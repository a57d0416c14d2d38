// Warns before a change that destroys data. On a terminal it then asks; a script is not held up.

import { createInterface } from 'node:readline'
import { CommandError } from '../errors.ts'
import { type Io, isTerminal, write } from './io.ts'
import { flag } from './options.ts'

export const yesOption = flag('On a terminal, do not ask after a warning that records are deleted.')

/** Throws if the user does not want to go on. */
export async function confirm(
  io: Io,
  warnings: readonly string[],
  { asks }: { readonly asks: boolean },
): Promise<void> {
  for (const warning of warnings) await write(io.stderr, `warning: ${warning}\n`)
  if (warnings.length === 0 || !asks || !isTerminal(io.stdin) || !io.stderrIsTerminal) return
  await write(io.stderr, 'Go on? [y/N] ')
  const lines = createInterface({ input: io.stdin, signal: io.signal })
  const { value: answer = '' } = await lines[Symbol.asyncIterator]().next()
  lines.close()
  if (!/^y(es)?$/i.test(answer.trim())) throw new CommandError('nothing was changed')
}
