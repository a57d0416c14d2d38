// `npm run sim` runs the simulators of queues, outside of the test runner.

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { repositoryDir } from '../support/tidy/source-files.ts'

it.each(['share', 'held'])('runs the simulator %s and sums up its seeds', async (what) => {
  const args = ['scripts/sim.ts', '--what', what, '--seeds', '3']
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: repositoryDir })
  expect(stdout).toMatch(new RegExp(`^${what}: 3 seeds from 1 in .* s, 0 broken; \\w+ [1-9]`))
})
