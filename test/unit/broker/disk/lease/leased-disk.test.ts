// Writes under a directory while its lease is held and after it is lost.

import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { LeasedDisk } from '@samsa/broker/disk/lease/leased-disk'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { afterEach, beforeEach, expect, it } from 'vitest'

let directory = ''

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'samsa-leased-disk-'))
})

afterEach(async () => {
  await rm(directory, { recursive: true })
})

it.each([
  ['whole', () => directory],
  ['relative', () => `./${relative('.', directory)}`],
  ['with a separator too many', () => `${directory}//`],
])('writes nothing more without the lease, where the path is %s', async (_, pathOf) => {
  const path = pathOf()
  const disk = new LeasedDisk(nodeDisk, { onWait: () => {} })
  const lock = await disk.lock(path)
  const file = await disk.open(join(path, 'records'), 'create')
  await file.write([Buffer.from('a')], 0)
  await lock.release()
  expect(file.writeNow([Buffer.from('b')], 0)).toBe(false)
  await expect(file.write([Buffer.from('b')], 0)).rejects.toThrow('given back')
  await expect(disk.remove(join(path, 'records'))).rejects.toThrow('given back')
  await file.close()
  const again = await disk.open(join(path, 'records'), 'update')
  expect(await again.read(Buffer.alloc(2), 0, 2, 0)).toBe(1)
  await expect(again.truncate(0)).rejects.toThrow('given back')
  await again.close()
  expect((await disk.readFile(join(path, 'records'))).toString()).toBe('a')
})
