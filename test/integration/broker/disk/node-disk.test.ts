// Checks the real disk against the contract of its interface, in its own folder.

import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { readFileIfExists, replaceFile } from '@samsa/broker/disk/atomic-file'
import { isDiskFull, isNotFound, isSystemError } from '@samsa/broker/disk/disk-errors'
import { ImmediateWrites } from '@samsa/broker/disk/immediate-writes'
import { nodeDisk } from '@samsa/broker/disk/node-disk'
import { native } from '@samsa/proto/record/native'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { sendsFromFiles } from '../../../support/disk/file-ranges.ts'

let folder = ''
const at = (name: string) => join(folder, name)

const threadIo = '/proc/thread-self/io'
/** Bytes that this thread has requested from storage devices. */
const requestedBytes = () => Number(/^read_bytes: (\d+)/m.exec(readFileSync(threadIo, 'utf8'))?.[1])

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'samsa-disk-'))
})

afterEach(async () => {
  await rm(folder, { recursive: true })
})

describe.runIf(native.makeFolder)('makeFolderWith', () => {
  it('leaves the same as the single operations', async () => {
    expect(await nodeDisk.makeFolderWith(at('größe'), 'id', 'text €\n')).toBe(true)
    await nodeDisk.makeDirectory(at('steps'))
    await replaceFile(nodeDisk, at('steps/id'), Buffer.from('text €\n'), 'durable')
    const stateOf = async (name: string) => ({
      names: await readdir(at(name)),
      text: await readFile(at(`${name}/id`), 'utf8'),
      modes: [statSync(at(name)).mode, statSync(at(`${name}/id`)).mode],
    })
    expect(await stateOf('größe')).toEqual(await stateOf('steps'))
  })

  it('does not change what exists', async () => {
    await nodeDisk.makeFolderWith(at('new'), 'id', 'first')
    expect(await nodeDisk.makeFolderWith(at('new'), 'id', 'second')).toBe(false)
    expect(await readFile(at('new/id'), 'utf8')).toBe('first')
  })

  it.each([
    ['ENOENT', 'missing/new', 'id'],
    ['ENAMETOOLONG', 'new', 'x'.repeat(300)],
    ['EINVAL', 'new\0more', 'id'],
  ])('rejects with %s', async (code, path, name) => {
    await expect(nodeDisk.makeFolderWith(at(path), name, 'text')).rejects.toMatchObject({ code })
  })
})

