// Fuzzes the parsers of all external input: `npm run fuzz -- --minutes 10`.
// Prints each failure with the seed that replays it, and fails if there is one. The highest CPU
// time and memory of an input are printed; they fail only with SAMSA_TEST_FIGURES=check.

import { parseArgs } from 'node:util'
import {
  describeFinding,
  describePeaks,
  type Finding,
  runTarget,
} from '../test/fuzz/engine/run-target.ts'
import { targets } from '../test/fuzz/targets.ts'

const usage = `usage: npm run fuzz -- [options]

  --minutes M    for all targets together (10)
  --seed N       of the first input (the time in seconds)
  --runs N       inputs for each target at most
  --target NAME  only one of:
${targets.map(({ name }) => `                   ${name}\n`).join('')}`

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    target: { type: 'string' },
    seed: { type: 'string', default: String(Math.floor(Date.now() / 1_000)) },
    runs: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
})
if (values.help) {
  process.stdout.write(usage)
  process.exit(0)
}
const minutes = Number(values.minutes)
const seed = Number(values.seed)
const runsMax = values.runs === undefined ? Number.POSITIVE_INFINITY : Number(values.runs)
const chosen = targets.filter(({ name }) => values.target === undefined || name === values.target)
if (chosen.length === 0 || !(minutes > 0) || !Number.isSafeInteger(seed) || !(runsMax > 0)) {
  process.stderr.write(usage)
  process.exit(2)
}

const timeMaxMs = (minutes * 60_000) / chosen.length
let findings = 0
for (const target of chosen) {
  const startedMs = performance.now()
  const report = await runTarget(target, { seed, runsMax, timeMaxMs, onFinding })
  findings += report.findings.length
  const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1)
  const megabytes = (report.bytes / 1e6).toFixed(1)
  process.stdout.write(
    `${target.name}: ${report.runs} inputs from seed ${seed}, ${megabytes} MB in ${seconds} s, ` +
      `${report.findings.length} findings; ${describePeaks(report)}\n`,
  )
}

function onFinding(finding: Finding): void {
  process.stdout.write(`${describeFinding(finding)}\n\n`)
}
process.exitCode = findings > 0 ? 1 : 0
