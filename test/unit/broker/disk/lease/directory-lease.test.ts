// A directory's lease from one process to the next, on the real disk.

import { mkdtemp, open, rm, utimes } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DirectoryLease, leaseTimes } from '@samsa/broker/disk/lease/directory-lease'
import { LeaseFiles } from '@samsa/broker/disk/lease/lease-files'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'

const options = {
  identity: null,
  times: { leaseMs: 100, renewMs: 30, watchMs: 125 },
  onWait: () => {},
}
let directory = ''

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'samsa-directory-lease-'))
})

afterEach(async () => {
  vi.restoreAllMocks()
  await rm(directory, { recursive: true })
})

it('reports that a former holder may still write until a holder has settled that', async () => {
  await new LeaseFiles(directory).take(1, { identity: '', formerMayWrite: false })
  const first = await DirectoryLease.take(directory, options)
  expect(first.formerMayWrite).toBe(true)
  // The first holder's start-up fails before it has checked any log.
  await first.release()
  const second = await DirectoryLease.take(directory, options)
  expect(second.formerMayWrite).toBe(true)
  second.settled()
  await second.release()
  const third = await DirectoryLease.take(directory, options)
  expect(third.formerMayWrite).toBe(false)
  await third.release()
})

it('expires while the machine sleeps, and is taken again when it is needed', async () => {
  const lease = await DirectoryLease.take(directory, { ...options, times: leaseTimes })
  const wokenMs = Date.now() + 60_000
  vi.spyOn(Date, 'now').mockImplementation(() => wokenMs)
  expect(lease.isHeld()).toBe(false)
  await lease.held()
  expect(await new LeaseFiles(directory).newest()).toMatchObject({ generation: 2 })
  await lease.release()
})

it('is lost when another process has taken it over while the machine slept', async () => {
  const lease = await DirectoryLease.take(directory, { ...options, times: leaseTimes })
  await new LeaseFiles(directory).take(2, { identity: '', formerMayWrite: false })
  const wokenMs = Date.now() + 60_000
  vi.spyOn(Date, 'now').mockImplementation(() => wokenMs)
  await expect(lease.during(async () => 'written')).rejects.toThrow('taken')
  expect(await lease.lost).toBeInstanceOf(Error)
  await lease.release()
})

it('survives a few disk errors, but not persistent ones', async () => {
  let refusals = 0
  const times = { leaseMs: 2_000, renewMs: 20, watchMs: 2_500 }
  const openOrNot: typeof open = (...args) => {
    if (refusals-- > 0) throw Object.assign(new Error('the disk refuses'), { code: 'EIO' })
    return open(...args)
  }
  const operations = { open: openOrNot, utimes }
  const lease = await DirectoryLease.take(directory, { ...options, times, operations })
  const sleep = (ms: number) => {
    const wokenMs = Date.now() + ms
    vi.spyOn(Date, 'now').mockImplementation(() => wokenMs)
  }
  refusals = 3
  sleep(60_000)
  await lease.held()
  expect(refusals).toBeLessThan(0)
  refusals = Number.POSITIVE_INFINITY
  sleep(60_000)
  await expect(lease.held()).rejects.toThrow('the disk refuses')
  await lease.release()
})
