// The files of a directory lease, on disks that refuse some operations.

import { mkdir, mkdtemp, open, rm, rmdir, utimes } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LeaseFiles, type LeaseOperations } from '@samsa/broker/disk/lease/lease-files'
import { afterEach, beforeEach, expect, it } from 'vitest'

const holder = { identity: 'test', formerMayWrite: false }
let directory = ''

async function refusal(code: string): Promise<never> {
  throw Object.assign(new Error('refused'), { code })
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'samsa-lease-files-'))
})

afterEach(async () => {
  await rm(directory, { recursive: true })
})

it('records that it created a lease file even if a later step fails', async () => {
  const files = new LeaseFiles(directory)
  expect(await files.take(1, holder)).toBe(true)
  // A directory in place of an older lease file cannot be unlinked.
  const stubborn = join(directory, '.samsa-lease.0')
  await mkdir(stubborn)
  await expect(files.take(2, holder)).rejects.toThrow()
  expect(files.newestCreated).toBe(2)
  await rmdir(stubborn)
  expect(await files.take(3, holder)).toBe(true)
  expect(await files.newest()).toMatchObject({ generation: 3, identity: 'test' })
})

it('renews a lease where utimes is not permitted, as on an SMB share', async () => {
  const files = new LeaseFiles(directory, { open, utimes: () => refusal('EPERM') })
  await files.take(1, holder)
  await utimes(join(directory, '.samsa-lease.1'), 1_000, 1_000)
  const before = await files.newest()
  expect(await files.renew(1)).toBe(true)
  const after = await files.newest()
  expect(after?.beat).toBeGreaterThan(before?.beat ?? 0)
  expect(after).toEqual({ ...before, beat: after?.beat })
  await rm(join(directory, '.samsa-lease.1'))
  expect(await files.renew(1)).toBe(false)
})

it('takes its own lease again on a disk without room for a file', async () => {
  let isFull = false
  const openWhereRoom: LeaseOperations['open'] = (path, flags) =>
    isFull && flags === 'wx' ? refusal('ENOSPC') : open(path, flags)
  const files = new LeaseFiles(directory, { open: openWhereRoom, utimes })
  await files.take(1, holder)
  isFull = true
  expect(await files.take(2, holder)).toBe(true)
  expect(await files.newest()).toMatchObject({ generation: 2, identity: 'test', isReleased: false })
  await new LeaseFiles(directory).take(3, holder)
  expect(await files.take(3, holder)).toBe(false)
  await expect(
    new LeaseFiles(directory, { open: openWhereRoom, utimes }).take(4, holder),
  ).rejects.toThrow('refused')
})
