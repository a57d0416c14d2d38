// Keeps the nodes' logs of a test file that has failed. A cluster often closes before its test is
// known to have failed, so all logs are copied, and those of a file that passes are deleted.

import { existsSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { afterAll, expect, type RunnerTask, TestRunner } from 'vitest'
import { cacheDir, keptLogsDir } from './conformance/target.ts'

function hasFailed(task: RunnerTask): boolean {
  return task.result?.state === 'fail' || ('tasks' in task && task.tasks.some(hasFailed))
}

if (keptLogsDir() === undefined) {
  const path = expect.getState().testPath ?? ''
  // With the pid, because a rerun that passes must not delete the logs of the first run.
  const name = [basename(dirname(path)), basename(path, '.test.ts'), process.pid].join('-')
  const folder = join(cacheDir, 'reports/logs', name)
  const { file } = TestRunner.getCurrentSuite()
  process.env.SAMSA_TEST_KEEP_LOGS = folder
  // Hooks run in reverse order, so the file's own have closed their clusters by then.
  afterAll(() => {
    if (!hasFailed(file)) rmSync(folder, { recursive: true, force: true })
    else if (existsSync(folder)) console.error(`The logs of the nodes are in ${folder}`)
  })
}
