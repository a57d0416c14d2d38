// A command: a table of options and the function that runs it. Each command file exports one,
// created by defineCommand or, for commands that talk to a cluster, by defineClientCommand.

import { UsageError } from '../errors.ts'
import type { Io } from './io.ts'
import { flag, type OptionTable, readOptions, type Values, withShortName } from './options.ts'

export interface Invocation<O extends OptionTable> {
  readonly options: Values<O>
  readonly positionals: readonly string[]
  readonly io: Io
}

export interface CommandSpec<O extends OptionTable> {
  /** Positional arguments as the usage line shows them: '<topic>...', or '' for none. */
  readonly positionals: string
  readonly positionalsMin?: number
  readonly positionalsMax?: number
  readonly options: O
  /** Text and examples that the help shows after the options. */
  readonly notes?: string
  readonly run: (invocation: Invocation<O>) => Promise<void>
}

/** A command without its option types, for the command table. */
export interface Command {
  readonly positionals: string
  readonly options: OptionTable
  readonly notes: string
  execute(args: readonly string[], io: Io): Promise<void>
}

export const helpOption = { help: withShortName('h', flag('Show this help.')) }

export function defineCommand<const O extends OptionTable>(spec: CommandSpec<O>): Command {
  const min = spec.positionalsMin ?? 0
  const max = spec.positionalsMax ?? (spec.positionals === '' ? 0 : Number.POSITIVE_INFINITY)
  return {
    positionals: spec.positionals,
    options: spec.options,
    notes: spec.notes ?? '',
    async execute(args, io) {
      const { values, positionals } = readOptions(spec.options, args)
      if (positionals.includes('')) {
        throw new UsageError('an argument is empty: a variable of the shell may not be set')
      }
      if (positionals.length < min) throw new UsageError(`${spec.positionals} is missing`)
      if (positionals.length > max) {
        throw new UsageError(`unexpected argument '${positionals[max] ?? ''}'`)
      }
      await spec.run({ options: values, positionals, io })
    },
  }
}

export interface CommandEntry {
  readonly name: string
  readonly summary: string
  /** Whether it is a service, which runs until stopped and ignores errors on stdout. */
  readonly isService?: boolean
  /**
   * Whether it continues after the reader has closed stdout. For commands that print before they
   * have made all their changes or reported the failed ones.
   */
  readonly ignoresClosedStdout?: boolean
  load(): Promise<Command>
}

export interface CommandGroup {
  readonly title: string
  readonly commands: readonly CommandEntry[]
}
