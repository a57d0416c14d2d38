// Runs one `samsa` command line: finds the command, answers --help and --version, and reports an
// error as one line on stderr with an exit code (0 success, 1 failure, 2 bad usage or
// configuration). Never exits the process itself.

import { ClientError } from '@samsa/kafka-client/client-error'
import { version } from '@samsa/kafka-client/version'
import type { CommandEntry } from './command/command.ts'
import { type Found, familyOf, findCommand, unknownCommand } from './command/find.ts'
import { commandHelp, familyHelp, programHelp } from './command/help.ts'
import { type Io, ignoringClose, ignoringErrors, write } from './command/io.ts'
import { commandGroups, commands } from './command/table.ts'
import { exitCodeOf, OutputClosedError } from './errors.ts'

const versionWords = ['--version', '-V', 'version']

export async function runCli(args: readonly string[], io: Io): Promise<number> {
  try {
    await dispatch(args, io)
    return 0
  } catch (error) {
    if (error instanceof OutputClosedError) return 0
    const { exitCode, reason } = await explain(error)
    await write(io.stderr, `samsa: ${reason}\n`)
    return exitCode
  }
}

async function dispatch(args: readonly string[], io: Io): Promise<void> {
  const [first = '--help', second] = args
  if (versionWords.includes(first)) return await write(io.stdout, `${version()}\n`)
  if (first === 'help' || isHelp(first)) {
    const about = args.slice(1)
    const isKnown =
      findCommand(about, commands) !== undefined || familyOf(second ?? '', commands).length > 0
    if (isKnown) return await dispatch([...about.slice(0, 2), '--help'], io)
    return await write(io.stdout, programHelp(commandGroups))
  }
  if (first === '__complete') {
    const { complete } = await import('./command/complete.ts')
    return await complete(args.slice(second === '--' ? 2 : 1), commands, io)
  }
  if (first === '__broker') {
    const { serveBroker } = await import('./serve/brokers/serve-broker.ts')
    return await serveBroker(Number(second), io)
  }

  const found = findCommand(args, commands)
  if (found !== undefined) return await execute(found, io)
  const family = familyOf(first, commands)
  if (family.length === 0 || !isHelp(second)) throw unknownCommand(args, commands)
  await write(io.stdout, familyHelp(first, family))
}

async function execute({ entry, args }: Found, io: Io): Promise<void> {
  const command = await entry.load()
  // After `--`, -h is a name.
  const options = args.includes('--') ? args.slice(0, args.indexOf('--')) : args
  if (args.includes('--help') || options.includes('-h')) {
    return await write(io.stdout, commandHelp(entry, command))
  }
  await command.execute(args, { ...io, stdout: outputOf(entry, io), checkedStdout: io.stdout })
}

function isHelp(word: string | undefined): boolean {
  return word === '--help' || word === '-h'
}

function outputOf({ isService, ignoresClosedStdout }: CommandEntry, { stdout }: Io): Io['stdout'] {
  // A service keeps running when its stdout is closed.
  if (isService === true) return ignoringErrors(stdout)
  return ignoresClosedStdout === true ? ignoringClose(stdout) : stdout
}

/** The error line for the user. Bugs keep their stack trace. */
async function explain(error: unknown): Promise<{ exitCode: number; reason: string }> {
  if (error instanceof ClientError) {
    const { messageWithHint } = await import('./command/hints.ts')
    return { exitCode: exitCodeOf(error), reason: oneLine(messageWithHint(error)) }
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
