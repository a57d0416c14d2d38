// The bearer tokens of the HTTP port, when their file changes.

import { TokenFile } from '@samsa/broker/access/security/http/token-file'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'

it('checks concurrent requests against the current token file', async () => {
  const clock = new FakeTime()
  let text = 'old\n'
  const disk = { readFile: async () => Buffer.from(text) }
  const tokens = await TokenFile.open({ path: 'tokens', disk, clock, onUnreadable() {} })
  expect(await tokens.has('old')).toBe(true)
  text = 'new\n'
  clock.advance(3_600_000)
  const responses = await Promise.all(['old', 'old', 'new'].map((token) => tokens.has(token)))
  expect(responses).toEqual([false, false, true])
})

it('reads UTF-16, and takes no comment for a token', async () => {
  const disk = { readFile: async () => Buffer.from('\uFEFF#\r\n# of May\r\nnew\r\n', 'utf16le') }
  const tokens = await TokenFile.open({ path: 'a', disk, clock: new FakeTime(), onUnreadable() {} })
  const responses = await Promise.all(['#', '# of May', 'new'].map((token) => tokens.has(token)))
  expect(responses).toEqual([false, false, true])
})
