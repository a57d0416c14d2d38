// The lease on systems without Linux's lock: it refuses a second process, and a killed holder's
// successor need not wait.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DirectoryLockedError } from '@samsa/broker/disk/directory-lock'
import { identityByProcess, identityFor } from '@samsa/broker/disk/lease/holder-identity'
import { lockAndLease } from '@samsa/broker/disk/lease/leased-disk'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'

const sourceOf = (path: string) => new URL(`../../../../../broker/disk/${path}`, import.meta.url)
const times = { leaseMs: 60_000, renewMs: 100, watchMs: 75_000 }
let folder = ''

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'samsa-holder-'))
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
})

afterEach(async () => {
  vi.restoreAllMocks()
  await rm(folder, { recursive: true })
})

it('refuses a second process, and lets the next one in at once after a kill', async () => {
  const code = `
    const { lockAndLease } = await import('${sourceOf('lease/leased-disk.ts').href}')
    const { nodeDisk } = await import('${sourceOf('node-disk.ts').href}')
    Object.defineProperty(process, 'platform', { value: 'darwin' })
    await lockAndLease(nodeDisk, ${JSON.stringify(folder)}, { times: ${JSON.stringify(times)} })
    console.log('held')
    setInterval(() => undefined, 1000)
  `
  const holder = spawn(process.execPath, ['--input-type=module', '-e', code], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void holder.kill('SIGKILL'))
  await once(holder.stdout, 'data')
  const refused = lockAndLease(nodeDisk, folder, { times, onWait: () => {} })
  await expect(refused).rejects.toBeInstanceOf(DirectoryLockedError)
  holder.kill('SIGKILL')
  await once(holder, 'exit')
  const onWait = vi.fn()
  const { lock } = await lockAndLease(nodeDisk, folder, { times, onWait })
  expect(onWait).not.toHaveBeenCalled()
  expect(lock.formerMayWrite).toBe(false)
  await lock.release()
})

it('knows nothing of the processes of other machines and containers', async () => {
  const identity = await identityByProcess(folder)
  expect(identity).toMatchObject({ text: (await identityFor(folder))?.text })
  const ofNoProcess = identity.text.replace(/\d+$/, String(2 ** 30))
  expect(identity.hasEnded(ofNoProcess)).toBe(true)
  for (const holder of [identity.text, `other-${ofNoProcess}`, `${ofNoProcess}x`, '']) {
    expect(identity.hasEnded(holder)).toBe(false)
  }
})
