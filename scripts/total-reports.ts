// Adds up vitest's JSON reports for CI and prints the totals as the last line:
// `N passed, N failed`. Usage: total-reports.ts REPORT_DIR [FAILED_STEP]... A failed step without a
// failed test in its report (a type error, a suite that crashed) counts as one failure. A file's
// result in STEP-again.json replaces that in STEP.json, or the failure of a step that left no
// report. Files that passed only on their rerun are named above the totals, as faults to mend;
// with SAMSA_CI_RERUNS=fail each counts as a failure.

import { existsSync, readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { type FileResult, failuresOf, readResults, reasonsOf } from './vitest-report.ts'

const again = '-again'

function main(): void {
  const [reportDir = '', ...failedSteps] = process.argv.slice(2)
  const names = existsSync(reportDir) ? readdirSync(reportDir).sort() : []
  const reports = new Map(
    names
      .filter((name) => name.endsWith('.json'))
      .map((name) => [name.slice(0, -'.json'.length), readResults(join(reportDir, name))]),
  )
  const onlyAgain = (step: string) => !reports.has(step) && reports.has(step + again)
  const unexplained = failedSteps.filter(
    (step) => !reports.get(step)?.some(hasFailed) && !onlyAgain(step),
  )
  const flaky: string[] = []
  let passed = 0
  let failed = unexplained.length
  for (const step of new Set([...reports.keys()].map((name) => name.replace(/-again$/, '')))) {
    const repeated = reports.get(step + again) ?? []
    const first = reports.get(step) ?? repeated
    const second = new Map(repeated.map((file) => [file.name, file]))
    const files = first.map((file) => second.get(file.name) ?? file)
    const failures = files.flatMap(failuresOf)
    const count = (status: string) => countOf(files, (one) => one === status)
    const skipped = countOf(files, (one) => one !== 'passed' && one !== 'failed')
    console.log(`${step}: ${count('passed')} passed, ${failures.length} failed, ${skipped} skipped`)
    if (onlyAgain(step)) console.log('  left no report, and was run again')
    for (const failure of failures) console.log(`  failed: ${failure}`)
    for (const once of first.flatMap(failuresOf)) {
      if (!failures.includes(once)) console.log(`  failed once, and passed then: ${once}`)
    }
    // The output of the first run is far above, and often cut off.
    for (const reason of first.flatMap(reasonsOf)) console.log(`    ${reason}`)
    for (const { name } of first.filter(hasFailed)) {
      if (second.get(name)?.status === 'passed') flaky.push(`${step}: ${relative('.', name)}`)
    }
    if (onlyAgain(step) && failures.length === 0) flaky.push(`${step}: the whole suite`)
    passed += count('passed')
    failed += failures.length
  }
  for (const step of unexplained) console.log(`  failed: the step ${step}`)
  for (const one of flaky) console.log(`FAULT TO MEND, passed only on its rerun: ${one}`)
  if (process.env.SAMSA_CI_RERUNS === 'fail') failed += flaky.length
  console.log(`${passed} passed, ${failed} failed`)
  process.exitCode = failed === 0 ? 0 : 1
}

function hasFailed(file: FileResult): boolean {
  return failuresOf(file).length > 0
}

function countOf(files: readonly FileResult[], counts: (status: string) => boolean): number {
  return files.flatMap((file) => file.assertionResults).filter((test) => counts(test.status)).length
}

main()
