// Records in the console: searching, reading, copying and sending, with and without schemas.

import { buffer } from 'node:stream/consumers'
import { addPartitions } from '@samsa/kafka-client/topics/topics'
import type { Locator } from 'playwright-core'
import { expect, it } from 'vitest'
import {
  addTopics,
  framed,
  largeBytes,
  orderCount,
  timeOfOrder,
  write,
} from '../../support/console/contents.ts'
import { controls, markup } from '../../support/console/hostile.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

/** The values of the orders with these numbers. */
function orders(...numbers: readonly number[]): string[] {
  return numbers.map((n) => `{"id":"order-${n}"}`)
}

export function recordTests(stage: Stage): void {
  const values = () => stage.browser.rows('Messages').locator('td.value').allTextContents()
  const panel = () => stage.browser.page.getByRole('complementary')
  const value = () => panel().locator('section.bytes').nth(1)
  const shownValue = () => value().locator('pre').textContent()
  const download = async (link: Locator) => {
    const [file] = await Promise.all([stage.browser.page.waitForEvent('download'), link.click()])
    return await buffer(await file.createReadStream())
  }

  it('come newest first, page by page back to the beginning', async () => {
    const { browser } = stage
    await stage.open('/topics/orders')
    await browser.press('Load older')
    await browser.shows('100 shown')
    await browser.press('Load older')
    await browser.shows('No older messages.')
    const all = Array.from({ length: orderCount }, (_, n) => orderCount - 1 - n)
    expect(await values()).toEqual(orders(...all))
  })

  it('are read from the beginning, from a time, and from an offset of a partition', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/orders')
    const begin = page.getByLabel('Start offset')
    await begin.selectOption('Oldest first')
    await eventually(async () => (await values()).slice(0, 2)).toEqual(orders(0, 1))
    await browser.press('Load newer')
    await browser.shows('100 shown')
    await begin.selectOption('From timestamp')
    await page.getByLabel('Timestamp', { exact: true }).fill(timeOfOrder(117))
    await browser.press('Search')
    await eventually(values).toEqual(orders(117, 118, 119))
    await page.getByLabel('Partition', { exact: true }).selectOption('Partition 1')
    await eventually(values).toEqual(orders(118))
    await begin.selectOption('From offset')
    await page.getByLabel('Offset', { exact: true }).fill('37')
    await browser.press('Search')
    await eventually(values).toEqual(orders(112, 115, 118))
  })

  it('are searched by text and by key, and the results can be downloaded', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/orders')
    await page.getByLabel('Search text').fill('order-4')
    await browser.press('Search')
    await eventually(values).toEqual(orders(49, 48, 47, 46, 45, 44, 43, 42, 41, 40, 4))
    await page.getByLabel('Exact key').fill('key-4')
    await page.keyboard.press('Enter')
    await eventually(values).toEqual(orders(4))
    const file = await download(page.getByRole('button', { name: 'Download' }))
    expect(JSON.parse(file.toString())).toMatchObject({
      topic: 'orders',
      key: 'key-4',
      value: '{"id":"order-4"}',
      headers: [{ key: 'source', value: 'shop' }],
    })
    await page.getByLabel('Exact key').fill('key-5')
    await browser.press('Search')
    await browser.shows('No message matches.')
    await Promise.all([page.waitForRequest(/key=key-5/), browser.press('Search')])
    await page.getByLabel('Exact key').fill('key-4')
    await page.getByLabel('Time range').selectOption('Last 7 days')
    await eventually(values).toEqual(orders(4))
  })

  it('are found by a key in the index', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/orders?from=oldest')
    await page.getByLabel('Key or id').fill('key-4')
    await browser.press('Search')
    await eventually(values).toEqual(orders(4))
    await page.getByLabel('Key or id').fill('absent')
    await browser.press('Search')
    await browser.shows('No message matches.')
  })

  it('are searched in any case, and filtered by a field of JSON or of a schema', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/orders?find=ORDER-119')
    await eventually(values).toEqual(orders(119))
    await page.getByLabel('Search text').clear()
    const filter = async (text: string) => {
      await page.getByLabel('Field filter').fill(text)
      await browser.press('Search')
    }
    await filter('id')
    await browser.shows('The field filter needs one of = !=')
    await filter('id = Order-11')
    await eventually(values).toEqual(orders(11))
    expect(new URL(page.url()).searchParams.get('field')).toBe('id = Order-11')
    await stage.open('/topics/sales')
    await filter('item = coffee')
    await eventually(values).toEqual(['{"item":"coffee"}'])
    await browser.shows('The field filter skipped messages')
    await inspect(browser, 'field-filter')
  })

  it('are downloaded as they are listed, oldest first, whatever was written since', async () => {
    const { client } = stage
    await addTopics(client, ['saved'])
    await write(client, 'saved', [{ value: 'first' }, { value: 'second' }])
    const page = await stage.open('/topics/saved')
    await eventually(values).toEqual(['second', 'first'])
    await write(client, 'saved', [{ value: 'third' }])
    const file = await download(page.getByRole('button', { name: 'Download' }))
    expect(file.toString().match(/(?<="value":")\w+/g)).toEqual(['first', 'second'])
  })

  it('of an open transaction are marked, and left out of the committed ones', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/payments?record=0-0')
    await browser.rows('Messages', 'under way').getByText('open', { exact: true }).waitFor()
    await browser.shows('Its transaction, or one before it, is open')
    await browser.shows('1 shown (1 uncommitted)')
    await inspect(browser, 'open-record')
    await page.getByLabel('Committed only').check()
    await browser.shows('No messages.')
  })

  it('of a new partition appear while Live is on', async () => {
    const { browser, client } = stage
    await addTopics(client, ['growing'])
    await write(client, 'growing', [{ value: 'old' }])
    await stage.open('/topics/growing')
    await eventually(values).toEqual(['old'])
    await addPartitions(client, 'growing', 2)
    await eventually(async () => (await client.refresh(['growing']))[0]?.partitions.length).toBe(2)
    await write(client, 'growing', [{ value: 'new', partition: 1 }])
    await browser.press('Live')
    await eventually(values).toEqual(['new', 'old'])
  })

  it('appear as they are written while Live is on', async () => {
    const { browser, client } = stage
    await addTopics(client, ['live'])
    await write(client, 'live', [{ value: 'first' }])
    await stage.open('/topics/live')
    await eventually(values).toEqual(['first'])
    await browser.press('Live')
    await write(client, 'live', [{ value: 'second' }])
    await eventually(values).toEqual(['second', 'first'])
    await browser.press('Live')
    await write(client, 'live', [{ value: 'third' }])
    await browser.press('Live')
    await eventually(values).toEqual(['third', 'second', 'first'])
  })

  it('are skipped by Live if they come too fast, and can be loaded as older ones', async () => {
    const { browser, client } = stage
    const burst = async (name: string, length: number) => {
      const records = Array.from({ length }, (_, index) => ({ value: `${name}-${index}` }))
      await write(client, 'busy', records)
      await browser.press('Live')
      await eventually(async () => (await values())[0]).toBe(`${name}-${length - 1}`)
      await browser.press('Live')
    }
    await addTopics(client, ['busy'])
    await write(client, 'busy', [{ value: 'first' }])
    await stage.open('/topics/busy')
    await eventually(values).toEqual(['first'])
    await burst('few', 120)
    expect(await values()).toHaveLength(121)
    await burst('many', 2_000)
    await browser.shows('the list skipped to the newest')
    await browser.press('Load older')
    await eventually(values).toEqual(Array.from({ length: 100 }, (_, at) => `many-${1_999 - at}`))
  })

  it('are shown as JSON, text or hex, and copied', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/orders?record=0-0')
    expect(await shownValue()).toBe('{\n  "id": "order-0"\n}')
    await browser.press('Hex', value())
    await eventually(shownValue).toContain('00000000  7b 22 69 64')
    await browser.press('Text', value())
    await eventually(shownValue).toBe('{"id":"order-0"}')
    await browser.press('Copy', value())
    await eventually(() => page.evaluate('navigator.clipboard.readText()')).toBe('{"id":"order-0"}')
  })

  it('are navigated with J, K, Next and Previous, and closed with Escape', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/orders')
    await browser.rows('Messages', 'order-119').click()
    await eventually(shownValue).toContain('order-119')
    await page.keyboard.press('j')
    await eventually(shownValue).toContain('order-118')
    await browser.press('Next')
    await eventually(shownValue).toContain('order-117')
    await page.keyboard.press('k')
    await eventually(shownValue).toContain('order-118')
    await browser.press('Previous')
    await eventually(shownValue).toContain('order-119')
    await page.keyboard.press('Escape')
    await panel().waitFor({ state: 'detached' })
  })

  it('keep the focus on Next and Previous after Enter is pressed on them', async () => {
    const page = await stage.open('/topics/orders')
    await stage.browser.rows('Messages', 'order-117').click()
    for (const [name, order] of [
      ['Next', 'order-116'],
      ['Previous', 'order-117'],
    ] as const) {
      await panel().getByRole('button', { name, disabled: false }).press('Enter')
      await eventually(shownValue).toContain(order)
      expect(await page.locator('button:focus').allTextContents()).toEqual([name])
    }
  })

  it('show markup and control characters as text, in keys, values and headers', async () => {
    const { browser } = stage
    await stage.open('/topics/hostile')
    const parts = () => panel().locator('dt, dd, pre').allTextContents()
    for (const shown of [controls.shown, markup]) {
      await browser.rows('Messages', shown).click()
      await eventually(parts).toEqual([shown, shown, shown, shown])
    }
  })

  it('show the beginning of a large value, and offer all of it for download', async () => {
    await stage.open('/topics/hostile?record=0-2')
    await stage.browser.shows(/^The first .* of 5 MB/)
    const file = await download(value().getByRole('link', { name: 'Download' }))
    expect(file.equals(Buffer.alloc(largeBytes, 'large '))).toBe(true)
  })

  it('are sent with key, headers and partition, sent again, and sent without a value', async () => {
    const { browser } = stage
    await addTopics(stage.client, ['sent'], { partitions: 3 })
    const page = await stage.open('/topics/sent')
    await browser.settled()
    await browser.press('Produce message')
    await browser.enter({ Key: 'k', Value: markup, Headers: 'a=1\nb=2=3', Partition: '2' })
    await browser.shows(
      /^A message with a key of 1 B, .* 2 headers will be produced to partition 2 of/,
    )
    await inspect(browser, 'send-record')
    await browser.confirm('Produce')
    await browser.rows('Messages', markup).click()
    await browser.press('Produce again')
    await browser.enter({ Partition: '2' })
    await browser.confirm('Produce')
    await eventually(values).toEqual([markup, markup])
    await browser.press('Produce message')
    await browser.enter({ Key: 'k', Partition: '2' })
    await page.getByLabel('Tombstone').check()
    await browser.confirm('Produce')
    await eventually(values).toEqual(['null', markup, markup])
    const headers = [
      { key: 'a', value: '1' },
      { key: 'b', value: '2=3' },
    ]
    const first = { partition: 2, key: 'k', value: markup, headers }
    const tombstone = { partition: 2, key: 'k', value: null, headers: [] }
    expect(await stage.recordsOf('sent')).toMatchObject([first, first, tombstone])
  })

  it('are decoded with their Avro, Protobuf or JSON schema, or show why not', async () => {
    const { browser } = stage
    await stage.open('/topics/sales')
    const items = { Avro: '<b id=injected>tea', Protobuf: 'coffee', 'JSON Schema': 'cocoa' }
    for (const [type, item] of Object.entries(items)) {
      await browser.rows('Messages', JSON.stringify({ item })).click()
      await eventually(shownValue).toBe(JSON.stringify({ item }, null, 2))
      expect(await value().getByRole('button', { pressed: true }).textContent()).toBe(type)
    }
    await browser.rows('Messages').first().click()
    await browser.shows('Not decoded: the schema registry has no schema 99')
  })

  it('are encoded with a schema, and refused if they do not match it', async () => {
    const { browser } = stage
    await addTopics(stage.client, ['typed'])
    await stage.open('/topics/typed')
    await browser.settled()
    await browser.press('Produce message')
    await browser.enter({ Value: '{"item":7}', 'Value schema': 'sales-value' })
    await browser.press('Produce')
    expect(await browser.dialog.getByRole('alert').textContent()).toMatch(/item/i)
    await browser.enter({ Value: '{"item":"milk"}' })
    await browser.confirm('Produce')
    await eventually(values).toEqual(['{"item":"milk"}'])
    const stored = framed(1, [2 * 'milk'.length], 'milk').toString()
    expect(await stage.recordsOf('typed')).toMatchObject([{ value: stored }])
  })
}
