// JSON whose indentation would be far larger than itself.

import { jsonPieces } from '@samsa/console/app/text/json'
import { expect, it } from 'vitest'

const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth)

it('does not indent JSON that is nested very deeply', () => {
  expect(jsonPieces(nested(20))).toHaveLength(40)
  expect(jsonPieces(nested(1_000))?.length).toBeUndefined()
})
