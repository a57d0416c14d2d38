// Late responses, hasty clicks and left-over input must not make the console apply a change that
// the user has not reviewed, hide a failure, or show a secret.

import { listAcls } from '@samsa/kafka-client/access/acls'
import { alterQuota, describeQuotas } from '@samsa/kafka-client/access/quotas'
import { fetchOffsets } from '@samsa/kafka-client/groups/groups'
import type { Page, Route } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { commitOrders } from '../../support/console/contents.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'
import { groupPath } from './console-pages.ts'

/** Runs `act`, and returns its request to `url`, which is held until the test releases it. */
async function hold(page: Page, url: string, act: () => Promise<void>): Promise<Route> {
  const held = Promise.withResolvers<Route>()
  await page.route(url, held.resolve)
  onTestFinished(() => page.unroute(url))
  await act()
  return await held.promise
}

export function mistakeTests(stage: Stage): void {
  const submit = () => stage.browser.dialog.locator('[type=submit]')
  const offsetsOf = async (groupId: string) =>
    (await fetchOffsets(stage.client, groupId, null)).map(({ offset }) => offset)
  /** Opens the dialog that moves a new group from offset 5 to the end. */
  const beginMove = async (groupId: string) => {
    await commitOrders(stage.client, groupId, 5)
    const page = await stage.open(groupPath(groupId))
    await stage.browser.press('Reset offsets')
    await stage.browser.enter({ 'Reset to': 'Latest' })
    return page
  }

  it('drops a preview of offsets that arrives after its inputs have changed', async () => {
    const { browser } = stage
    const page = await beginMove('late')
    const late = await hold(page, '**/moves', () => browser.press('Preview'))
    await browser.enter({ 'Reset to': 'Earliest' })
    await late.continue()
    await eventually(() => submit().isEnabled()).toBe(true)
    expect(await submit().textContent()).toBe('Preview')
    await page.unroute('**/moves')
    await browser.press('Preview')
    await browser.confirm('Reset 3 offsets')
    expect(await offsetsOf('late')).toEqual([0, 0, 0])
  })

  it('does not confirm a preview by the second click of a double click', async () => {
    const { browser } = stage
    const page = await beginMove('clicked')
    await browser.press('Preview')
    // Not dblclick: the preview must arrive between the two clicks.
    await page.getByRole('button', { name: 'Reset 3 offsets' }).hover()
    await page.mouse.down({ clickCount: 2 })
    await page.mouse.up({ clickCount: 2 })
    expect(await submit().allTextContents()).toEqual(['Reset 3 offsets'])
    expect(await offsetsOf('clicked')).toEqual([5, 5, 5])
  })

  it('does not confirm a preview by an Enter that is still held', async () => {
    const { browser } = stage
    const page = await beginMove('entered')
    await browser.dialog.getByLabel('Topic').focus()
    await page.keyboard.down('Enter')
    await browser.shows('Reset 3 offsets')
    await page.keyboard.down('Enter')
    await page.keyboard.up('Enter')
    expect(await submit().allTextContents()).toEqual(['Reset 3 offsets'])
    expect(await offsetsOf('entered')).toEqual([5, 5, 5])
  })

  it('keeps a dialog open during its request, and shows the failure', async () => {
    const { browser } = stage
    const page = await beginMove('escaped')
    const request = await hold(page, '**/moves', () => browser.press('Preview'))
    // Browsers let a page refuse only the first of several `cancel` events.
    for (let times = 0; times < 3; times++) await page.keyboard.press('Escape')
    await request.fulfill({ status: 503, json: { error: 'no coordinator' } })
    expect(await browser.dialog.count()).toBe(1)
    expect(await browser.dialog.getByRole('alert').textContent()).toBe('No coordinator.')
    await page.keyboard.press('Escape')
    await browser.dialog.waitFor({ state: 'detached' })
  })

  it('creates a literal ACL for the cluster even if prefixed was selected before', async () => {
    const { browser, client } = stage
    await stage.open('/access')
    await browser.press('Create ACL')
    await browser.enter({
      Principal: 'undecided',
      'Pattern type': 'prefixed',
      'Resource type': 'cluster',
      Operation: 'Describe',
    })
    await browser.confirm('Create')
    const entries = () => listAcls(client, { principal: 'User:undecided' })
    await eventually(entries).toHaveLength(1)
    expect(await entries()).toMatchObject([{ resourceType: 'cluster', patternType: 'literal' }])
  })

  it('leaves the default quota alone when Enter is pressed in the empty form', async () => {
    const { browser, client } = stage
    const entity = [{ type: 'user', name: null }] as const
    const rate = { producer_byte_rate: 900_000_000 }
    await alterQuota(client, entity, rate)
    onTestFinished(() => alterQuota(client, entity, { producer_byte_rate: null }))
    await stage.open('/access/quotas')
    await browser.reloadUntil(browser.rows('Quotas', 'default user'))
    await browser.press('Set quota')
    await browser.dialog.getByLabel('Limit').press('Enter')
    await browser.dialog.getByLabel('Default for all').check()
    await browser.dialog.getByLabel('Limit').press('Enter')
    expect(await submit().isDisabled()).toBe(true)
    await browser.enter({ Limit: '1000' })
    await browser.shows('of default user: 900 MB/s → 1 kB/s')
    await browser.confirm('Cancel')
    expect(await describeQuotas(client, entity, { strict: true })).toMatchObject([{ values: rate }])
  })

  it('does not put the value of a sensitive setting on the screen', async () => {
    const { browser } = stage
    const secret = 'open-sesame'
    const page = await stage.open('/nodes/1/settings')
    await page.getByLabel('Filter by name or description').fill('ssl.key.password')
    await browser.press('Edit ssl.key.password')
    await browser.enter({ 'Value for broker 1': secret })
    // The brokers have no TLS listener whose password could change.
    const check = await hold(page, '**/check', () => browser.press('Preview'))
    expect(check.request().postData()).toContain(secret)
    await check.fulfill({ json: {} })
    await browser.shows('The cluster accepts this value.')
    expect(await browser.dialog.textContent()).not.toContain(secret)
    expect(await page.getByLabel('Value for broker 1').getAttribute('type')).toBe('password')
  })
}
