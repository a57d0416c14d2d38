// The table of differences in guides/rabbitmq.md is the list that the differential test goes by.

import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { differencesTable } from '../../support/rabbit/differential/differences.ts'

it('guides/rabbitmq.md has the list of differences: change both together', () => {
  const page = readFileSync('docs/guides/rabbitmq.md', 'utf8')
  expect(/^\| \| in Samsa .*\n(\|.*\n)+/m.exec(page)?.[0]).toBe(differencesTable())
})
