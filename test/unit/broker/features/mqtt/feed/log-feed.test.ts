// The feed against a leader whose answers the test gives.

import { LogFeed } from '@samsa/broker/features/mqtt/feed/log-feed'
import type { Namings } from '@samsa/broker/features/mqtt/feed/namings'
import { Reader } from '@samsa/broker/features/mqtt/feed/reader'
import { Routes } from '@samsa/broker/features/mqtt/feed/routes'
import type { Page } from '@samsa/broker/features/mqtt/feed/types'
import type { ReadResponse } from '@samsa/broker/peer/gateway/leader'
import { Leaders } from '@samsa/broker/peer/gateway/leaders'
import { ReadCache } from '@samsa/broker/queues/read/cache'
import { cachedMs } from '@samsa/broker/queues/read/limits'
import { PartitionReader } from '@samsa/broker/queues/read/reader'
import { configKey, type MetadataImage } from '@samsa/controller/image'
import { rulesConfig } from '@samsa/proto/mqtt/rules'
import { type BatchOptions, encodeBatch } from '@samsa/proto/record/batch-builder'
import { expect, it, onTestFinished, vi } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'
import { turns } from '../../../../../support/turns.ts'

const textOf = (page: Page | null) =>
  page && `${page.from}-${page.to} ${page.messages.map(({ name }) => name).join('')}`

const headers = [{ key: 'mqtt.client-id', value: Buffer.from('device') }]

function start(rules = '') {
  const topic = { id: 'id', partitions: [{ leader: 1, leaderEpoch: 0 }] }
  const image = {
    configs: new Map([[configKey('broker', ''), new Map([[rulesConfig, rules]])]]),
    topicsByName: new Map([[rules === '' ? 'mqtt' : 'site', topic]]),
    topicsById: new Map([['id', topic]]),
    backup: { formerClusters: [] },
  } as unknown as MetadataImage
  const time = new FakeTime()
  const logger = { debug() {}, info() {}, warn() {}, error() {} }
  const routes = new Routes()
  const leaders = new Leaders({ image: () => image, clock: time, timers: time })
  const reads: ((response: ReadResponse) => void)[] = []
  const read = () => new Promise<ReadResponse>((resolve) => reads.push(resolve))
  const namings = { of: vi.fn<Namings['of']>(), fresh: vi.fn<Namings['fresh']>() }
  const readCache = new ReadCache(time)
  const own = { image: () => image, clock: time, timers: time, decompressorOf: vi.fn() }
  const partitions = new PartitionReader({ ...own, read, cache: readCache })
  const shared = { routes, leaders, logger, namings, budgetBytes: 1e6, readCache }
  const topicConfig = () => ({ deliveryTarget: '' })
  const reader = new Reader({ ...shared, reader: partitions, topicConfig })
  const retained = { page: vi.fn() }
  const feed = new LogFeed({ ...shared, reader, retained })
  routes.update(image)
  onTestFinished(() => leaders.close())
  onTestFinished(() => partitions.close())
  const [id = ''] = feed.sources()
  /** Answers the oldest read with a record for each letter. Producer 7 has aborted. */
  const respond = async (offset: number, names: string, options: BatchOptions = {}) => {
    await turns(2)
    const records = Array.from(names, (name) => ({ key: Buffer.from(name), value: null, headers }))
    const bytes = [encodeBatch(records, { baseOffset: offset, ...options })] as const
    const [nextOffset, abortedTransactions] = [
      offset + names.length,
      [{ producerId: 7, firstOffset: 0 }],
    ]
    const bounds = { offset, nextOffset, startOffset: 0, endOffset: nextOffset }
    reads.shift()?.({ ...bounds, abortedTransactions, bytes })
    await turns(3)
  }
  const follow = (from: number) => {
    const pages: Page[] = []
    feed.follow(id, from, (page) => void pages.push(page))
    return pages
  }
  return { feed, id, reads, respond, follow, topic, partitions, time, namings }
}

