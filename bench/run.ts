// `npm run bench`: measures Samsa and Apache Kafka in turn on this machine, prints a comparison,
// and can write the page of figures in the docs. For fairness both get the same tools, disk and
// topics, a warm-up of the same size, and the same state of the page cache before each measured
// run. All rounds are printed; their median counts.

import { requireJars } from './java.ts'
import { measureAll } from './measure.ts'
import { type BenchOptions, help, parseOptions } from './options.ts'
import { writePages } from './page.ts'
import { machineLines, printComparison, printRun } from './report.ts'
import { misses } from './requirements.ts'
import { type Results, type Run, readResults, resultsFile, saveResults } from './results.ts'
import type { RowName } from './rows.ts'

async function main(): Promise<void> {
  const args = process.argv.slice(2)
  const options = parseOptions(args)
  if (options === undefined) {
    console.log(help)
    return
  }
  const results = options.from.length > 0 ? kept(options) : await measured(options, args)
  printComparison(results.runs, options.systems)
  if (options.writesPage) console.log(`\nwritten: ${writePages(results).join(', ')}`)
  const missed = options.checks ? misses(results.runs) : []
  if (missed.length > 0) throw new Error(`requirements are missed:\n  ${missed.join('\n  ')}`)
}

/** Saved after every run, so that an interrupted bench keeps its figures. */
async function measured(options: BenchOptions, args: readonly string[]): Promise<Results> {
  requireJars()
  const machine = machineLines()
  console.log(machine.join('\n'))
  const runs: Run[] = []
  const command = ['npm run bench', ...(args.length === 0 ? [] : ['--', ...args])].join(' ')
  const results = { machine, command, options, runs }
  const file = resultsFile()
  const failed = new Set<RowName>()
  console.log(`results go to ${file}`)
  for await (const run of measureAll(options)) {
    if ('error' in run) {
      console.error(`${run.row} has failed: ${messageOf(run.error)}`)
      failed.add(run.row)
      continue
    }
    printRun(run)
    runs.push(run)
    saveResults(file, results)
  }
  console.log(`\nkept in ${file} after ${Math.ceil(process.uptime() / 60)} min`)
  if (failed.size === 0) return results
  printComparison(runs, options.systems)
  const again = `--rows ${[...failed].join()}`
  throw new Error(`rows have failed; measure them by ${again}, and join both files by --from`)
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

/** The machine and the options are taken from the first file. */
function kept({ from }: BenchOptions): Results {
  const all = from.map(readResults)
  const [first] = all
  if (first === undefined) throw new Error('no results')
  for (const { machine } of all) {
    if (machine.join() !== first.machine.join())
      throw new Error('these are of different machines or versions')
  }
  const commands = [...new Set(all.map(({ command }) => command))]
  return { ...first, command: commands.join('\n'), runs: all.flatMap(({ runs }) => runs) }
}

try {
  await main()
} catch (error) {
  console.error(`bench: ${messageOf(error)}`)
  // Also ends the nodes of a start that has failed.
  process.exit(1)
}
