// What CI reads in a JSON report of vitest.

import { readFileSync } from 'node:fs'

export interface FileResult {
  /** The file's path. */
  readonly name: string
  readonly status: string
  /** The error of its hooks or imports. */
  readonly message?: string
  readonly assertionResults: readonly {
    readonly status: string
    readonly fullName: string
    readonly failureMessages?: readonly string[]
  }[]
}

export function readResults(path: string): readonly FileResult[] {
  const report = JSON.parse(readFileSync(path, 'utf8')) as { testResults: readonly FileResult[] }
  return report.testResults
}

/** The failed tests, or the file's name if only its hooks or imports failed. */
export function failuresOf({ name, status, assertionResults }: FileResult): string[] {
  const tests = assertionResults.filter((test) => test.status === 'failed')
  if (tests.length > 0) return tests.map(({ fullName }) => `${name}: ${fullName}`)
  return status === 'failed' ? [name] : []
}

const reasonCharsMax = 400

/** The start of each error message of a file, on one line. */
export function reasonsOf({ message = '', assertionResults }: FileResult): string[] {
  const errors = [message, ...assertionResults.flatMap((test) => test.failureMessages ?? [])]
  return errors
    .filter((error) => error !== '')
    .map((error) => error.replace(/\n\s+at [\s\S]*/, '').replaceAll(/\s+/g, ' '))
    .map((reason) => reason.slice(0, reasonCharsMax))
}
