// Measures this process and its disks for the management API.

import { totalmem } from 'node:os'
import type { BrokerConfig } from '../../../config/broker-config.ts'
import { nodeDisk } from '../../../disk/node-disk.ts'
import { reserveBytesMax, reserveFractionMax } from '../../../log/limits.ts'
import type { LogManager } from '../../../log/log-manager.ts'
import { descriptorLimit } from '../../../node/descriptor-limits.ts'
import { usableCores } from '../../../node/kernel-limits.ts'
import type { ProcessStats } from './node-stats.ts'

export async function processStats(
  logs: Pick<LogManager, 'describe' | 'full'>,
  config: BrokerConfig,
): Promise<ProcessStats> {
  const [directories, descriptors] = await Promise.all([logs.describe(), descriptorLimit(nodeDisk)])
  const [fullest] = directories
    .filter(({ usableBytes }) => usableBytes >= 0)
    .toSorted((a, b) => a.usableBytes - b.usableBytes)
  const fitting = Math.min(
    reserveBytesMax,
    Math.floor((fullest?.totalBytes ?? 0) * reserveFractionMax),
  )
  const { rss, heapUsed, heapTotal, external } = process.memoryUsage()
  return {
    pid: process.pid,
    uptimeMs: Math.round(process.uptime() * 1000),
    processors: usableCores(),
    memory: { rss, heapUsed, heapTotal, external, limit: config.memory.limitBytes ?? totalmem() },
    descriptorsMax: Number.isFinite(descriptors) ? descriptors : 0,
    disk: {
      freeBytes: fullest?.usableBytes ?? 0,
      reserveBytes: config.logDirReserveBytes ?? fitting,
      isFull: logs.full,
    },
  }
}
