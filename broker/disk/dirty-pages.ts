// Watches the amount of dirty pages. Linux has two thresholds: at the lower one it starts
// background writeback, and the upper one is the limit. From halfway between them it throttles
// writers, for up to 200 ms at a time. Both the machine and a container's cgroup (v2) have such
// thresholds. Writeback itself can block a writer, too.

import type { Disk, DiskFile } from './disk.ts'

/** Larger than /proc/vmstat and memory.stat. */
const textBytesMax = 32 * 1024
/**
 * The cgroup's thresholds, as fractions of the memory for the page cache: the kernel's defaults.
 */
const groupBackground = 0.1
const groupLimit = 0.2
/**
 * While ext4 allocates blocks for the writeback of a file, appends to it wait, and the allocation
 * may wait behind all that is queued for the disk. A shorter queue than this is soon gone.
 */
const writebackPagesMin = 1024

const machineNames = [
  'nr_dirty',
  'nr_writeback',
  'nr_dirty_background_threshold',
  'nr_dirty_threshold',
] as const
const groupNames = ['file_dirty', 'file_writeback', 'anon'] as const

type Values<Names extends readonly string[]> = (name: Names[number]) => number

/** An open file of kernel statistics, and a test of whether they show that throttling is near. */
interface Gauge {
  readonly file: DiskFile
  readonly readBytes: number
  readonly isHigh: (text: string) => boolean
}

export class DirtyPages {
  readonly #disk: Pick<Disk, 'open' | 'readFile'>
  readonly #buffer = Buffer.allocUnsafeSlow(textBytesMax)
  #gauges: Promise<Gauge[]> | null = null

  constructor(disk: Pick<Disk, 'open' | 'readFile'>) {
    this.#disk = disk
  }

  /**
   * Whether writers may soon have to wait. Rejects without kernel statistics. One call at a time.
   */
  async areMany(): Promise<boolean> {
    this.#gauges ??= this.#find()
    for (const { file, readBytes, isHigh } of await this.#gauges) {
      if (isHigh(await this.#text(file, readBytes))) return true
    }
    return false
  }

  async #text(file: DiskFile, readBytes: number): Promise<string> {
    const count = await file.read(this.#buffer, 0, readBytes, 0)
    return this.#buffer.toString('latin1', 0, count)
  }

  /**
   * Later reads stop behind the named lines: the kernel returns one page per call, and each call
   * wakes a thread. Twice their present length leaves room for all numbers to grow.
   */
  async #gauge<const Names extends readonly string[]>(
    path: string,
    names: Names,
    isHigh: (value: Values<Names>) => boolean,
  ): Promise<Gauge> {
    const file = await this.#disk.open(path, 'read')
    const text = await this.#text(file, textBytesMax)
    const ends = names.map((name) => {
      const line = lineOf(text, name)
      return line === null ? textBytesMax : line.index + line[0].length
    })
    return {
      file,
      readBytes: Math.min(2 * Math.max(...ends), textBytesMax),
      isHigh: (now) => isHigh((name) => Number(lineOf(now, name)?.[1] ?? 0)),
    }
  }

  async #find(): Promise<Gauge[]> {
    const machine = await this.#gauge('/proc/vmstat', machineNames, isMachineHigh)
    const group = await this.#findGroup().catch(() => null)
    return group === null ? [machine] : [machine, group]
  }

  /** Null if the cgroup has no memory limit of its own. */
  async #findGroup(): Promise<Gauge | null> {
    const groups = await this.#disk.readFile('/proc/self/cgroup')
    const [, path = ''] = /^0::(.*)$/m.exec(groups.toString()) ?? []
    const folder = `/sys/fs/cgroup${path}`
    const memoryMax = Number(await this.#disk.readFile(`${folder}/memory.max`))
    if (Number.isNaN(memoryMax)) return null
    const isHigh = (value: Values<typeof groupNames>) => isGroupHigh(value, memoryMax)
    return this.#gauge(`${folder}/memory.stat`, groupNames, isHigh)
  }
}

function isMachineHigh(value: Values<typeof machineNames>): boolean {
  if (value('nr_writeback') >= writebackPagesMin) return true
  const dirty = value('nr_dirty') + value('nr_writeback')
  const background = value('nr_dirty_background_threshold')
  return isHigh(dirty, background, value('nr_dirty_threshold'))
}

function isGroupHigh(value: Values<typeof groupNames>, memoryMax: number): boolean {
  const dirty = value('file_dirty') + value('file_writeback')
  const forPages = memoryMax - value('anon')
  return isHigh(dirty, forPages * groupBackground, forPages * groupLimit)
}

/** True from halfway between the lower threshold, where a steady load stays, and throttling. */
function isHigh(dirty: number, background: number, limit: number): boolean {
  return dirty > background + (limit - background) / 4
}

function lineOf(text: string, name: string): RegExpExecArray | null {
  return new RegExp(`^${name} (\\d+)$`, 'm').exec(text)
}
