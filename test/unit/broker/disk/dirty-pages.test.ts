// Predicting write throttling by the kernel from its machine and container statistics.

import { DirtyPages } from '@samsa/broker/disk/dirty-pages'
import { describe, expect, it } from 'vitest'
import { MemoryDisk } from '../../../support/disk/memory-disk.ts'

const machine = (dirty: number, writeback = 0) =>
  `nr_free_pages 100\nnr_dirty ${dirty}\nnr_writeback ${writeback}\nnr_writeback_temp 7\n` +
  'nr_dirty_threshold 2000\nnr_dirty_background_threshold 1000\npgpgin 5\n'
const group = (dirty: number, anon = 0) =>
  `anon ${anon}\nfile 900000\nfile_mapped 0\nfile_dirty ${dirty}\nfile_writeback 10\n`

async function pagesOf(files: Readonly<Record<string, string>>) {
  const disk = new MemoryDisk()
  const set = async (path: string, text: string) => {
    await disk.makeDirectory(path.slice(0, path.lastIndexOf('/')))
    const file = await disk.open(path, 'create')
    await file.truncate(0)
    await file.write([Buffer.from(text)], 0)
    await file.close()
  }
  for (const [path, text] of Object.entries(files)) await set(path, text)
  return { pages: new DirtyPages(disk), set }
}

describe('the machine', () => {
  it('has many dirty pages above a quarter of the way between its two thresholds', async () => {
    const { pages, set } = await pagesOf({ '/proc/vmstat': machine(1250) })
    expect(await pages.areMany()).toBe(false)
    await set('/proc/vmstat', machine(1251))
    expect(await pages.areMany()).toBe(true)
    await set('/proc/vmstat', machine(900, 351))
    expect(await pages.areMany()).toBe(true)
    await set('/proc/vmstat', machine(900))
    expect(await pages.areMany()).toBe(false)
  })

  it('counts as busy during writeback of 1,024 pages, however few are dirty', async () => {
    const { pages, set } = await pagesOf({ '/proc/vmstat': machine(0, 1023) })
    expect(await pages.areMany()).toBe(false)
    await set('/proc/vmstat', machine(0, 1024))
    expect(await pages.areMany()).toBe(true)
  })

  it('is still measured after every counter before the thresholds has grown', async () => {
    const others = (value: number) => `nr_other_counter ${value}\n`.repeat(60)
    const text = (value: number, dirty: number) => others(value) + machine(dirty) + others(value)
    const { pages, set } = await pagesOf({ '/proc/vmstat': text(0, 0) })
    expect(await pages.areMany()).toBe(false)
    await set('/proc/vmstat', text(10 ** 15, 1250))
    expect(await pages.areMany()).toBe(false)
    await set('/proc/vmstat', text(10 ** 15, 1251))
    expect(await pages.areMany()).toBe(true)
  })

  it('cannot be measured without /proc/vmstat', async () => {
    const { pages } = await pagesOf({})
    await expect(pages.areMany()).rejects.toThrow('ENOENT')
  })
})

describe('a container', () => {
  const stat = '/sys/fs/cgroup/pod/memory.stat'
  const limited = {
    '/proc/vmstat': machine(0),
    '/proc/self/cgroup': '1:name=systemd:/other\n0::/pod\n',
    '/sys/fs/cgroup/pod/memory.max': '1000000\n',
  }

  it('has many dirty pages by its own memory limit, even if the machine has none', async () => {
    const { pages, set } = await pagesOf({ ...limited, [stat]: group(124_990) })
    expect(await pages.areMany()).toBe(false)
    await set(stat, group(124_991))
    expect(await pages.areMany()).toBe(true)
  })

  it('allows fewer dirty pages the more memory its processes use', async () => {
    const { pages, set } = await pagesOf({ ...limited, [stat]: group(70_000, 300_000) })
    expect(await pages.areMany()).toBe(false)
    await set(stat, group(70_000, 500_000))
    expect(await pages.areMany()).toBe(true)
  })

  it('without a memory limit uses the machine’s thresholds', async () => {
    const unlimited = { ...limited, '/sys/fs/cgroup/pod/memory.max': 'max\n' }
    const { pages } = await pagesOf({ ...unlimited, [stat]: group(900_000) })
    expect(await pages.areMany()).toBe(false)
  })
})
