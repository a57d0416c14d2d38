// Watches the amount of dirty pages. Linux has two thresholds: at the lower one it starts
// background writeback, and the upper one is the limit. From halfway between them it throttles
// writers, for up to 200 ms at a time. Both the machine and a container's cgroup (v2) have such
// thresholds.

import type { Disk, DiskFile } from './disk.ts'

/** Larger than /proc/vmstat and memory.stat. */
const textBytesMax = 32 * 1024
/**
 * The cgroup's thresholds, as fractions of the memory for the page cache: the kernel's defaults.
 */
const groupBackground = 0.1
const groupLimit = 0.2

/** An open file of kernel statistics, and a test of whether they show that throttling is near. */
interface Gauge {
  readonly file: DiskFile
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
   * Whether writers may soon be throttled. Rejects without kernel statistics. One call at a time.
   */
  async areMany(): Promise<boolean> {
    this.#gauges ??= this.#find()
    for (const { file, isHigh } of await this.#gauges) {
      const count = await file.read(this.#buffer, 0, textBytesMax, 0)
      if (isHigh(this.#buffer.toString('latin1', 0, count))) return true
    }
    return false
  }

  async #find(): Promise<Gauge[]> {
    const machine = { file: await this.#disk.open('/proc/vmstat', 'read'), isHigh: isMachineHigh }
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
    const file = await this.#disk.open(`${folder}/memory.stat`, 'read')
    return { file, isHigh: (text) => isGroupHigh(text, memoryMax) }
  }
}

function isMachineHigh(text: string): boolean {
  const dirty = valueOf(text, 'nr_dirty') + valueOf(text, 'nr_writeback')
  const background = valueOf(text, 'nr_dirty_background_threshold')
  return isHigh(dirty, background, valueOf(text, 'nr_dirty_threshold'))
}

function isGroupHigh(text: string, memoryMax: number): boolean {
  const dirty = valueOf(text, 'file_dirty') + valueOf(text, 'file_writeback')
  const forPages = memoryMax - valueOf(text, 'anon')
  return isHigh(dirty, forPages * groupBackground, forPages * groupLimit)
}

/** True from halfway between the lower threshold, where a steady load stays, and throttling. */
function isHigh(dirty: number, background: number, limit: number): boolean {
  return dirty > background + (limit - background) / 4
}

function valueOf(text: string, name: string): number {
  return Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? 0)
}
