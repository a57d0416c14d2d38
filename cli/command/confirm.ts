// Asks before a change that destroys data, if a person is there to answer: all three streams are a
// terminal. With a pipe or a file on any of them, as in scripts, nothing is asked.

import { createInterface } from 'node:readline'
import { printable } from '@samsa/base/text'
import { counted } from '@samsa/kafka-client/counted'
import { CommandError } from '../errors.ts'
import type { Context } from './contexts.ts'
import { type Io, isTerminal, warningPrinter, write } from './io.ts'
import { flag, withShortName } from './options.ts'

export const yesOption = withShortName(
  'y',
  flag('On a terminal, do not ask before data is destroyed.'),
)

export interface Prompt {
  readonly io: Io
  readonly context: Context
  readonly options: { readonly yes: boolean }
}

export function isAsking({ io, options }: Prompt): boolean {
  return !options.yes && isTerminal(io.stdin) && io.stderrIsTerminal && io.stdoutIsTerminal === true
}

/**
 * Throws if the user does not want to go on. `losses` says what would be lost, a line each, and is
 * called only if there is someone to ask. Without any, there is no question.
 */
export async function confirm(
  prompt: Prompt,
  losses: () => readonly string[] | Promise<readonly string[]>,
): Promise<void> {
  if (!isAsking(prompt)) return
  const lines = await losses()
  if (lines.length === 0) return
  await write(prompt.io.stderr, lines.map((line) => `${printable(line)}\n`).join(''))
  await promptUser(prompt)
}

/** For losses that the command's name does not tell: where nobody is asked, they are warnings. */
export async function confirmSideEffects(prompt: Prompt, losses: readonly string[]): Promise<void> {
  if (!isAsking(prompt)) for (const loss of losses) warningPrinter(prompt.io)(loss)
  await confirm(prompt, () => losses.map((loss) => `warning: ${loss}`))
}

/** The question names the cluster, as a context or a variable may have chosen another one. */
async function promptUser({ io, context }: Prompt): Promise<void> {
  await write(io.stderr, `Go on, at ${context.bootstrapServer}? [y/N] `)
  const lines = createInterface({ input: io.stdin, signal: io.signal })
  const { value: response = '', done } = await lines[Symbol.asyncIterator]().next()
  lines.close()
  // Ctrl-C and Ctrl-D leave the line open.
  if (done === true) await write(io.stderr, '\n')
  if (!/^y(es)?$/i.test(response.trim())) throw new CommandError('nothing was changed')
}

/** 'topic orders', or '2 topics (a, b)'. All are named: they are what the user agrees to. */
export function named(names: readonly string[], what: string): string {
  return names.length === 1
    ? `${what} ${names[0]}`
    : `${counted(names.length, what)} (${names.join(', ')})`
}
