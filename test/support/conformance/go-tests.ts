// Runs tests of a Go module with `go test -json` and returns their results; also runs the programs
// in test/go.

import { type Finished, type RunOptions, run } from './processes.ts'
import { goModuleDir } from './target.ts'

export interface GoTestResults {
  passed: string[]
  failed: string[]
  skipped: string[]
  /** Output of failed tests and of the build. */
  failureText: string
}

export interface GoTestOptions {
  /** By default test/go. */
  moduleDir?: string
  packageName: string
  pattern: string
  env: Record<string, string>
  timeoutMs: number
}

interface GoTestEvent {
  Action: string
  Test?: string
  Output?: string
}

/** Builds and runs a program of test/go to its end. */
export function goRun(
  name: string,
  { args = [], ...options }: RunOptions & { readonly args?: readonly string[] },
): Promise<Finished> {
  return run('go', ['run', `./${name}`, ...args], { ...options, cwd: goModuleDir })
}

export async function goTest(options: GoTestOptions): Promise<GoTestResults> {
  const { packageName, pattern, env, timeoutMs } = options
  const args = [
    'test',
    '-json',
    '-count=1',
    `-timeout=${timeoutMs}ms`,
    '-run',
    pattern,
    packageName,
  ]
  const done = await run('go', args, {
    cwd: options.moduleDir ?? goModuleDir,
    env,
    // `go test` reports hanging tests itself; this longer limit is for a hanging build.
    timeoutMs: timeoutMs + 120_000,
    allowFailure: true,
  })
  const results = goTestResults(done.stdout.toString())
  if (done.code !== 0 && results.failed.length === 0) {
    results.failed.push('the build')
    results.failureText = done.text
  }
  return results
}

/** Reads the output of `go test -json`. */
export function goTestResults(events: string): GoTestResults {
  const results: GoTestResults = { passed: [], failed: [], skipped: [], failureText: '' }
  const output = new Map<string, string>()
  for (const line of events.split('\n')) {
    if (!line.startsWith('{')) continue
    const { Action, Test, Output } = JSON.parse(line) as GoTestEvent
    const name = Test ?? 'the package'
    if (Action === 'output') output.set(name, `${output.get(name) ?? ''}${Output ?? ''}`)
    if (Action === 'pass' && Test !== undefined) results.passed.push(Test)
    if (Action === 'skip' && Test !== undefined) results.skipped.push(Test)
    if (Action === 'fail') results.failed.push(name)
  }
  // Tests that are running at the timeout get no verdict, and the stack traces are printed under
  // whichever test wrote last.
  const ended = new Set([...results.passed, ...results.skipped, ...results.failed, 'the package'])
  for (const name of output.keys()) if (!ended.has(name)) results.failed.push(name)
  for (const [name, text] of output) {
    if (results.failed.includes(name) || /^panic: /m.test(text)) results.failureText += text
  }
  return results
}
