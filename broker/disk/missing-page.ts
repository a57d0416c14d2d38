// Detects pages that did not reach the device before a power failure: they read as zeros.

import type { DiskFile } from './disk.ts'

/** The unit in which the kernel writes files back. */
const pageBytes = 4096

export async function hasZeroPage(
  file: Pick<DiskFile, 'read'>,
  from: number,
  to: number,
): Promise<boolean> {
  const page = Buffer.allocUnsafe(pageBytes)
  for (let at = from; at < to;) {
    const pageEnd = at - (at % pageBytes) + pageBytes
    const count = await file.read(page, 0, Math.min(pageEnd, to) - at, at)
    if (page.subarray(0, count).every((byte) => byte === 0)) return true
    at = pageEnd
  }
  return false
}
