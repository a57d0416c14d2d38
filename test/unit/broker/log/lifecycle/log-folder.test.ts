// Folders are read ahead of the loader, in order and within a bound.

import { LogFolders } from '@samsa/broker/log/lifecycle/log-folder'
import { expect, it } from 'vitest'

const paths = Array.from({ length: 1000 }, (_, index) => `/logs/t-${index}`)

/** Reads ahead every folder whose path does not end with 7. */
function fakeDisk() {
  const asked: string[] = []
  const listed: string[] = []
  const folderOf = (path: string) => ({
    names: ['b', 'a'],
    contents: new Map([['a', Buffer.from(path)]]),
    ends: new Map(),
  })
  const disk = {
    async readFolders(some: readonly string[]) {
      asked.push(...some)
      return some.map((path) => (path.endsWith('7') ? null : folderOf(path)))
    },
    async list(path: string) {
      listed.push(path)
      return ['b', 'a']
    },
  }
  return { disk, asked, listed }
}

it('gives each folder its own files, and lists those that the disk has left out', async () => {
  const { disk, asked, listed } = fakeDisk()
  const folders = new LogFolders(disk, paths)
  for (const path of paths) {
    const { names, contents } = await folders.take(path)
    expect(names).toEqual(['a', 'b'])
    expect(contents.get('a')?.toString()).toBe(path.endsWith('7') ? undefined : path)
  }
  expect(asked).toEqual(paths)
  expect(listed).toEqual(paths.filter((path) => path.endsWith('7')))
})

it('reads ahead, but not far', async () => {
  const { disk, asked } = fakeDisk()
  const folders = new LogFolders(disk, paths)
  for (const [index, path] of paths.slice(0, 500).entries()) {
    await folders.take(path)
    expect(asked.length - index).toBeGreaterThan(16)
    expect(asked.length - index).toBeLessThanOrEqual(48)
  }
})

it('rejects with the error of a failed listing', async () => {
  const error = new Error('EIO')
  const disk = { ...fakeDisk().disk, list: () => Promise.reject(error) }
  await expect(new LogFolders(disk, ['/logs/t-7']).take('/logs/t-7')).rejects.toBe(error)
})
