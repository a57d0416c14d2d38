// Maps changed files to their tests, which lie at test/<kind>/<path of the source>. Pure.

import { dirname } from 'node:path/posix'

/** Checks every file, and takes a few seconds. */
const tidy = 'test/tidy.test.ts'

/** The tests in the folders of the changed files, the changed tests, and the tidy test. */
export function testsOf(changed: readonly string[], tests: readonly string[]): string[] {
  const folders = new Set(changed.map((path) => (path.endsWith('.md') ? 'docs' : dirname(path))))
  const mirrored = (test: string) => dirname(test).split('/').slice(2).join('/')
  return tests.filter(
    (test) => test === tidy || changed.includes(test) || folders.has(mirrored(test)),
  )
}
