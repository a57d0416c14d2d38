// Filters compare numbers exactly, at any length.

import { parseFilter } from '@samsa/broker/config/filter/parse'
import { compileFilter } from '@samsa/broker/queues/filter/compile'
import { expect, it } from 'vitest'

it.each([
  ['id = 1234567890123456789', '1234567890123456789', true],
  ['id = 1234567890123456789', ' +1234567890123456789.0', true],
  ['id = 1234567890123456789', '1.234567890123456789e18', true],
  ['id = 1234567890123456789', '1234567890123456788', false],
  ['id in (5, 1234567890123456789)', '1234567890123456790', false],
  ['id > 9007199254740992', '9007199254740993', true],
  ['id < -9007199254740992', '-9007199254740993', true],
  ['id < 0.3', '0.29999999999999999999', true],
  [`id < ${'9'.repeat(400)}`, '1e399', true],
  ['not id = 5', 'five', false],
])('%s, of %s, is %s', (filter, id, passes) => {
  expect(compileFilter(parseFilter(filter)).accepts(() => id)).toBe(passes)
})
