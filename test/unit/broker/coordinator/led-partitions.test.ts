// Tracking of the partitions that a node leads, shared by all coordinators.

import { LedPartitions } from '@samsa/broker/coordinator/led-partitions'
import { beforeEach, describe, expect, it } from 'vitest'
import { FakeTime } from '../../../support/fake-time.ts'
import { settle } from '../../../support/memory-partition-writer.ts'

const intervalMs = 1_000

class Partition {
  readonly name: string
  readonly log: string[]
  isServed = false

  constructor(name: string, log: string[]) {
    this.name = name
    this.log = log
  }

  load(): Promise<void> {
    this.log.push(`load ${this.name}`)
    this.isServed = true
    return Promise.resolve()
  }

  call<Response>(requestFor: (token: number) => unknown): Promise<Response> {
    return Promise.resolve(requestFor(7) as Response)
  }

  close(): void {
    this.log.push(`close ${this.name}`)
  }
}

let time: FakeTime
let log: string[]
let led: LedPartitions<unknown, Partition>

beforeEach(() => {
  time = new FakeTime()
  log = []
  led = new LedPartitions({
    partitionFor: (key) => key.length,
    make: ({ partition, leaderEpoch }) => new Partition(`${partition}@${leaderEpoch}`, log),
    periodicTasks: [
      { intervalMs: () => intervalMs, act: ({ name }) => log.push(`see to ${name}`) },
      { intervalMs: () => 10 * intervalMs, act: ({ name }) => log.push(`air ${name}`) },
    ],
    timers: time,
  })
})

const asked = { refused: (error: string) => error, signal: new AbortController().signal }

describe('the partitions that a node leads', () => {
  it('are reloaded for each new leader epoch, but not for the same or an older one', async () => {
    await led.onElected(3, 1)
    await led.onElected(3, 1)
    await led.onElected(3, 0)
    await led.onElected(3, 2)
    led.onResigned(3)
    expect(log).toEqual(['load 3@1', 'close 3@1', 'load 3@2', 'close 3@2'])
    expect(led.isServing(3)).toBe(false)
  })

  it('get requests by key; keys of other partitions get NOT_COORDINATOR', async () => {
    await led.onElected(3, 1)
    expect(await led.call('abc', (token) => token, asked)).toBe(7)
    expect(await led.call('a', (token) => token, asked)).toBe('NOT_COORDINATOR')
  })

  it('are maintained one per event loop iteration, each task at its own interval', async () => {
    await led.onElected(1, 0)
    await led.onElected(2, 0)
    log.length = 0
    time.advance(intervalMs)
    expect(log).toEqual(['see to 2@0'])
    await settle()
    expect(log).toEqual(['see to 2@0', 'see to 1@0'])
    led.onResigned(1)
    log.length = 0
    time.advance(9 * intervalMs)
    await settle()
    expect(log.toSorted()).toEqual(['air 2@0', 'see to 2@0'])
  })

  it('are neither loaded nor maintained after close', async () => {
    await led.onElected(1, 0)
    led.close()
    await led.onElected(2, 0)
    time.advance(10 * intervalMs)
    expect(log).toEqual(['load 1@0', 'close 1@0'])
  })
})
