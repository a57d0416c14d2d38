// Usage: exclude-passed.ts REPORT. Prints the vitest options, one per line, that rerun only the
// files that failed in that report; exit code 1 if none failed. Prints nothing for a suite that
// left no report, so that all of it runs again.

import { existsSync } from 'node:fs'
import { relative } from 'node:path'
import { failuresOf, readResults } from './vitest-report.ts'

const [path = ''] = process.argv.slice(2)
if (!existsSync(path)) process.exit(0)
const results = readResults(path)
const passed = results.filter((file) => failuresOf(file).length === 0)
if (passed.length === results.length) process.exit(1)
for (const { name } of passed) console.log(`--exclude=${relative(process.cwd(), name)}`)
