// freePort returns distinct ports even before anything listens on them.

import { expect, it } from 'vitest'
import { freePort } from '../../support/conformance/ports.ts'

it('freePort returns distinct ports', async () => {
  for (let round = 0; round < 50; round++) {
    const ports = new Set<number>()
    for (let count = 0; count < 16; count++) ports.add(await freePort())
    expect(ports.size).toBe(16)
  }
})
