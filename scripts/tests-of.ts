// Finds the tests of changed files, which lie at test/<kind>/<path of the source>.

import { execFileSync } from 'node:child_process'
import { dirname } from 'node:path/posix'

/** Checks every file, and takes a few seconds. */
const tidy = 'test/tidy.test.ts'

/**
 * The tests in the folders of the changed files, the changed tests, and the tidy test. A source
 * folder without tests stands for the nearest folder above it that has some.
 */
export function testsOf(changed: readonly string[], tests: readonly string[]): string[] {
  const mirrored = (test: string) => dirname(test).split('/').slice(2).join('/')
  const tested = new Set(tests.map(mirrored))
  const folderOf = (path: string): string => {
    const folder = dirname(path)
    return folder === '.' || tested.has(folder) ? folder : folderOf(folder)
  }
  const folders = new Set(changed.map((path) => (path.endsWith('.md') ? 'docs' : folderOf(path))))
  return tests.filter(
    (test) => test === tidy || changed.includes(test) || folders.has(mirrored(test)),
  )
}

/** Includes untracked files. Throws outside a git checkout. */
export function filesChangedSince(commit: string): string[] {
  return [
    ...git('diff', '--name-only', commit, '--'),
    ...git('ls-files', '--others', '--exclude-standard'),
  ]
}

function git(...args: string[]): string[] {
  const output = execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe' })
  return output.split('\n').filter((line) => line !== '')
}
