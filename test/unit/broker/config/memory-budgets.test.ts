// What follows from a memory limit, and which configs win over it.

import { withDynamicConfigs } from '@samsa/broker/config/broker-config'
import {
  memoryBudgets,
  memoryLimitBytesMin,
  unlimited,
  whyTooSmall,
} from '@samsa/broker/config/memory-budgets'
import { describe, expect, it } from 'vitest'
import { loadBrokerConfig } from '../../../support/broker-config.ts'

const MiB = 1024 * 1024
const limits = [128, 192, 256, 512, 768, 1024, 1440, 4096].map((mebibytes) => mebibytes * MiB)

/** What heap and buffers take if all budgets are used at once. */
function sumOf(limitBytes: number): number {
  const { heapBytes, network, queuedRequestBytes, ...rest } = memoryBudgets(limitBytes)
  const received = network.ordinaryFrameBytes + network.largeFrameBytes + queuedRequestBytes
  const grpc = rest.grpcAppendBytes + rest.grpcResponseBytes
  const chunks = received + network.largeBytes + network.pooledBytes
  return (heapBytes ?? Number.NaN) + chunks + grpc + rest.cleanerMapBytes
}

describe('memoryBudgets', () => {
  it.each(limits)('leaves room for the process itself under %i bytes', (limitBytes) => {
    expect(sumOf(limitBytes)).toBeLessThanOrEqual(limitBytes - 40 * MiB)
  })

  it('has room for two batches of the default size at the minimum', () => {
    const { network, queuedRequestBytes } = memoryBudgets(memoryLimitBytesMin)
    const least = Math.min(network.ampleBytes, network.largeFrameBytes, queuedRequestBytes)
    expect(least).toBeGreaterThan(2 * 1_048_588)
  })

  it('has the buffers of a node without a limit from 1440 MiB on', () => {
    const { network, ...rest } = memoryBudgets(1440 * MiB)
    expect(network).toEqual({ ...unlimited.network, tlsWriteBytes: 256 * 1024 })
    const { queuedRequestBytes, followerBytes, cleanerMapBytes } = unlimited
    expect(rest).toMatchObject({ queuedRequestBytes, followerBytes, cleanerMapBytes })
  })

  it('refuses a limit below the minimum, and names that', () => {
    expect([null, ...limits].map(whyTooSmall).filter((why) => why !== null)).toEqual([])
    expect(whyTooSmall(memoryLimitBytesMin - 1)).toBe(
      'a memory limit of 127 MiB is too small: a node needs at least 128 MiB',
    )
  })
})

describe('the configs that follow from memory', () => {
  const load = (memoryLimitBytes: number | null, ...overrides: string[]) => {
    const text = 'node.id=1\nprocess.roles=broker,controller'
    return loadBrokerConfig({ text, overrides, memoryLimitBytes }).config
  }

  it('have their usual defaults without a limit', () => {
    expect(load(null)).toMatchObject({
      maxConnections: 2 ** 31 - 1,
      socketRequestMaxBytes: 100 * MiB,
      queuedMaxRequestBytes: 64 * MiB,
      logCleanerDedupeBufferBytes: 32 * MiB,
    })
  })

  it('shrink under a limit, also after a dynamic change', () => {
    const clusterDefault = new Map([['log.retention.ms', '1']])
    const { config } = withDynamicConfigs(load(432 * MiB), { broker: new Map(), clusterDefault })
    expect(config).toMatchObject({
      maxConnections: 13_824,
      socketRequestMaxBytes: 72 * MiB,
      queuedMaxRequestBytes: 16 * MiB,
      logCleanerDedupeBufferBytes: 8 * MiB,
    })
  })

  it('keep the values that are set', () => {
    const names = ['socket.request.max.bytes', 'queued.max.request.bytes', 'max.connections']
    const set = [...names, 'log.cleaner.dedupe.buffer.size'].map((name) => `${name}=${200 * MiB}`)
    expect(load(256 * MiB, ...set)).toMatchObject({
      maxConnections: 200 * MiB,
      socketRequestMaxBytes: 200 * MiB,
      queuedMaxRequestBytes: 200 * MiB,
      logCleanerDedupeBufferBytes: 200 * MiB,
    })
  })

  it('admit a request with a batch of message.max.bytes', () => {
    expect(load(128 * MiB, `message.max.bytes=${25 * MiB}`).socketRequestMaxBytes).toBe(50 * MiB)
  })
})