describe('a file', () => {
  it('is written at any position by many buffers, and read back', async () => {
    const file = await nodeDisk.open(at('f'), 'create')
    await file.write([Buffer.from('hello '), Buffer.from('world')], 0)
    await file.write([Buffer.from('W')], 6)
    await file.write([Buffer.from('!')], 20)
    const buffer = Buffer.alloc(30, 1)
    expect(await file.read(buffer, 2, 28, 0)).toBe(21)
    expect(buffer.subarray(2, 23)).toEqual(
      Buffer.concat([Buffer.from('hello World'), Buffer.alloc(9), Buffer.from('!')]),
    )
    expect(await file.read(buffer, 0, 10, 21)).toBe(0)
    await file.sync()
    await file.close()
  })

  it.each([
    [200_000, 0],
    [200_000, 64 * 1024],
    [900_000, 64 * 1024],
  ])('of %i bytes is read whole with only %i cached', async (sizeBytes, cachedBytes) => {
    const content = randomBytes(sizeBytes)
    const file = await nodeDisk.open(at('f'), 'create')
    await file.write([content.subarray(0, cachedBytes)], 0)
    await file.write([content.subarray(cachedBytes)], cachedBytes)
    await file.sync()
    const drop = ['iflag=nocache,skip_bytes', `skip=${cachedBytes}`, 'count=0', 'status=none']
    execFileSync('dd', [`if=${at('f')}`, ...drop])
    const buffer = Buffer.alloc(content.length)
    expect(await file.read(buffer, 7, content.length - 7, 7)).toBe(content.length - 7)
    expect(buffer.subarray(7).equals(content.subarray(7))).toBe(true)
    await file.close()
  })

  // The kernel reads ahead in the calling thread, which may then wait for the file system.
  it.runIf(existsSync(threadIo)).each([16, 256])(
    'that is not cached is read in pieces of %i KiB without read-ahead on the event loop',
    async (kibibytes) => {
      const content = randomBytes(32 * 1024 * 1024)
      const file = await nodeDisk.open(at('f'), 'create')
      await file.write([content], 0)
      await file.sync()
      execFileSync('dd', [`if=${at('f')}`, 'iflag=nocache', 'count=0', 'status=none'])
      const [buffer, length] = [Buffer.alloc(content.length), kibibytes * 1024]
      let requested = 0
      for (let position = 0; position < content.length; position += length) {
        // Without the limit on reads per iteration, as for a consumer's batch headers.
        const before = requestedBytes()
        file.cached?.read(buffer, position, length, position)
        requested += requestedBytes() - before
        await file.read(buffer, position, length, position)
        await nextIteration()
      }
      await file.close()
      expect(buffer.equals(content)).toBe(true)
      // Not 0: pages of Node's executable count, too.
      expect(requested).toBeLessThan(content.length / 8)
    },
  )

  it('is read from the page cache at its start, middle and end if that has all of it', async () => {
    const content = randomBytes(10 * 1024 * 1024)
    const file = await nodeDisk.open(at('f'), 'create')
    await file.write([content], 0)
    const positions = [0, content.length / 2, content.length - 5_000, content.length - 100]
    const counts = positions.map((at) => file.cached?.read(Buffer.alloc(100), 0, 100, at) ?? 0)
    await file.close()
    expect(counts).toEqual(Array(4).fill((await sendsFromFiles(folder)) ? 100 : 0))
  })

  // Checking the page cache maps the file, anew for each read if many files are read in turn.
  it.runIf(native.readCached !== undefined).each(['write', 'writeNow'] as const)(
    'is read right after %s without a check of the page cache, and later with one',
    async (method) => {
      const nowMs = performance.now()
      const clock = vi.spyOn(performance, 'now').mockReturnValue(nowMs)
      vi.spyOn(ImmediateWrites.prototype, 'run').mockImplementation((_, write) => write() > 0)
      onTestFinished(() => void vi.restoreAllMocks())
      const isMapped = () => readFileSync('/proc/self/maps', 'utf8').includes(at('f'))
      const file = await nodeDisk.open(at('f'), 'create')
      onTestFinished(() => file.close())
      const { cached } = file
      await file[method]([Buffer.from('ab'), Buffer.from('cd')], 0)
      const expected = (await sendsFromFiles(folder)) ? 'bcd' : ''
      const read = () => {
        const buffer = Buffer.alloc(3)
        return buffer.toString('utf8', 0, cached?.read(buffer, 0, 3, 1))
      }
      expect([read(), isMapped()]).toEqual([expected, false])
      clock.mockReturnValue(nowMs + 2_000)
      expect([read(), isMapped()]).toEqual([expected, true])
    },
  )

  it('reports the error of a read', async () => {
    const directory = await nodeDisk.open(folder, 'read')
    await expect(directory.read(Buffer.alloc(1), 0, 1, 0)).rejects.toThrow('EISDIR')
    await directory.close()
  })

  it('writes more buffers in one call than the kernel limit (IOV_MAX)', async () => {
    const file = await nodeDisk.open(at('f'), 'create')
    const buffers = Array.from({ length: 3000 }, (_, index) => Buffer.from(`${index},`))
    await file.write(buffers, 0)
    await file.close()
    expect((await readFile(at('f'))).equals(Buffer.concat(buffers))).toBe(true)
  })

  it('accepts small writes, but refuses a large one in writeNow', async () => {
    const file = await nodeDisk.open(at('f'), 'create')
    await file.write([Buffer.from('0123456789')], 0)
    // Whether writeNow succeeds depends on the speed of the machine's disk.
    const isWritten = file.writeNow([Buffer.from('ab'), Buffer.from('cd')], 4)
    if (!isWritten) await file.write([Buffer.from('abcd')], 4)
    expect(file.writeNow([Buffer.alloc(1024 * 1024)], 0)).toBe(false)
    await file.close()
    expect((await readFile(at('f'))).toString()).toBe('0123abcd89')
  })

  it('reports ENOSPC on a full disk, also when writeNow is tried first', async () => {
    const full = await nodeDisk.open('/dev/full', 'update')
    const write = async () =>
      full.writeNow([Buffer.from('x')], 0) || full.write([Buffer.from('x')], 0)
    await expect(write()).rejects.toMatchObject({ code: 'ENOSPC' })
    await full.close()
  })

  it('accepts an empty list of buffers, and empty buffers', async () => {
    const file = await nodeDisk.open(at('f'), 'create')
    await file.write([], 0)
    await file.write([Buffer.alloc(0)], 0)
    await file.write([Buffer.alloc(0), Buffer.from('x'), Buffer.alloc(0)], 0)
    await file.close()
    expect((await nodeDisk.status(at('f')))?.sizeBytes).toBe(1)
  })

  it('is shortened and extended by truncate', async () => {
    const file = await nodeDisk.open(at('f'), 'create')
    await file.write([Buffer.from('0123456789')], 0)
    await file.truncate(4)
    await file.truncate(6)
    await file.close()
    expect(await nodeDisk.readFile(at('f'))).toEqual(Buffer.from('0123\0\0'))
  })

  it('is created only in create mode, and is not writable in read mode', async () => {
    for (const mode of ['read', 'update'] as const) {
      await expect(nodeDisk.open(at('absent'), mode)).rejects.toSatisfy(isNotFound)
    }
    await (await nodeDisk.open(at('absent'), 'create')).close()
    const again = await nodeDisk.open(at('absent'), 'read')
    await expect(again.write([Buffer.from('x')], 0)).rejects.toSatisfy(isSystemError)
    await again.close()
  })

  it('distinguishes a full disk from other errors', async () => {
    const full = await nodeDisk.open('/dev/full', 'update')
    await expect(full.write([Buffer.from('x')], 0)).rejects.toSatisfy(isDiskFull)
    await full.close()
    expect(isDiskFull(Object.assign(new Error('quota'), { code: 'EDQUOT' }))).toBe(true)
    expect(isDiskFull(Object.assign(new Error('broken'), { code: 'EIO' }))).toBe(false)
    expect(isSystemError(new RangeError('of ours'))).toBe(false)
    expect(isSystemError(Object.assign(new Error('of Node'), { code: 'ERR_OUT_OF_RANGE' }))).toBe(
      false,
    )
  })
})

