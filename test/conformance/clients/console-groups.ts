// All group types in the console: members, lag, offsets, settings and queue features.

import { fetchOffsets, listGroups } from '@samsa/kafka-client/groups/groups'
import { heldRecords } from '@samsa/kafka-client/queues/held'
import { expect, it } from 'vitest'
import {
  commitOrders,
  hasQueues,
  scale,
  timeOfOrder,
  write,
} from '../../support/console/contents.ts'
import { hostile } from '../../support/console/hostile.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'
import { groupPath, inspect } from './console-pages.ts'

export function groupTests(stage: Stage): void {
  const offsetsOf = async (groupId: string) => {
    const committed = await fetchOffsets(stage.client, groupId, null)
    return committed.toSorted((a, b) => a.partition - b.partition).map(({ offset }) => offset)
  }

  it('are all listed, highest lag first, and can be filtered by name', async () => {
    const { browser } = stage
    const page = await stage.open('/groups')
    const first = browser.rows('Consumer groups').first().getByRole('cell')
    await eventually(async () => (await first.allTextContents()).slice(0, 5)).toEqual([
      'billing',
      'Empty',
      'classic',
      'orders',
      '105',
    ])
    await page.getByLabel('Filter by name').fill('group-')
    const table = page.getByRole('table', { name: 'Consumer groups' })
    await eventually(() => table.getAttribute('aria-rowcount')).toBe(String(scale.groups + 1))
    expect(await browser.rows('Consumer groups').count()).toBeLessThan(scale.groups)
    await browser.press(/^Group/)
    await page.evaluate('scrollTo(0, document.documentElement.scrollHeight)')
    await page.getByRole('link', { name: `group-${scale.groups - 1}`, exact: true }).click()
    await browser.rows('Group partitions', `topic-${scale.groups - 1}`).waitFor()
  })

  it.each(['classic', 'consumer', 'share', 'streams'])(
    'of type %s show their assignments, and cannot be deleted or reset while they have members',
    async (kind) => {
      const { browser } = stage
      const page = await stage.open(`/groups?find=${kind}`)
      await page.getByRole('link', { name: hostile(kind).shown }).click()
      // The share consumer is a real one, with the client id of its library.
      const client = kind === 'share' ? 'samsa' : hostile('client').shown
      await eventually(() => browser.rows('Group partitions', client).count()).toBe(3)
      expect((await browser.figure('Type').textContent())?.toLowerCase()).toBe(kind)
      expect(await page.getByRole('button', { name: 'Delete' }).count()).toBe(0)
      await page.getByRole('link', { name: 'Members' }).click()
      await browser.rows('Members', client).getByRole('cell', { name: '3', exact: true }).waitFor()
      await browser.press('Reset offsets')
      await browser.enter({ 'Reset to': 'Earliest', Topic: 'orders' })
      await browser.press('Preview')
      expect(await page.getByRole('button', { name: 'Reset 3 offsets' }).isDisabled()).toBe(true)
    },
  )

  it('have their offsets reset to end, time, offset or beginning, after a preview', async () => {
    const { browser } = stage
    const groupId = hostile('moved').text
    await commitOrders(stage.client, groupId, 5)
    const page = await stage.open(groupPath(groupId))
    const moves = [
      { place: 'Latest', preview: '105 messages will be skipped', to: [40, 40, 40] },
      { place: 'Timestamp', preview: '59 messages will be consumed again', to: [21, 20, 20] },
      { place: 'Specific offset', preview: '40 messages will be consumed again', to: [7, 7, 7] },
      { place: 'Earliest', preview: '21 messages will be consumed again', to: [0, 0, 0] },
    ]
    for (const { place, preview, to } of moves) {
      const before = await offsetsOf(groupId)
      await browser.press('Reset offsets')
      await browser.enter({
        'Reset to': place,
        ...(place === 'Specific offset' && { Offset: '7' }),
      })
      if (place === 'Timestamp') await page.locator('[type=datetime-local]').fill(timeOfOrder(61))
      await browser.press('Preview')
      await browser.shows(preview)
      if (place === 'Timestamp') await inspect(browser, 'move-offsets')
      expect(await offsetsOf(groupId)).toEqual(before)
      await browser.confirm('Reset 3 offsets')
      expect(await offsetsOf(groupId)).toEqual(to)
      const lag = to.reduce((sum, offset) => sum + 40 - offset, 0)
      await eventually(() => browser.figure('Lag').textContent()).toBe(String(lag))
    }
  })

  it('have their settings changed', async () => {
    const { browser } = stage
    const { text, shown } = hostile('consumer')
    const name = 'consumer.heartbeat.interval.ms'
    await stage.open(`${groupPath(text)}/settings`)
    await browser.press(`Edit ${name}`)
    await browser.enter({ [`Value for group ${shown}`]: '6000' })
    await browser.press('Preview')
    await browser.confirm('Set to 6000')
    await eventually(() => stage.configOf({ type: 'group', name: text }, name)).toBe('6000')
  })

  it('can be deleted when they have no members', async () => {
    const { browser, client } = stage
    const groupId = hostile('deleted').text
    await commitOrders(client, groupId, 5)
    const page = await browser.load(new URL(groupPath(groupId), stage.url))
    await browser.press('Delete')
    await browser.confirm('Delete group')
    await page.waitForURL('**/groups')
    const ids = async () => (await listGroups(client)).map((group) => group.groupId)
    await eventually(ids).not.toContain(groupId)
    expect(await ids()).toContain('billing')
    const line = { action: 'delete-group', details: { group: groupId }, outcome: 'done' }
    await eventually(() => stage.audited).toContainEqual(expect.objectContaining(line))
  })

  if (hasQueues) queueTests(stage)
}

