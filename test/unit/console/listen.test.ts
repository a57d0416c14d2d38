// The cost of the console's port on a development node whose console is never opened.

import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'

it("importing the console's listener does not load undici, which takes 14 MB", () => {
  const url = import.meta.resolve('@samsa/console/listen')
  const script = `await import('${url}')
    process.stdout.write(String(process.moduleLoadList.some((name) => name.includes('undici'))))`
  const cwd = fileURLToPath(new URL('../../..', import.meta.url))
  const given = ['--input-type=module', '--eval', script]
  expect(execFileSync(process.execPath, given, { cwd, encoding: 'utf8' })).toBe('false')
})
