// Feeds a target one input per seed until its runs or time are used up, and reports each failure:
// seed, smallest input, error. An uncaught exception is attributed to the current input.

import { Random } from '../../simulation/shared/random.ts'
import { type Cost, judge } from './measure.ts'
import { minimize } from './minimize.ts'
import { BrokenPromiseError, defaultLimits, type Limits, type Target } from './target.ts'
import { Watchdog } from './watchdog.ts'

export interface RunOptions {
  readonly seed: number
  /** The run ends at whichever of these two limits is reached first. */
  readonly runsMax: number
  readonly timeMaxMs: number
  readonly findingsMax?: number
  /** Called immediately, because the next step may take long or hang. */
  readonly onFinding?: (finding: Finding) => void
}

export interface Finding {
  readonly target: string
  /** The seed of this single input. */
  readonly seed: number
  readonly input: Buffer
  readonly smallest: Buffer
  readonly error: Error
}

/** The highest cost of one input, and that input's seed. */
interface Peak {
  readonly value: number
  readonly seed: number
}

export interface Report {
  readonly runs: number
  readonly bytes: number
  readonly findings: readonly Finding[]
  readonly peaks: Readonly<Record<keyof Cost, Peak>>
  readonly limits: Limits
}

/** One finding fails the run; collect a few so that a frequent fault does not hide another. */
const findingsMaxDefault = 3

export async function runTarget(target: Target, options: RunOptions): Promise<Report> {
  const limits = { ...defaultLimits, ...target.limits }
  const open = await target.open()
  // The time limit starts here: it excludes opening the target, which may start a node.
  const endMs = performance.now() + options.timeMaxMs
  const crashes = catchCrashes()
  const watchdog = new Watchdog(target.name)
  const findings: Finding[] = []
  let runs = 0
  let bytes = 0
  const none: Peak = { value: 0, seed: options.seed }
  const peaks = { cpuMs: none, memoryBytes: none }
  const broken = async (input: Buffer, seed: number): Promise<Error | null> => {
    try {
      const cost = await judge(open, input, limits)
      for (const kind of ['cpuMs', 'memoryBytes'] as const) {
        if (cost[kind] > peaks[kind].value) peaks[kind] = { value: cost[kind], seed }
      }
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error))
    }
    return crashes.take()
  }
  try {
    const findingsMax = options.findingsMax ?? findingsMaxDefault
    while (runs < options.runsMax && performance.now() < endMs && findings.length < findingsMax) {
      const seed = options.seed + runs++
      watchdog.begins(seed)
      const input = open.make(new Random(seed))
      bytes += input.length
      const error = await broken(input, seed)
      if (error === null) continue
      const smallest = await minimize(input, async (one) => {
        watchdog.begins(seed)
        return isAlike(await broken(one, seed), error)
      })
      const finding = { target: target.name, seed, input, smallest, error }
      findings.push(finding)
      options.onFinding?.(finding)
    }
  } finally {
    crashes.stop()
    await watchdog.close()
    await open.close()
  }
  return { runs, bytes, findings, peaks, limits }
}

/** Whether the shrunk input fails with the same fault rather than a different one. */
function isAlike(error: Error | null, other: Error): boolean {
  return error !== null && faultOf(error) === faultOf(other)
}

function faultOf({ name, message }: Error): string {
  return `${name} ${message.replaceAll(/[0-9]+/g, '#')}`
}

function catchCrashes() {
  let crash: Error | null = null
  const remember = (error: unknown) => {
    crash ??= new BrokenPromiseError('an error that nobody caught', { cause: error })
  }
  process.on('uncaughtException', remember)
  process.on('unhandledRejection', remember)
  return {
    take() {
      const taken = crash
      crash = null
      return taken
    },
    stop() {
      process.off('uncaughtException', remember)
      process.off('unhandledRejection', remember)
    },
  }
}

/** Formats the highest costs beside their limits, with the seeds that replay them. */
export function describePeaks({ peaks: { cpuMs, memoryBytes }, limits }: Report): string {
  const mebibytes = (bytes: number) => (bytes / 2 ** 20).toFixed(0)
  return (
    `at most ${cpuMs.value.toFixed(0)} of ${limits.cpuMsMax} CPU-ms (seed ${cpuMs.seed}), ` +
    `${mebibytes(memoryBytes.value)} of ${mebibytes(limits.memoryBytesMax)} MiB ` +
    `(seed ${memoryBytes.seed})`
  )
}

const shownBytesMax = 2_048

/** Formats a finding with the details needed to reproduce it and write a test. */
export function describeFinding({ target, seed, input, smallest, error }: Finding): string {
  const hex = smallest.subarray(0, shownBytesMax).toString('hex')
  const rest = smallest.length > shownBytesMax ? ` and ${smallest.length - shownBytesMax} more` : ''
  const cause = error.cause instanceof Error ? `\ncaused by ${error.cause.stack}` : ''
  return [
    `target ${target}, seed ${seed}: ${error.stack}${cause}`,
    `again: npm run fuzz -- --target ${target} --seed ${seed} --runs 1`,
    `smallest input (${smallest.length} bytes of ${input.length}): ${hex}${rest}`,
  ].join('\n')
}