function queueTests(stage: Stage): void {
  it('list the held messages of a topic, and cancel one by its x-delay-id', async () => {
    const { browser, client } = stage
    const { text, shown } = hostile('reminder')
    const headers = { 'x-delay-id': text, 'x-delay-ms': '7200000' }
    await write(client, 'mails.later', [{ value: 'Please do.', headers }])
    const held = async () =>
      (await heldRecords(client, 'mails.later', { name: null, limit: 9 }))?.count
    await eventually(held).toBe(2)
    const page = await stage.open('/topics/mails.later')
    expect(await browser.figure('Delivers to').textContent()).toBe('mails')
    await page.getByRole('link', { name: 'Delayed' }).click()
    await browser.shows('2 not delivered yet')
    await page.getByLabel('Message name').fill(text)
    await browser.press('Search')
    await eventually(() => browser.rows('Delayed messages').count()).toBe(1)
    await browser.press('Cancel delivery', browser.rows('Delayed messages', shown))
    await browser.confirm('Do not deliver')
    await eventually(held).toBe(1)
    await stage.open('/topics/mails.later/held')
    await browser.rows('Delayed messages', hostile('invoice').shown).getByRole('link').click()
    await page.getByRole('complementary').getByText('Please pay.').waitFor()
  })

  it('link to their dead letters, and each dead letter to its original record', async () => {
    const { browser } = stage
    const page = await stage.open('/groups/mailers')
    await eventually(() => browser.figure('Dead letters').textContent()).toBe('dlq.mails 1')
    await page.getByRole('link', { name: 'dlq.mails' }).click()
    await browser.rows('Messages', 'To nobody.').click()
    await browser.shows('Dead-lettered by group mailers (rejected). Original message in mails.')
    await page.getByRole('complementary').getByRole('link', { name: 'mails', exact: true }).click()
    await page.waitForURL('**/topics/mails?record=0-0')
    await page.getByRole('complementary').getByText('To nobody.').waitFor()
  })

  it('get a dead letter back by "Redrive", once, and show it as ready', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/dlq.mails?record=0-0')
    await browser.press('Redrive')
    await browser.shows('The original message will be produced to mails again')
    await inspect(browser, 'redrive')
    await browser.confirm('Redrive to mails')
    await browser.shows('Redriven: 1 dead letter.')
    await browser.rows('Messages', 'To nobody.').getByText('redriven').waitFor()
    expect(page.url()).toContain('/topics/dlq.mails')
    await stage.open('/topics/mails?live=1')
    await eventually(() => browser.rows('Messages', 'To nobody.').count()).toBe(2)
    await stage.open('/topics/dlq.mails?record=0-0')
    await browser.press('Redrive')
    await browser.shows('This dead letter was already redriven')
    expect(await browser.dialog.locator('[type=submit]').isDisabled()).toBe(true)
    await browser.confirm('Cancel')
    await stage.open('/groups/mailers')
    await eventually(() => browser.figure('Dead letters').textContent()).toBe('dlq.mails 0')
    await eventually(() => browser.figure('Ready').textContent()).toBe('1')
    await inspect(browser, 'share-group')
  })
}
