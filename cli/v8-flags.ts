// V8's flags for a node and the console. They are fixed when V8 starts, so a process that lacks
// some replaces its program by itself with them: with the same process id and standard streams.

/** As in the image and in `npm start`; broker/runtime/README.md has the reasons. */
export const nodeV8Flags: readonly string[] = ['--expose-gc', '--initial-old-space-size=64']

/** Those that this command line needs; a value that the user has given stays. */
export function missingFlags(args: readonly string[], argv: readonly string[]): string[] {
  // For serve/keep-small.ts.
  const flags = isNode(args) ? nodeV8Flags : args[0] === 'console' ? ['--expose-gc'] : []
  const nameOf = (flag: string) => flag.replace(/=.*/, '').replaceAll('_', '-')
  return flags.filter((flag) => !argv.map(nameOf).includes(nameOf(flag)))
}

/**
 * A larger young generation gains no speed; with up to 512 MiB of memory V8 chooses a smaller one.
 * With pretenuring, V8 may allocate the objects of messages in the old generation for good, where
 * their garbage keeps buffers alive. `givenFlags` include those of NODE_OPTIONS.
 */
export function youngGenerationFlags(givenFlags: string, constrainedBytes: number): string[] {
  const isSmall = constrainedBytes > 0 && constrainedBytes <= 2 ** 29
  const isSized = /--max[-_](semi[-_]space|heap)[-_]size/.test(givenFlags)
  return [
    ...(isSmall || isSized ? [] : ['--max-semi-space-size=8']),
    ...(/site[-_]pretenuring/.test(givenFlags) ? [] : ['--no-allocation-site-pretenuring']),
  ]
}

/**
 * For the V8 of Node 26 alone, because Node refuses to start with a flag that V8 has dropped. That
 * V8 answers a stream of short-lived buffers with one full collection after another, unless it
 * counts them with its heap. And it aborts the process if it has to discard optimized code during
 * a fast call of Node's C++, such as Buffer's `copy`; an ordinary call takes 20 to 40 ns more.
 */
export function workaroundFlags(givenFlags: string, v8Version: string): string[] {
  if (!v8Version.startsWith('14.6.')) return []
  const given = givenFlags.replaceAll('_', '-')
  return ['--external-memory-accounted-in-global-limit', '--no-turbo-fast-api-calls'].filter(
    (flag) => !given.includes(flag.replace(/^--(no-)?/, '')),
  )
}

/** Call before anything is loaded, as that would be loaded twice. */
export function restartWithMissingFlags(): void {
  const { argv, execArgv, env } = process
  const args = argv.slice(2)
  const givenFlags = [env['NODE_OPTIONS'], ...execArgv].join(' ')
  const ofNode = [
    ...youngGenerationFlags(givenFlags, process.constrainedMemory()),
    ...workaroundFlags(givenFlags, process.versions.v8),
  ]
  restartWith([...missingFlags(args, execArgv), ...(isNode(args) ? ofNode : [])], env)
}

/** With --json, `samsa dev` runs even a single node in another process. */
function isNode([command, ...options]: readonly string[]): boolean {
  return command === 'node' || (command === 'dev' && !options.includes('--json'))
}

/** Call before anything is opened. Returns only if there is nothing to add, or no way to. */
export function restartWith(more: readonly string[], env: NodeJS.ProcessEnv): void {
  if (more.length > 0) restartAs([...process.execArgv, ...more], env)
}

/** Likewise, with these flags in place of its own. */
export function restartAs(flags: readonly string[], env: NodeJS.ProcessEnv): void {
  if (process.platform === 'win32') return
  // A restart would close the channel to a parent, and the descriptor of a shell's `<(…)`.
  if (process.channel !== undefined || process.argv.some((arg) => arg.includes('/fd/'))) return
  const args = [process.argv0, ...flags, ...process.argv.slice(1)]
  process.execve?.(process.execPath, args, env)
}
