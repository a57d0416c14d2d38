// Filters with several conditions, fields as columns, and time ranges, all in the URL.

import { deadLetterHeaders } from '@samsa/proto/record/dead-letter'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { narrow, wide } from '../../support/conformance/browser.ts'
import { addTopics, write } from '../../support/console/contents.ts'
import { markup } from '../../support/console/hostile.ts'
import type { SmallStage } from '../../support/console/small-stage.ts'
import { eventually } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

const hourMs = 3_600_000
const count = 70
/** Order n is an hour after the one before it, and the last is about half an hour old. */
const firstMs = Math.floor(Date.now() / 60_000) * 60_000 - (count - 0.5) * hourMs
const timeOf = (n: number) => new Date(firstMs + n * hourMs).toISOString()

export function messageTests(stage: () => SmallStage): void {
  beforeAll(async () => {
    const { client } = stage()
    await addTopics(client, ['orders'], { partitions: 2, copies: 1 })
    const orders = Array.from({ length: count }, (_, n) => ({
      key: String(n),
      value: JSON.stringify({
        customer: { country: n % 2 === 0 ? 'DE' : 'FR' },
        total: 2 * n,
        note: n === 3 ? `salt and pepper ${markup}` : undefined,
      }),
      timestampMs: firstMs + n * hourMs,
      partition: n % 2,
    }))
    await write(client, 'orders', orders)
  })
  const keys = () => {
    const cells = stage().browser.rows('Messages').locator('.key')
    return eventually(async () => (await cells.allTextContents()).map(Number))
  }
  const search = async (inputs: Record<string, string>) => {
    const { browser } = stage()
    for (const [label, text] of Object.entries(inputs)) {
      await browser.page.getByLabel(label, { exact: true }).fill(text)
    }
    await browser.press('Search')
  }

  it('are filtered by conditions with and, or and parentheses', async () => {
    const page = await stage().open('/topics/orders')
    await search({ 'Field filter': 'customer.country = DE and total > 128' })
    await keys().toEqual([68, 66])
    await search({ 'Field filter': 'customer.country = FR and (total > 136 or note ~ "t and p")' })
    await keys().toEqual([69, 3])
    await page.reload()
    await keys().toEqual([69, 3])
  })

  it('are not said not to match a filter that is wrong', async () => {
    const { browser, open } = stage()
    const page = await open('/topics/orders')
    await search({ 'Field filter': 'customer.country = DE total > 100' })
    await browser.shows('The field filter needs quotes around the value, or "and" or "or"')
    expect(await page.getByText('No message matches').count()).toBe(0)
  })

  it('say that a download has only those that are shown', async () => {
    const page = await stage().open('/topics/orders')
    await page.getByRole('button', { name: 'Download the 50 shown' }).waitFor()
  })

  it('confirm a new one that the search hides', async () => {
    const { browser, open, client } = stage()
    await addTopics(client, ['searched'], { partitions: 1, copies: 1 })
    await open('/topics/searched?find=other')
    await browser.settled()
    await browser.press('Produce message')
    await browser.enter({ Value: 'new' })
    await browser.confirm('Produce')
    await browser.shows('The message was produced. The search may hide it.')
  })

  it('show the times of earlier days whole on a phone', async () => {
    const { browser, open } = stage()
    const page = await open('/topics/orders?from=oldest')
    await page.setViewportSize(narrow)
    onTestFinished(() => page.setViewportSize(wide))
    const cell = browser.rows('Messages').locator('td.time').first()
    expect(await cell.evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0)
  })

  it("are named on a group's page if they were deleted unread", async () => {
    const { browser, open, client, cluster } = stage()
    await addTopics(client, ['missed'], { partitions: 1, copies: 1 })
    await write(client, 'missed', [{ value: 'a' }, { value: 'b' }, { value: 'c' }])
    for (const line of ['group reset late --topic missed --to 0', 'topic trim missed --before 2']) {
      await samsaOutput(cluster.bootstrap, line.split(' '))
    }
    await open('/groups/late')
    await browser.shows('Deleted before the group read them: 2 messages.')
  })

  it('that are dead show their error first, and are all redriven at once', async () => {
    const { browser, open, client } = stage()
    const configs = { 'errors.deadletterqueue.group.enable': 'true' }
    await addTopics(client, ['chores'], { partitions: 1, copies: 1 })
    await addTopics(client, ['dlq.chores'], { partitions: 1, copies: 1, configs })
    const letters = [0, 1].map((offset) => ({
      value: 'Sweep.',
      headers: {
        [deadLetterHeaders.group]: 'sweepers',
        [deadLetterHeaders.topic]: 'chores',
        [deadLetterHeaders.partition]: '0',
        [deadLetterHeaders.offset]: String(offset),
        [deadLetterHeaders.reason]: 'rejected',
        [deadLetterHeaders.message]: 'no broom',
      },
    }))
    await write(client, 'dlq.chores', letters)
    const page = await open('/topics/dlq.chores?record=0-0')
    await page.locator('.story', { hasText: 'no broom' }).waitFor()
    await browser.press('Redrive')
    await browser.dialog.getByLabel('All dead letters of sweepers').check()
    await browser.shows('samsa group redrive sweepers --execute')
    await browser.confirm('Redrive all')
    await browser.shows('Redriven: 2 dead letters.')
    const notes = browser.rows('Messages', 'the note of a redrive')
    await eventually(() => notes.count()).toBe(2)
    expect((await notes.allTextContents()).join()).not.toContain('null')
  })

  it('have fields as columns', async () => {
    const { browser, open } = stage()
    const page = await open('/topics/orders')
    await search({ Columns: 'customer.country, total, note', 'Field filter': 'total <= 8' })
    await keys().toEqual([4, 3, 2, 1, 0])
    await page.reload()
    await page.getByRole('columnheader', { name: 'customer.country' }).waitFor()
    const fields = (row: number) => browser.rows('Messages').nth(row).locator('.picked')
    expect(await fields(0).allTextContents()).toEqual(['DE', '8', '–'])
    expect(await fields(1).allTextContents()).toEqual(['FR', '6', `salt and pepper ${markup}`])
    await inspect(browser, 'columns')
    await browser.rows('Messages').first().click()
    await page.getByRole('complementary').getByText('"DE"').waitFor()
    await inspect(browser, 'columns-with-message')
  })

  it('are limited to a time range, in both directions and over several pages', async () => {
    const { browser, open } = stage()
    const page = await open('/topics/orders')
    await page.getByLabel('Time range').selectOption('Last hour')
    await keys().toEqual([69])
    expect(new URL(page.url()).search).toBe('?since=-1h')
    await page.getByLabel('Time range').selectOption('Between…')
    await search({ Since: timeOf(5).slice(0, 16), Until: timeOf(60).slice(0, 16) })
    const inRange = Array.from({ length: 56 }, (_, n) => 5 + n)
    await keys().toEqual(inRange.toReversed().slice(0, 50))
    await browser.press('Load older')
    await keys().toEqual(inRange.toReversed())
    await browser.shows('No older messages in this time range.')
    expect(await page.getByRole('button', { name: 'Live' }).count()).toBe(0)
    await page.reload()
    await page.getByLabel('Start offset').selectOption('Oldest first')
    await keys().toEqual(inRange.slice(0, 50))
    await inspect(browser, 'time-range')
    await browser.press('Load newer')
    await keys().toEqual(inRange)
  })

  it.each([
    ['until=2020-01-01T00:00:00Z', 'No message matches in this time range.'],
    ['since=-1m', 'No message matches in this time range.'],
    ['since=-1h&until=-2h', 'The time range ends before it begins.'],
    ['since=yesterday', 'Since must be a time such as'],
  ])('are not listed with %s', async (query, text) => {
    await stage().open(`/topics/orders?${query}`)
    await stage().browser.shows(text)
  })
}
