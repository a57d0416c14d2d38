// After any sequence of writes, truncations, moves, shutdowns and crashes, a log has the batches
// that it promised, and its indexes, epochs, producers and transactions agree with them.

import * as fc from 'fast-check'
import { it } from 'vitest'
import { sizeFromEnvironment } from '../../../support/conformance/target.ts'
import { histories, runHistory } from '../../../support/disk/crashing-log.ts'

const numRuns = sizeFromEnvironment('SAMSA_CRASH_HISTORIES', 300)

it(
  'a log agrees with its batches after repeated crashes',
  { timeout: numRuns * 500 },
  async () => await fc.assert(fc.property(histories, runHistory), { numRuns }),
)
