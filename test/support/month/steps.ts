// Declares tests that each build on the previous one: after a failure, the rest fail immediately.

import { it } from 'vitest'

export function steps(): (name: string, work: () => Promise<void>) => void {
  let failed = ''
  return (name, work) => {
    it(name, async () => {
      if (failed !== '') throw new Error(`'${failed}' has failed`)
      failed = name
      await work()
      failed = ''
    })
  }
}
