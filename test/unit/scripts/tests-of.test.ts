// Which tests `npm run test:changed` runs.

import { expect, it } from 'vitest'
import { testsOf } from '../../../scripts/tests-of.ts'

const tidy = 'test/tidy.test.ts'
const log = ['test/unit/broker/log/read.test.ts', 'test/property/broker/log/model.test.ts']
const cleaner = 'test/unit/broker/log/cleaner/crash.test.ts'
const docs = 'test/unit/docs/links.test.ts'

it.each([
  [[], []],
  [['broker/log/segment.ts'], log],
  [['broker/log/cleaner/clean-log.ts'], [cleaner]],
  [['broker/log/untested/deeper/file.ts'], log],
  [['package.json', 'untested/file.ts'], []],
  [
    [cleaner, 'README.md'],
    [cleaner, docs],
  ],
])('selects the tests for the changed files %j', (changed, expected) => {
  expect(testsOf(changed, [tidy, ...log, cleaner, docs])).toEqual([tidy, ...expected])
})
