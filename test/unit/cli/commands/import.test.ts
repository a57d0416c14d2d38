// The options of `samsa import`.

import { expect, it } from 'vitest'
import { runSamsa } from '../../../support/cli/run-cli.ts'

it.each([
  ['--from none --unrestricted-users', '--unrestricted-users does not go with --from'],
  ['--from none --vhost shop', '--vhost does not go with --from'],
  ['--from none --request-timeout 5s', '--request-timeout does not go with --from'],
  ['--rabbitmq none --override a=b', '--override does not go with --rabbitmq'],
])('refuses %s', async (line, reason) => {
  const result = await runSamsa(['import', ...line.split(' ')])
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(reason) })
})
