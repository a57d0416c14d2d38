// The table of differences in RABBITMQ.md is the list that the differential test goes by.

import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { differencesTable } from '../../support/rabbit/differential/differences.ts'

it('RABBITMQ.md has the list of differences: change both together', () => {
  const page = readFileSync('docs/reference/RABBITMQ.md', 'utf8')
  expect(/^\| Subject \| Behavior in Samsa .*\n(\|.*\n)+/m.exec(page)?.[0]).toBe(differencesTable())
})
