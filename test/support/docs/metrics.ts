// Compares the metrics served to Prometheus with the tables of a documentation page.

import { readFileSync } from 'node:fs'
import { checkout } from './code-blocks.ts'

/** The metrics that do not appear in the first column of exactly one row of the page. */
export function notExplainedOnce(served: string, page: string): string[] {
  const rows = readFileSync(`${checkout}/${page}`, 'utf8').match(/^\| `(samsa|process)_.*$/gm) ?? []
  const explained = rows.flatMap((row) => row.split(' | ')[0]?.match(/\w+_\w+/g) ?? [])
  const names = [...served.matchAll(/^# HELP (samsa_\w+)/gm)].map(([, name = '']) => name)
  return names.filter((name) => explained.filter((one) => one === name).length !== 1)
}
