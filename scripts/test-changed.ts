// `npm run test:changed`: the unit and integration tests of the files being worked on.

import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { filesChangedSince, testsOf } from './tests-of.ts'

const help = `Runs the tests in the folders of changed files. They need only Node and npm.

Usage: npm run test:changed -- [COMMIT]

  COMMIT  changes count from this commit on (default HEAD: those that are not committed)`

function main(since = 'HEAD'): number {
  if (since === '--help') {
    console.log(help)
    return 0
  }
  const changed = filesChangedSince(since)
  const all = globSync('test/**/*.test.ts', { exclude: ['test/conformance/**'] })
  const tests = testsOf(changed, all)
  console.log(`${changed.length} changed files: ${tests.length} of ${all.length} test files`)
  const projects = ['unit', 'isolated', 'integration'].map((name) => `--project=${name}`)
  const vitest = ['run', ...projects, '--maxWorkers=100%', ...tests]
  return spawnSync('node_modules/.bin/vitest', vitest, { stdio: 'inherit' }).status ?? 1
}

process.exitCode = main(process.argv[2])
