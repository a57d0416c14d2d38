// Runs one `samsa` command line: finds the command, answers --help and --version, and reports an
// error as one line on stderr with an exit code (0 success, 1 failure, 2 bad usage or
// configuration). Never exits the process itself.

import { ClientError } from '@samsa/kafka-client/client-error'
import { version } from '@samsa/kafka-client/version'
import { commandHelp, familyHelp, programHelp } from './command/help.ts'
import { type Io, ignoringClose, ignoringErrors, write } from './command/io.ts'
import { nearest } from './command/nearest.ts'
import { type CommandEntry, commands } from './command/table.ts'
import { exitCodeOf, OutputClosedError, UsageError } from './errors.ts'

export async function runCli(args: readonly string[], io: Io): Promise<number> {
  try {
    await dispatch(args, io)
    return 0
  } catch (error) {
    if (error instanceof OutputClosedError) return 0
    const { exitCode, reason } = explain(error)
    await write(io.stderr, `samsa: ${reason}\n`)
    return exitCode
  }
}

async function dispatch(args: readonly string[], io: Io): Promise<void> {
  const [first = '--help', second] = args
  if (first === '--version') return await write(io.stdout, `${version()}\n`)
  if (first === '--help' || first === 'help') return await write(io.stdout, programHelp(commands))

  if (first === '__complete') {
    const { complete } = await import('./command/complete.ts')
    return await complete(args.slice(second === '--' ? 2 : 1), commands, io)
  }

  const one = commands.find(({ name }) => name === first)
  if (one !== undefined) return await execute(one, args.slice(1), io)

  const family = commands.filter(({ name }) => name.startsWith(`${first} `))
  if (family.length === 0) throw new UsageError(unknownCommand(first, familyNames()))
  if (second === '--help') return await write(io.stdout, familyHelp(first, family))
  const names = family.map(({ name }) => name.slice(first.length + 1))
  if (second === undefined) {
    throw new UsageError(`${first} needs one of ${names.join(', ')} (samsa ${first} --help)`)
  }
  const member = family.find(({ name }) => name === `${first} ${second}`)
  if (member === undefined) throw new UsageError(unknownCommand(second, names, `${first} `))
  await execute(member, args.slice(2), io)
}

async function execute(entry: CommandEntry, args: readonly string[], io: Io): Promise<void> {
  const command = await entry.load()
  if (args.includes('--help')) return await write(io.stdout, commandHelp(entry, command))
  await command.execute(args, { ...io, stdout: outputOf(entry, io) })
}

function outputOf({ isService, outlivesReader }: CommandEntry, { stdout }: Io): Io['stdout'] {
  // A service keeps running when its stdout is closed.
  if (isService === true) return ignoringErrors(stdout)
  return outlivesReader === true ? ignoringClose(stdout) : stdout
}

function familyNames(): string[] {
  return [...new Set(commands.map(({ name }) => name.split(' ')[0] ?? name))]
}

function unknownCommand(given: string, known: readonly string[], family = ''): string {
  const near = nearest(given, known)
  const hint = near === undefined ? "see 'samsa --help'" : `did you mean '${family}${near}'?`
  return `unknown command '${family}${given}'; ${hint}`
}

/** The error line for the user. Bugs keep their stack trace. */
function explain(error: unknown): { exitCode: number; reason: string } {
  if (error instanceof ClientError) {
    return { exitCode: exitCodeOf(error), reason: oneLine(error.message) }
  }
  if (error instanceof Error && 'exitCode' in error && typeof error.exitCode === 'number') {
    return { exitCode: error.exitCode, reason: oneLine(error.message) }
  }
  // System errors about a file, port or address have a clear message.
  if (error instanceof Error && 'syscall' in error) {
    return { exitCode: 1, reason: oneLine(error.message) }
  }
  return {
    exitCode: 1,
    reason: error instanceof Error ? (error.stack ?? error.message) : String(error),
  }
}

function oneLine(message: string): string {
  return message.replaceAll(/\s*\n\s*/g, '; ')
}
