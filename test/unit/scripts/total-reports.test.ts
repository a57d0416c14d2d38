// CI's final summary: it must count failures that have no failed test, and set the exit code.

import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

let reports: string

beforeEach(() => {
  reports = mkdtempSync(join(tmpdir(), 'reports-'))
  vi.stubEnv('SAMSA_CI_RERUNS', '')
})
afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(reports, { recursive: true, force: true })
})

function report(step: string, files: { name: string; status: string; tests: string[] }[]): void {
  const testResults = files.map(({ name, status, tests }) => ({
    name,
    status,
    assertionResults: tests.map((test) => ({ status: test, fullName: `a ${test} test` })),
  }))
  writeFileSync(join(reports, `${step}.json`), JSON.stringify({ testResults }))
}

function run(name: string, ...args: string[]) {
  const script = join(import.meta.dirname, '../../../scripts', name)
  const { stdout, status } = spawnSync(process.execPath, [script, ...args], { encoding: 'utf8' })
  return { lines: stdout.trimEnd().split('\n'), code: status }
}

function total(...failedSteps: string[]) {
  const { lines, code } = run('total-reports.ts', reports, ...failedSteps)
  return { lastLine: lines.at(-1), code }
}

it('adds up the reports, and counts each failed step that no failed test explains', () => {
  report('unit', [{ name: 'a.test.ts', status: 'passed', tests: ['passed', 'passed'] }])
  expect(total()).toEqual({ lastLine: '2 passed, 0 failed', code: 0 })
  expect(total('check', 'unit')).toEqual({ lastLine: '2 passed, 2 failed', code: 1 })
  report('go', [
    { name: 'b.test.ts', status: 'failed', tests: ['passed', 'failed'] },
    { name: 'hooks-failed.test.ts', status: 'failed', tests: ['skipped'] },
  ])
  expect(total('go')).toEqual({ lastLine: '3 passed, 2 failed', code: 1 })
})

it("uses the rerun's results for failed files, and names those that passed on rerun", () => {
  const passed = { name: 'a.test.ts', status: 'passed', tests: ['passed'] }
  report('kube', [
    passed,
    { name: 'once.test.ts', status: 'failed', tests: ['failed', 'passed'] },
    { name: 'twice.test.ts', status: 'failed', tests: ['failed'] },
  ])
  expect(total('kube')).toEqual({ lastLine: '2 passed, 2 failed', code: 1 })
  expect(total('kube', 'kube-again')).toEqual({ lastLine: '2 passed, 3 failed', code: 1 })
  const onceAgain = { name: 'once.test.ts', status: 'passed', tests: ['passed', 'passed'] }
  report('kube-again', [onceAgain, { name: 'twice.test.ts', status: 'failed', tests: ['failed'] }])
  expect(total('kube', 'kube-again')).toEqual({ lastLine: '3 passed, 1 failed', code: 1 })
  const faults = run('total-reports.ts', reports).lines.filter((line) => line.startsWith('FAULT'))
  expect(faults).toEqual(['FAULT TO MEND, passed only on its rerun: kube: once.test.ts'])
  report('kube-again', [onceAgain, { name: 'twice.test.ts', status: 'passed', tests: ['passed'] }])
  const { lines, code } = run('total-reports.ts', reports, 'kube')
  expect(code).toBe(0)
  expect(lines).toEqual([
    'kube: 4 passed, 0 failed, 0 skipped',
    '  failed once, and passed then: once.test.ts: a failed test',
    '  failed once, and passed then: twice.test.ts: a failed test',
    'FAULT TO MEND, passed only on its rerun: kube: once.test.ts',
    'FAULT TO MEND, passed only on its rerun: kube: twice.test.ts',
    '4 passed, 0 failed',
  ])
})

it('gives the reason of a failure, without its stack', () => {
  const failureMessages = ['Error: 7 is\nmissing\n    at judge (judge.ts:1:1)']
  const assertionResults = [{ status: 'failed', fullName: 'a test', failureMessages }]
  const testResults = [{ name: 'a.test.ts', status: 'failed', message: '', assertionResults }]
  writeFileSync(join(reports, 'month.json'), JSON.stringify({ testResults }))
  expect(run('total-reports.ts', reports).lines.slice(1, -1)).toEqual([
    '  failed: a.test.ts: a test',
    '    Error: 7 is missing',
  ])
})

it('counts the second run of a suite that left no report', () => {
  const file = { name: 'a.test.ts', status: 'passed', tests: ['passed'] }
  report('kube-again', [file])
  const { lines, code } = run('total-reports.ts', reports, 'kube')
  expect(code).toBe(0)
  expect(lines).toEqual([
    'kube: 1 passed, 0 failed, 0 skipped',
    '  left no report, and was run again',
    'FAULT TO MEND, passed only on its rerun: kube: the whole suite',
    '1 passed, 0 failed',
  ])
  report('kube-again', [{ ...file, status: 'failed', tests: ['failed'] }])
  expect(total('kube', 'kube-again')).toEqual({ lastLine: '0 passed, 1 failed', code: 1 })
})

it('excludes passed files from a rerun, if some file failed', () => {
  const path = (step: string) => join(reports, `${step}.json`)
  const passed = {
    name: join(process.cwd(), 'test/a.test.ts'),
    status: 'passed',
    tests: ['passed'],
  }
  report('unit', [passed])
  expect(run('exclude-passed.ts', path('unit')).code).toBe(1)
  expect(run('exclude-passed.ts', path('crashed'))).toEqual({ lines: [''], code: 0 })
  report('go', [passed, { name: 'hooks-failed.test.ts', status: 'failed', tests: [] }])
  const excluded = { lines: ['--exclude=test/a.test.ts'], code: 0 }
  expect(run('exclude-passed.ts', path('go'))).toEqual(excluded)
})

it('counts a file that passed only on its rerun as a failure at night', () => {
  report('kube', [{ name: 'once.test.ts', status: 'failed', tests: ['failed'] }])
  report('kube-again', [{ name: 'once.test.ts', status: 'passed', tests: ['passed'] }])
  expect(total('kube')).toEqual({ lastLine: '1 passed, 0 failed', code: 0 })
  vi.stubEnv('SAMSA_CI_RERUNS', 'fail')
  expect(total('kube')).toEqual({ lastLine: '1 passed, 1 failed', code: 1 })
})
