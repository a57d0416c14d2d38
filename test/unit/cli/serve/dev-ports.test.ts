// The ports that `samsa dev` derives from its Kafka port.

import { derivedPorts, nodesMax, portMax, upwardPortMax } from '@samsa/cli/serve/dev-ports'
import { expect, it } from 'vitest'

it('are above a low port', () => {
  expect(Object.values(derivedPorts(9092))).toEqual([9092, 14_092, 19_092, 24_092, 29_092])
})

it.each([upwardPortMax, upwardPortMax + 1, 60_999])('exist for all nodes with port %i', (port) => {
  const ports = Object.values(derivedPorts(port))
  expect(Math.max(...ports) + nodesMax - 1).toBeLessThanOrEqual(portMax)
  expect(new Set(ports).size).toBe(ports.length)
})