it('reads once for followers and ranges, also for one that joins from behind', async () => {
  const { feed, id, reads, respond, follow } = start()
  const first = follow(0)
  await respond(0, 'abc')
  const second = follow(1)
  await respond(3, 'd', { compression: 'gzip' })
  expect(second.map(textOf)).toEqual(['1-3 bc', '3-4 d'])
  expect(second[1]?.messages[0]).toBe(first[1]?.messages[0])
  expect(textOf(await feed.read(id, { from: 1, to: 2 }))).toBe('1-2 b')
  expect(reads).toHaveLength(1)
})

it('passes over deleted and aborted records, and forgets truncated ones', async () => {
  const { respond, follow } = start()
  const pages = follow(0)
  await respond(5, 'ab')
  await respond(7, 'x', { producerId: 7, isTransactional: true })
  await respond(6, '')
  await respond(6, 'c')
  expect(pages.map(textOf)).toEqual(['5-7 ab', '7-8 ', '6-6 ', '6-7 c'])
})

it('asks the leader again after a while, as the records may have been deleted', async () => {
  const { feed, id, respond, time } = start()
  const stop = feed.follow(id, 0, () => stop())
  await respond(0, 'ab')
  const range = feed.read(id, { from: 2, to: 4 })
  await respond(2, 'cd')
  expect(textOf(await range)).toBe('2-4 cd')
  time.advance(cachedMs + 1)
  const again = [0, 2].map((from) => feed.read(id, { from, to: 4 }))
  for (const _ of again) await respond(4, '')
  expect((await Promise.all(again)).map(textOf)).toEqual(['4-4 ', '4-4 '])
})

it('does not wait for a former leader', async () => {
  const { respond, follow, topic, partitions, time } = start()
  const pages = follow(0)
  await turns(1)
  topic.partitions = [{ leader: 2, leaderEpoch: 1 }]
  partitions.onMetadata()
  await turns(1)
  time.advance(10)
  await turns(1)
  await respond(0, 'old')
  await respond(0, 'new')
  expect(pages.map(textOf)).toEqual(['0-3 new'])
})

it('serves many returning sessions by a few reads', async () => {
  const { feed, id, reads, respond } = start()
  const pages = Array.from({ length: 100 }, () => feed.read(id, { from: 0, to: 1 }))
  await respond(0, 'ab')
  expect(reads).toEqual([])
  expect(new Set((await Promise.all(pages)).map(textOf))).toEqual(new Set(['0-1 a']))
})

it('shares a request for an end only until it is sent', async () => {
  const { feed, id, respond } = start()
  const ends = [feed.ends([id, 'gone']), feed.ends([id])]
  await turns(2)
  ends.push(feed.ends([id]))
  await respond(1, '')
  await respond(2, '')
  expect(await Promise.all(ends)).toEqual([{ [id]: 1 }, { [id]: 1 }, { [id]: 2 }])
})

it('ends a page within a batch that would take too much memory', async () => {
  const { feed, id, respond } = start()
  const reading = feed.read(id, { from: 0, to: 25_000 })
  await respond(0, 'a'.repeat(25_000))
  const page = await reading
  expect(page?.to).toBeLessThan(25_000)
  expect(page?.messages.length).toBe(page?.to)
})

it('asks for newer rules before it renames what a client has sent', async () => {
  const { respond, follow, namings } = start('a=site')
  const spans = ['a', 'b'].map((filter) => ({ filter, from: 0 }))
  namings.of.mockResolvedValue({ origin: 1, spans: spans.slice(0, 1) })
  namings.fresh.mockResolvedValue({ origin: 1, spans })
  const pages = follow(0)
  await respond(0, 'xabc')
  expect(pages[0]?.messages).toMatchObject([
    { name: 'a' },
    { name: 'b' },
    { name: 'site', key: 'c' },
  ])
})
