// The console's topic list, topic tabs and topic changes.

import { expect, it } from 'vitest'
import { addTopics, scale, timeOfOrder, write } from '../../support/console/contents.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

export function topicTests(stage: Stage): void {
  const partitionsOf = async (name: string) =>
    (await stage.client.listTopics([name]))[0]?.partitions

  it('are all in the list, which renders only the visible rows', async () => {
    const { browser } = stage
    const page = await stage.open('/topics?find=topic-')
    const table = page.getByRole('table', { name: 'Topics' })
    expect(await table.getAttribute('aria-rowcount')).toBe(String(scale.topics + 1))
    expect(await browser.rows('Topics').count()).toBeLessThan(scale.topics)
    const last = page.getByRole('link', { name: `topic-${scale.topics - 1}`, exact: true })
    expect(await last.count()).toBe(0)
    await page.evaluate('scrollTo(0, document.documentElement.scrollHeight)')
    await last.click()
    await browser.shows('No messages.')
  })

  it('are sorted by a column, and found by a part of the name', async () => {
    const { browser } = stage
    const page = await stage.open('/topics')
    const names = () => browser.rows('Topics').getByRole('link').allTextContents()
    await browser.press(/^Topic/)
    await eventually(async () => (await names())[0]).toBe(`topic-${scale.topics - 1}`)
    await browser.press('Size')
    await eventually(async () => (await names())[0]).toBe('hostile')
    await page.getByLabel('Filter by name').fill('RDER')
    await eventually(names).toEqual(['orders'])
    await page.getByLabel('Filter by name').fill('__consumer')
    await browser.shows('No topic matches “__consumer”.')
    await page.getByLabel('Show internal topics').check()
    await eventually(names).toEqual(['__consumer_offsets'])
  })

  it('show their partitions, their readers and who may use them', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/orders')
    const tab = (name: string) => page.getByRole('main').getByRole('link', { name }).click()
    expect(await browser.figure('Messages').textContent()).toBe('120')
    expect(await browser.figure('Replicas').textContent()).toBe('3')
    await tab('Partitions')
    const leaders = (await partitionsOf('orders'))?.map(({ leader }) => String(leader))
    await eventually(() => browser.rows('Partitions').getByRole('link').allTextContents()).toEqual(
      leaders,
    )
    await tab('Consumers')
    const billing = browser.rows('Consumers', 'billing').getByRole('cell')
    await eventually(() => billing.allTextContents()).toEqual(['billing', '3', '105'])
    await tab('ACLs')
    const rights = browser.rows('Permissions', 'billing').getByRole('link')
    await eventually(() => rights.allTextContents()).toEqual(['Read', 'Describe'])
    await rights.first().click()
    await browser.shows('Allow Read on topic orders for User:billing')
  })

  it('show an error for a topic that does not exist', async () => {
    const page = await stage.open('/topics/missing')
    await page.getByRole('link', { name: 'All topics' }).waitFor()
    expect(await page.getByRole('alert').textContent()).toContain('missing')
  })

  it('are created, and an invalid name keeps the dialog open with an error', async () => {
    const { browser } = stage
    const page = await stage.open('/topics')
    await browser.press('Create topic')
    await browser.enter({ Name: 'no spaces', Partitions: '2', 'Replication factor': '2' })
    await browser.press('Create no spaces')
    await browser.dialog.getByRole('alert').waitFor()
    await inspect(browser, 'new-topic')
    await browser.enter({ Name: 'created' })
    await browser.confirm('Create created')
    await page.waitForURL('**/topics/created')
    const copies = async () => (await partitionsOf('created'))?.map((one) => one.replicas.length)
    await eventually(copies).toEqual([2, 2])
  })

  it('are created with configs, which the cluster validates first', async () => {
    const { browser } = stage
    await stage.open('/topics')
    await browser.press('Create topic')
    const more = 'Additional configuration'
    const fields = {
      Name: 'configured',
      'Cleanup policy': 'compact,delete',
      'Retention time': '3d',
    }
    await browser.enter({ ...fields, [more]: 'segment.byte=50MB' })
    await browser.press('Preview')
    expect(await browser.dialog.getByRole('alert').textContent()).toContain('segment.byte')
    await browser.enter({ [more]: 'segment.bytes=50MB' })
    await browser.press('Preview')
    await browser.shows('retention.ms=259200000 (3 days)')
    await inspect(browser, 'new-topic-with-configs')
    expect(await partitionsOf('configured')).toBeUndefined()
    await browser.confirm('Create configured')
    const configOf = (name: string) => stage.configOf({ type: 'topic', name: 'configured' }, name)
    await eventually(() =>
      Promise.all(['cleanup.policy', 'retention.ms', 'segment.bytes'].map(configOf)),
    ).toEqual(['compact,delete', '259200000', '50000000'])
  })

  it('are purged before a time or wholly, of what the preview has shown', async () => {
    const { browser, client } = stage
    await addTopics(client, ['purged'])
    const old = { value: 'old', timestampMs: Date.now() - 86_400_000 }
    await write(client, 'purged', [old, { value: 'recent' }])
    await stage.open('/topics/purged')
    const values = () => browser.rows('Messages').locator('td.value').allTextContents()
    const purge = async () => {
      await browser.press('Preview')
      await browser.shows('Up to 1 message will be deleted')
      expect(await browser.dialog.locator('[type=submit]').isDisabled()).toBe(true)
      await browser.enter({ 'Type the topic name to confirm': 'purged' })
    }
    await browser.press('Purge')
    await browser.enter({ Delete: 'Messages before a timestamp', Timestamp: timeOfOrder(0) })
    await purge()
    await inspect(browser, 'purge')
    await browser.confirm('Purge messages')
    await eventually(values).toEqual(['recent'])
    await browser.press('Purge')
    await purge()
    await write(client, 'purged', [{ value: 'after the preview' }])
    await browser.confirm('Purge messages')
    await eventually(values).toEqual(['after the preview'])
  })

  it('get other replicas, as the preview has shown, and keep their records', async () => {
    const { browser, client } = stage
    await addTopics(client, ['moved'], { partitions: 2, copies: 1 })
    await write(client, 'moved', [{ value: 'stays', partition: 0 }])
    const page = await stage.open('/topics/moved')
    const replicas = async () =>
      (await partitionsOf('moved'))?.map((one) => one.replicas.join(', '))
    const before = await replicas()
    await browser.press('Change replicas')
    await browser.dialog.getByLabel('Broker 1').uncheck()
    await browser.enter({ 'Replication factor': '3' })
    await browser.press('Preview')
    await browser.shows('must be from 1 to the 2 selected brokers')
    await browser.enter({ 'Replication factor': '2' })
    await browser.press('Preview')
    await browser.shows('will be copied')
    await inspect(browser, 'change-replicas')
    const planned = await browser.rows('Changes').locator('td:last-child').allTextContents()
    expect(planned).toEqual(Array(2).fill(expect.stringMatching(/^(2, 3|3, 2)$/)))
    expect(await replicas()).toEqual(before)
    await browser.confirm('Reassign 2 partitions')
    await page.waitForURL('**/topics/moved/partitions')
    await eventually(replicas).toEqual(planned)
    expect(await stage.recordsOf('moved')).toMatchObject([{ value: 'stays' }])
  })

  it('get more partitions', async () => {
    const { browser } = stage
    await addTopics(stage.client, ['grown'])
    await stage.open('/topics/grown/partitions')
    await browser.press('Add partitions')
    await browser.enter({ 'New partition count': '4' })
    await browser.confirm('Increase to 4 partitions')
    await eventually(() => partitionsOf('grown')).toHaveLength(4)
    await eventually(() => browser.rows('Partitions').count()).toBe(4)
  })

  it('have a config validated, changed and reset to its default', async () => {
    const { browser } = stage
    await addTopics(stage.client, ['tuned'])
    const retention = () => stage.configOf({ type: 'topic', name: 'tuned' }, 'retention.ms')
    const page = await stage.open('/topics/tuned/settings')
    await page.getByLabel('Filter by name or description').fill('retention.ms')
    await page.getByText('compression.type', { exact: true }).waitFor({ state: 'detached' })
    await browser.press('Edit retention.ms')
    await browser.enter({ 'Value for topic tuned': 'a week' })
    await browser.press('Preview')
    await browser.dialog.getByRole('alert').waitFor()
    await browser.enter({ 'Value for topic tuned': '86400000' })
    await browser.press('Preview')
    await browser.shows('The cluster accepts this value. It is not applied yet.')
    await inspect(browser, 'change-setting')
    expect(await retention()).toBe('604800000')
    await browser.confirm('Set to 86400000')
    await eventually(retention).toBe('86400000')
    await page.getByRole('heading', { name: 'Set for this topic' }).waitFor()
    await browser.press('Edit retention.ms')
    await page.getByLabel('Reset to default').check()
    await browser.press('Preview')
    await browser.confirm('Set to the default')
    await eventually(retention).toBe('604800000')
  })

  it('take a retention with a unit, and warn of one that deletes most records', async () => {
    const { browser } = stage
    await addTopics(stage.client, ['kept'])
    await write(stage.client, 'kept', [{ value: 'old', timestampMs: Date.now() - 3_600_000 }])
    await stage.open('/topics/kept/settings')
    await browser.press('Edit retention.ms')
    await browser.enter({ 'Value for topic kept': '7' })
    await browser.press('Preview')
    await browser.dialog
      .locator('.failure')
      .getByText(/delete/)
      .waitFor()
    await inspect(browser, 'retention-warning')
    await browser.enter({ 'Value for topic kept': '3d' })
    await browser.press('Preview')
    await browser.shows('→ 3d (259200000, 3 days)')
    expect(await browser.dialog.locator('.failure').count()).toBe(0)
    await browser.confirm('Set to 3d')
    const retention = () => stage.configOf({ type: 'topic', name: 'kept' }, 'retention.ms')
    await eventually(retention).toBe('259200000')
  })

  it('are deleted only when their name is typed', async () => {
    const { browser } = stage
    await addTopics(stage.client, ['doomed'])
    const page = await stage.open('/topics/doomed')
    await browser.press('Delete')
    await browser.enter({ 'Type the topic name to confirm': 'doome' })
    expect(await page.getByRole('button', { name: 'Delete topic' }).isDisabled()).toBe(true)
    await browser.confirm('Cancel')
    expect(await partitionsOf('doomed')).toHaveLength(1)
    await browser.press('Delete')
    await browser.enter({ 'Type the topic name to confirm': 'doomed' })
    await browser.confirm('Delete topic')
    await page.waitForURL('**/topics')
    await eventually(() => partitionsOf('doomed')).toBeUndefined()
  })
}
