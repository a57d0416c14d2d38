// The line that tells how much a command has done.

import { Progress } from '@samsa/cli/format/progress'
import { expect, it } from 'vitest'

it.each([
  [1, 'sent 1 record,'],
  [1200, 'sent 1,200 records,'],
])('the summary counts %i as "%s"', (records, text) => {
  const progress = new Progress(undefined, 'sent', () => ({ records, bytes: 10 }))
  progress.close()
  expect(progress.summary()).toContain(text)
})
