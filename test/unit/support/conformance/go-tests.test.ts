// What is reported of a run of `go test -json`.

import { expect, it } from 'vitest'
import { goTestResults } from '../../../support/conformance/go-tests.ts'

const lines = (...events: object[]) => events.map((event) => JSON.stringify(event)).join('\n')

it('reports no failure if every test passes or is skipped', () => {
  const events = lines(
    { Action: 'output', Test: 'TestA', Output: '=== RUN   TestA\n' },
    { Action: 'pass', Test: 'TestA' },
    { Action: 'output', Test: 'TestB', Output: '=== RUN   TestB\n' },
    { Action: 'skip', Test: 'TestB' },
    { Action: 'output', Output: 'PASS\n' },
    { Action: 'pass' },
  )
  expect(goTestResults(events)).toEqual({
    passed: ['TestA'],
    skipped: ['TestB'],
    failed: [],
    failureText: '',
  })
})

it('names a test that hangs, with its output and the stack traces', () => {
  const { failed, failureText } = goTestResults(
    lines(
      { Action: 'output', Test: 'TestHangs', Output: 'waiting for records\n' },
      { Action: 'pass', Test: 'TestOther' },
      { Action: 'output', Test: 'TestOther', Output: 'panic: test timed out after 5m0s\n' },
      { Action: 'fail' },
    ),
  )
  expect(failed).toEqual(['the package', 'TestHangs'])
  expect(failureText).toBe('waiting for records\npanic: test timed out after 5m0s\n')
})
