// Test projects. `unit` and `isolated` are `npm test`. They, `integration` and `encryption` need only
// Node and npm; `conformance` needs more (Java, Go, kcat, root) and runs by `npm run suite`.

import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitest/config'
import { ChangedFirst } from './scripts/changed-first.ts'

const root = fileURLToPath(new URL('.', import.meta.url))

/** A real node and a real cluster. */
const smoke = [
  'test/integration/cli/npm-start.test.ts',
  'test/integration/broker/data-path.test.ts',
  'test/integration/broker/partition/replica/three-nodes.test.ts',
]
/** They repeat their work with a crash at every step, which takes long. */
const crashes = 'test/{unit,property}/**/*crash*.test.ts'
const pure = globSync(['test/{unit,property,scenario}/**/*.test.ts', 'test/*.test.ts'], {
  cwd: root,
  exclude: [crashes],
})
/** A module cannot be replaced once another file has loaded it. */
const mocking = pure.filter((path) => readFileSync(root + path, 'utf8').includes('vi.mock('))
/** It generates code with protobufjs, whose global settings other files change. */
const tidy = 'test/tidy.test.ts'
const long = globSync(['test/{integration,simulation,fuzz}/**/*.test.ts', crashes], {
  cwd: root,
  exclude: smoke,
})

/** Give none an `exclude`: it would replace the `--exclude` by which CI reruns only what failed. */
function project(name: string, test: object) {
  const threads = {
    find: /^.*\/runtime\/thread-entry\.ts$/,
    replacement: `${root}test/support/built-threads.ts`,
  }
  return {
    resolve: { alias: [threads] },
    test: {
      name,
      // As nodes are started: see broker/runtime/garbage.ts.
      execArgv: ['--expose-gc'],
      setupFiles: ['test/support/fresh-seed.ts'],
      testTimeout: 30_000,
      hookTimeout: 30_000,
      ...test,
    },
  }
}

export default defineConfig({
  test: {
    globalSetup: 'test/support/fresh-native.ts',
    sequence: { sequencer: ChangedFirst },
    projects: [
      // Its files share processes: one for each would take as long as all their tests.
      project('unit', {
        include: pure.filter((path) => !mocking.includes(path) && path !== tidy),
        isolate: false,
        setupFiles: ['test/support/fresh-seed.ts', 'test/support/shared-process.ts'],
      }),
      project('isolated', { include: [...mocking, tidy, ...smoke] }),
      // Its limits are for hangs: beside the other lanes of CI, a test takes many times as long.
      project('integration', {
        include: long,
        setupFiles: ['test/support/fresh-seed.ts', 'test/support/failed-logs.ts'],
        testTimeout: 180_000,
        hookTimeout: 180_000,
      }),
      // Runs suites again with encrypted segments; they must pass unchanged.
      project('encryption', {
        env: { SAMSA_TEST_ENCRYPTION: '1' },
        include: [
          'test/unit/broker/log/**/{crash,disk-partition-log,faults,read,retention}.test.ts',
          'test/unit/broker/log/**/{background-writes,segment-scan,transactions,truncation}.test.ts',
          'test/unit/broker/log/{move,recovery}/**/*.test.ts',
          'test/property/broker/log/**/*.test.ts',
          'test/integration/broker/log/**/*.test.ts',
          'test/integration/broker/{data-path,transactions}.test.ts',
          'test/integration/broker/partition/replica/**/*.test.ts',
        ],
      }),
      {
        test: {
          name: 'conformance',
          include: ['test/conformance/**/*.test.ts'],
          setupFiles: ['test/support/failed-logs.ts'],
          testTimeout: 900_000,
          hookTimeout: 300_000,
          fileParallelism: false,
        },
      },
    ],
  },
})