describe('a folder', () => {
  it('is created with its parents, listed, synced, and removed recursively', async () => {
    await nodeDisk.makeDirectory(at('a/b/c'))
    await nodeDisk.makeDirectory(at('a/b/c'))
    await (await nodeDisk.open(at('a/b/f'), 'create')).close()
    expect((await nodeDisk.list(at('a/b'))).sort((x, y) => x.localeCompare(y))).toEqual(['c', 'f'])
    await nodeDisk.syncDirectory(at('a/b'))
    await nodeDisk.remove(at('a'))
    expect(await nodeDisk.status(at('a'))).toBeNull()
    await nodeDisk.remove(at('a'))
  })

  it('is removed without what its symbolic links point to', async () => {
    await nodeDisk.makeDirectory(at('a'))
    await nodeDisk.makeDirectory(at('other'))
    await writeFile(at('other/kept'), '')
    await symlink(at('other'), at('a/link'))
    await symlink(at('missing'), at('a/dangling'))
    await nodeDisk.remove(at('a'))
    expect((await readdir(folder, { recursive: true })).sort()).toEqual(['other', 'other/kept'])
  })

  it('is renamed as a whole', async () => {
    await nodeDisk.makeDirectory(at('a'))
    await (await nodeDisk.open(at('a/f'), 'create')).close()
    await nodeDisk.rename(at('a'), at('b'))
    expect(await nodeDisk.list(at('b'))).toEqual(['f'])
    await expect(nodeDisk.rename(at('a'), at('c'))).rejects.toSatisfy(isNotFound)
  })
})

it('status reports the kind of file, and null for a dangling symlink', async () => {
  await nodeDisk.makeDirectory(at('d'))
  await symlink(at('gone'), at('l'))
  expect((await nodeDisk.status(at('d')))?.kind).toBe('directory')
  expect(await nodeDisk.status(at('l'))).toBeNull()
  expect((await nodeDisk.status('/dev/null'))?.kind).toBe('other')
})

it('space reports usable and total bytes', async () => {
  const { totalBytes, usableBytes } = await nodeDisk.space(folder)
  expect(usableBytes).toBeGreaterThan(0)
  expect(totalBytes).toBeGreaterThanOrEqual(usableBytes)
})

it('replaceFile replaces the whole file, despite a leftover temporary file', async () => {
  expect(await readFileIfExists(nodeDisk, at('f'))).toBeNull()
  await replaceFile(nodeDisk, at('f'), Buffer.from('old and long'), 'durable')
  const left = await nodeDisk.open(at('f.tmp'), 'create')
  await left.write([Buffer.from('left by a crash, and longer than what comes')], 0)
  await left.close()
  await replaceFile(nodeDisk, at('f'), Buffer.from('new'), 'rebuildable')
  expect((await readFileIfExists(nodeDisk, at('f')))?.toString()).toBe('new')
  expect(await nodeDisk.list(folder)).toEqual(['f'])
})
