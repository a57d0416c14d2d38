// Connections leave file descriptors for the logs.

import type { Disk } from '@samsa/broker/disk/disk'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { connectionsPossible } from '@samsa/broker/wiring/connection-limit'
import { expect, it } from 'vitest'

function systemWith(text: string | null): Disk {
  return {
    ...nodeDisk,
    status: async () =>
      text === null ? null : { kind: 'file' as const, sizeBytes: 0, modifiedMs: 0 },
    readFile: async () => Buffer.from(text ?? ''),
  }
}

const limits = (openFiles: string) =>
  `Limit                     Soft Limit           Hard Limit           Units
Max cpu time              unlimited            unlimited            seconds
Max open files            ${openFiles.padEnd(20)} 1048576              files
`

it.each([
  [limits('20000'), 18_500],
  [limits('1024'), 512],
  [limits('unlimited'), Number.POSITIVE_INFINITY],
  [null, Number.POSITIVE_INFINITY],
])('derives the connection limit from the process limits %j', async (text, connections) => {
  expect(await connectionsPossible(systemWith(text))).toBe(connections)
})

it('gives a positive connection limit on this system', async () => {
  expect(await connectionsPossible(nodeDisk)).toBeGreaterThan(0)
})
