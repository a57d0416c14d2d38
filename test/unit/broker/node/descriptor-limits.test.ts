// Connections leave file descriptors for the logs, which borrow those that are free.

import type { Disk } from '@samsa/broker/disk/disk'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import {
  connectionsPossible,
  descriptorLimits,
  logFilesPossible,
} from '@samsa/broker/node/descriptor-limits'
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
  [limits('20000'), 18_500, 1_000],
  [limits('1024'), 512, 341],
  [limits('unlimited'), Number.POSITIVE_INFINITY, 1_000],
  [null, Number.POSITIVE_INFINITY, 1_000],
])('derives the shares from the process limits %j', async (text, connections, logFiles) => {
  expect(await descriptorLimits(systemWith(text))).toEqual({ connections, logFiles })
})

it('gives a positive connection limit on this system', async () => {
  expect((await descriptorLimits(nodeDisk)).connections).toBeGreaterThan(0)
})

it.each([
  [18_500, 0, 10_250],
  [18_500, 18_500, 1_000],
  [1_000_000, 0, 20_000],
  [Number.POSITIVE_INFINITY, 0, 1_000],
])('of %d connections, %i leave the logs %i files', (connections, connected, files) => {
  expect(logFilesPossible({ connections, logFiles: 1_000 }, connected)).toBe(files)
})

it('admits the whole share of connections if logs return files, and never exceeds the sum', () => {
  const shares = { connections: 512, logFiles: 341 }
  expect(connectionsPossible(shares, 0)).toBe(512)
  for (let connected = 0; connected < shares.connections; connected++) {
    const files = logFilesPossible(shares, connected)
    expect(connectionsPossible(shares, files)).toBeGreaterThan(connected)
    expect(connectionsPossible(shares, files) + files).toBe(512 + 341)
  }
})
