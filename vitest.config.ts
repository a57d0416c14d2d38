// Test projects. `unit` needs only Node and npm and is what `npm test` runs; the other suites need
// more (Java, Go, kcat, root) and have their own npm scripts.

import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitest/config'
import { ChangedFirst } from './scripts/changed-first.ts'

/** As nodes are started: see broker/runtime/garbage.ts. */
const execArgv = ['--expose-gc']
const setupFiles = ['test/support/fresh-seed.ts']

const threads = fileURLToPath(new URL('test/support/built-threads.ts', import.meta.url))
const resolve = { alias: [{ find: /^.*\/runtime\/thread-entry\.ts$/, replacement: threads }] }

export default defineConfig({
  test: {
    sequence: { sequencer: ChangedFirst },
    projects: [
      {
        resolve,
        test: {
          name: 'unit',
          execArgv,
          setupFiles,
          include: [
            'test/{unit,property,scenario,simulation,integration,fuzz}/**/*.test.ts',
            'test/*.test.ts',
          ],
          testTimeout: 30_000,
          hookTimeout: 30_000,
        },
      },
      {
        // Runs suites again with encrypted segments; they must pass unchanged.
        resolve,
        test: {
          name: 'encryption',
          execArgv,
          setupFiles,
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
          testTimeout: 30_000,
          hookTimeout: 30_000,
        },
      },
      {
        resolve,
        test: {
          name: 'conformance',
          include: ['test/conformance/**/*.test.ts'],
          testTimeout: 900_000,
          hookTimeout: 300_000,
          fileParallelism: false,
        },
      },
    ],
  },
})
